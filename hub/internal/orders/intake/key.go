package intake

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// apiReusedKey is the namespace in which the first id of a reused key leads to the key's current payment. A retry finds that payment
// there while the operations store is down.
const apiReusedKey = "key.reused"

// idFor returns the id that a caller's key names now. The references at account systems and rails derive from the id, and they outlive
// the engine's record. So a key whose payment has expired names the next id.
func (s *Service) idFor(ctx context.Context, tenantID, api, key string) (string, error) {
	first := journal.TransactionID(tenantID, api, key)
	use, err := s.Archive.TryLatestUse(ctx, first)
	switch {
	case err != nil:
		return s.BoundID(ctx, tenantID, first)
	case use.ID == "":
		return first, nil
	case !use.Expired:
		return use.ID, nil
	}
	// The engine keeps a payment for longer while its journal grows, for example by refunds.
	_, err = s.Engine.Lookup(ctx, sdk.OnceKey{Tenant: tenantID, API: api, Key: use.ID})
	if errors.Is(err, sdk.ErrNotFound) {
		return archive.NextID(use.ID), nil
	}
	return use.ID, err
}

// BoundID returns the id of the payment that the engine has for a reused key, and otherwise the key's first id.
func (s *Service) BoundID(ctx context.Context, tenantID, first string) (string, error) {
	view, err := s.Engine.Lookup(ctx, sdk.OnceKey{Tenant: tenantID, API: apiReusedKey, Key: first})
	if errors.Is(err, sdk.ErrNotFound) {
		return first, nil
	}
	if err != nil {
		return "", err
	}
	return journal.Read(view).Terms.TransactionID, nil
}

// Names are the variables that name a payment.
type Names struct {
	Reference     string `json:"clientRefId"`
	Key           string `json:"clientCorrelationId"`
	TransactionID string `json:"transactionId"`
}

// NamesOf returns empty names if the variables cannot be read. The payment's status reports that.
func NamesOf(view sdk.InstanceView) Names {
	names, _ := fastjson.Decode[Names](view.Variables)
	return names
}

// bindReusedKey records in the engine which payment a key names, unless that has the key's first id.
func (s *Service) bindReusedKey(ctx context.Context, key string, started sdk.OnceKey) error {
	first := journal.TransactionID(started.Tenant, started.API, key)
	if started.Key == first {
		return nil
	}
	view, err := s.Engine.Lookup(ctx, started)
	if err != nil {
		return err
	}
	_, err = s.Engine.BindShared(ctx, sdk.OnceKey{Tenant: started.Tenant, API: apiReusedKey, Key: first}, view.Key)
	return err
}

// placeholder has the variable that tells the instance of an occupied key from the others of its flow.
type placeholder struct {
	API string `json:"keyClaimedFor"`
}

// occupyKey keeps a shared key from also making a payment of another kind. Transfers, payouts and collections with such a key all start
// in the namespace of transfers. A request to pay or a refund starts in its own, api, and first occupies the key in that one.
func (s *Service) occupyKey(ctx context.Context, e Envelope, api string) error {
	id, err := s.idFor(ctx, e.Tenant.ID, journal.APITransfer, e.Key)
	if err != nil {
		return err
	}
	key := sdk.OnceKey{Tenant: e.Tenant.ID, API: journal.APITransfer, Key: id}
	once := sdk.Once{OnceKey: key, BodyHash: []byte(api), ProcessID: flows.PaymentRecord, Variables: placeholder{api}}
	_, err = s.create(ctx, Request{Once: once})
	return err
}

// IsPlaceholder reports whether an instance only occupies a key, and so is no payment.
func IsPlaceholder(view sdk.InstanceView) bool {
	if view.ProcessID != flows.PaymentRecord {
		return false
	}
	var p placeholder
	return json.Unmarshal(view.Variables, &p) == nil && p.API != ""
}
