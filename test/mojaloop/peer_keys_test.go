package mojaloop

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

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
		if r.URL.Path != "/dfsps/jwscerts" {
			http.NotFound(w, r)
			return
		}
		var list []map[string]string
		for _, id := range []string{"switch", dev.PayerBank, dev.PayeeBank} {
			text, _ := jws.MarshalPublicKey(current.Load().hub.Keys().Keys(id)[0])
			list = append(list, map[string]string{"dfspId": id, "publicKey": string(text)})
		}
		_ = json.NewEncoder(w).Encode(list)
	}))
	t.Cleanup(manager.Close)
	empty := filepath.Join(t.TempDir(), "keys")
	if err := os.Mkdir(empty, 0o700); err != nil {
		t.Fatal(err)
	}
	s := newSchemeWith(t, map[string]any{"verifyKeys": empty, "connectionManager": map[string]any{"url": manager.URL}})
	current.Store(s)
	if end, states := s.AwaitEnd(s.Begin("one", dev.TransferBody("10.50", "USD"))); end.TransferState != "COMMITTED" {
		t.Fatalf("went %v and ended %+v", states, end.ErrorInformation)
	}
	awaitMoney(t, s, paid)
}
