//go:build integration || slow

package mcm

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

func newKey(t *testing.T) (*ecdsa.PublicKey, string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	text, err := jws.MarshalPublicKey(key.Public())
	if err != nil {
		t.Fatal(err)
	}
	return &key.PublicKey, string(text)
}

func TestPeersFollowTheConnectionManager(t *testing.T) {
	var list atomic.Pointer[[]entry] // nil is an outage
	var elapsed atomic.Int64
	manager := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch entries := list.Load(); {
		case r.URL.Path == "/token":
			_, _ = w.Write([]byte(`{"access_token":"granted","token_type":"Bearer"}`))
		case r.URL.Path != "/api/dfsps/jwscerts" || r.Header.Get("Authorization") != "Bearer granted":
			w.WriteHeader(http.StatusUnauthorized)
		case entries == nil:
			w.WriteHeader(http.StatusBadGateway)
		default:
			_ = json.NewEncoder(w).Encode(*entries)
		}
	}))
	defer manager.Close()
	peers := Follow(Options{
		Service: Service{URL: manager.URL + "/api", OAuth: clientcredentials.Config{TokenURL: manager.URL + "/token"}, Client: manager.Client()},
		Log:     slog.New(slog.DiscardHandler), Now: func() time.Time { return time.Unix(1e9, elapsed.Load()) },
	})
	defer peers.Close()
	first, firstText := newKey(t)
	second, secondText := newKey(t)
	for _, step := range []struct {
		name  string
		list  *[]entry
		after time.Duration
		want  []crypto.PublicKey
	}{
		{"another's key is unusable", &[]entry{{"pink", "text", "yesterday"}, {"green", firstText, 1}}, 0, []crypto.PublicKey{first}},
		{"an outage", nil, 0, []crypto.PublicKey{first}},
		{"a rotation", &[]entry{{"green", secondText, 2}}, 0, []crypto.PublicKey{second, first}},
		{"the end of the overlap", &[]entry{{"green", secondText, 2}, {"green", firstText, 1}}, overlap, []crypto.PublicKey{second}},
		{"a removal", &[]entry{}, 0, nil},
	} {
		list.Store(step.list)
		elapsed.Add(int64(step.after))
		if err := peers.Refresh(t.Context()); (err != nil) != (step.list == nil) {
			t.Fatalf("%s: %v", step.name, err)
		}
		keys := peers.Keys("green")
		if len(keys) != len(step.want) {
			t.Fatalf("%s: %d keys, want %d", step.name, len(keys), len(step.want))
		}
		for i, key := range keys {
			if !key.(*ecdsa.PublicKey).Equal(step.want[i]) {
				t.Errorf("%s: key %d is another one", step.name, i)
			}
		}
	}
}

func TestStoredKeysBelongToOneConnectionManager(t *testing.T) {
	_, text := newKey(t)
	var down atomic.Bool
	manager := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if down.Load() {
			http.Error(w, `{"message":"Vault is sealed"}`, http.StatusInternalServerError)
			return
		}
		_ = json.NewEncoder(w).Encode([]entry{{"green", text, 1}})
	}))
	defer manager.Close()
	file := filepath.Join(t.TempDir(), "peers.json")
	for _, start := range []struct {
		name, path string
		down       bool
		keys       int
	}{
		{"the first start, in an outage", "", true, 0},
		{"the manager responds", "", false, 1},
		{"a restart in an outage", "", true, 1},
		{"another scheme", "/other", true, 0},
	} {
		down.Store(start.down)
		peers := Follow(Options{
			Service: Service{URL: manager.URL + start.path, Client: manager.Client()},
			File:    file, Log: slog.New(slog.DiscardHandler), Now: time.Now,
		})
		err := peers.Health(t.Context())
		if keys := len(peers.Keys("green")); keys != start.keys || strings.Contains(fmt.Sprint(err), "Vault is sealed") != (keys == 0) {
			t.Errorf("%s: %d keys, health %v", start.name, keys, err)
		}
		peers.Close()
	}
}
