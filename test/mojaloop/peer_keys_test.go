//go:build integration || slow

package mojaloop

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The folder of keys is empty, so every signature is verified with a key from the Connection Manager.
func TestKeysComeFromTheConnectionManager(t *testing.T) {
	hubtest.Test(t, testKeysComeFromTheConnectionManager)
}

func testKeysComeFromTheConnectionManager(t *testing.T) {
	var current atomic.Pointer[scheme]
	manager := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s := current.Load()
		if s == nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		var list []map[string]any
		for _, id := range []string{"switch", dev.PayerBank, dev.PayeeBank} {
			text, _ := jws.MarshalPublicKey(s.hub.Keys().Keys(id)[0])
			entry := map[string]any{"dfspId": id, "publicKey": string(text), "createdAt": time.Now().Add(-time.Hour).Unix()}
			if r.URL.Path == "/dfsps/"+id+"/jwscerts" {
				_ = json.NewEncoder(w).Encode(entry)
				return
			}
			list = append(list, entry)
		}
		_ = json.NewEncoder(w).Encode(list)
	}))
	t.Cleanup(manager.Close)
	empty := filepath.Join(t.TempDir(), "keys")
	if err := os.Mkdir(empty, 0o700); err != nil {
		t.Fatal(err)
	}
	s := newScheme(t, map[string]any{
		"verifyKeys": empty, "connectionManager": map[string]any{"url": manager.URL, "rotateDays": 7},
	}, nil)
	current.Store(s)
	time.Sleep(11 * time.Second) // the hub reads its own entry again
	if end, states := s.AwaitEnd(s.Begin("one", dev.TransferBody("10.50", "USD"))); end.TransferState != "COMMITTED" {
		t.Fatalf("went %v and ended %+v", states, end.ErrorInformation)
	}
	awaitMoney(t, s, paid)

	current.Store(nil)
	s.restart(t, syscall.SIGTERM)
	s.Begin("while the manager is down", dev.TransferBody("10.50", "USD"))
	awaitMoney(t, s, "green 979.00 (held 0.00), blue 21.00")
}
