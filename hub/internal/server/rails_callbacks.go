package server

import (
	"time"

	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/signingkey"
)

// callbackAddresses returns the signer of the addresses that rails call back, without the keys of the peer hubs.
func callbackAddresses(h *Host) (places.Addresses, error) {
	key, err := signingkey.Open(hubKeyFile(h.Loaded))
	return places.Addresses{Key: key, Tenants: tenant.IDs(h.Hub.Tenants)}, failure.AtStart(err)
}

// railCallbacks returns the receiver of the rails' callbacks. It still needs its inbox.
func railCallbacks(h *Host, peers []inbox.Peer) (*places.Callbacks, error) {
	addresses, err := callbackAddresses(h)
	if err != nil {
		return nil, err
	}
	for _, peer := range peers {
		addresses.Peers = append(addresses.Peers, peer.PublicKey)
	}
	rails, err := h.rails()
	return &places.Callbacks{
		Read:   journal.Read,
		Engine: h.Client, APIs: api.TransferAPIs(), Rails: rails, Addresses: addresses, Now: time.Now, Log: h.log,
	}, err
}

// runSubmissions seals, sends and follows the submissions of all rails.
func runSubmissions(h *Host, callbacks *places.Callbacks) {
	service := h.submissions()
	service.Connect(callbacks)
	for _, q := range service.All() {
		h.background(q.Run)
	}
}
