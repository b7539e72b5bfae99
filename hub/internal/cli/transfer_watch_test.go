package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

// hubWithStore has one committed payment. Its payment API responds with one status, and its operations store with another.
func hubWithStore(t *testing.T, payments, store int) (address string, storeReads *atomic.Int32) {
	storeReads = &atomic.Int32{}
	hub := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/api/v1/") {
			storeReads.Add(1)
			w.WriteHeader(store)
			return
		}
		w.WriteHeader(payments)
		fmt.Fprint(w, `{"id":"paid","transactionId":"paid","transferState":"COMMITTED"}`)
	}))
	t.Cleanup(http.DefaultClient.CloseIdleConnections)
	t.Cleanup(hub.Close)
	return hub.URL, storeReads
}

func TestAWatchAsksTheStoreOnceIfItIsDenied(t *testing.T) {
	address, storeReads := hubWithStore(t, http.StatusOK, http.StatusForbidden)
	r := payhub(nil, strings.Fields("payment create --watch --payer 1 --payee 2 --amount 1 --currency USD --http-address "+address)...)
	if !strings.Contains(r.out, "COMMITTED") || storeReads.Load() != 1 {
		t.Errorf("it read the store %d times, and printed %q", storeReads.Load(), r.out+r.err)
	}
}

func TestShowBlamesTheStoreIfThatIsDown(t *testing.T) {
	address, _ := hubWithStore(t, http.StatusForbidden, http.StatusServiceUnavailable)
	if r := payhub(nil, "payment", "show", "paid", "--http-address", address); !strings.Contains(r.err, "HTTP 503") {
		t.Errorf("it printed %q", r.out+r.err)
	}
}
