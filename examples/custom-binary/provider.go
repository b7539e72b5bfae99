package main

import (
	"crypto/subtle"
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub"
)

type providerSettings struct {
	Tenant string `koanf:"tenant"`
	Token  string `koanf:"token"`
}

// openProvider turns POST /callbacks/provider/paid/{reference} into the message paid.
func openProvider(node hub.Node, s providerSettings) (hub.Scheme, error) {
	if s.Token == "" { // not configured
		return hub.Scheme{}, nil
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /paid/{reference}", func(w http.ResponseWriter, r *http.Request) {
		if subtle.ConstantTimeCompare([]byte(r.Header.Get("X-Token")), []byte(s.Token)) != 1 {
			http.Error(w, "wrong token", http.StatusForbidden)
			return
		}
		reference := r.PathValue("reference")
		if _, err := node.Inbox.Receive(r.Context(), contract.Inbound{
			Tenant: s.Tenant, Channel: "provider", Name: "paid", Key: reference, ID: "paid " + reference,
			Variables: []byte(`{"paid": true}`), PatienceSeconds: 60,
		}); err != nil {
			http.Error(w, "not stored; send it again", http.StatusServiceUnavailable)
		}
	})
	return hub.Scheme{Callbacks: mux}, nil
}
