package intake

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/direct"
)

// directOrders has the kind and the namespace that /channel gives to the payments of each purpose.
var directOrders = map[string]Order{
	tenant.PurposeTransfer:           {Kind: payment.KindTransfer, API: journal.APITransfer},
	tenant.PurposeTransactionRequest: {Kind: payment.KindRequest, API: journal.APIRequest},
	tenant.PurposeCollection:         {Kind: payment.KindCollection, API: journal.APICollection},
	tenant.PurposeGSMATransfer:       {Kind: payment.KindTransfer, API: journal.APIGSMATransfer},
	tenant.PurposeGSMADeposit:        {Kind: payment.KindCollection, API: journal.APIGSMADeposit},
	tenant.PurposeGSMATransaction:    {Kind: payment.KindTransfer, API: journal.APIGSMATransaction},
}

// PaymentBinders returns the bindings of a process to the payments of /channel. A start of such a process at the engine is a payment.
func PaymentBinders(tenants *tenant.Directory, processID string) []tenant.Binder {
	return slices.DeleteFunc(tenants.Binders(processID), func(b tenant.Binder) bool { return directOrders[b.Purpose].API == "" })
}

// DirectStart is the start of a payment flow by a site's own channel connector, whose right to it has been checked.
type DirectStart struct {
	ProcessID string
	// Version is 0 for the one that the tenant's payments get.
	Version   int32
	Variables string
	CreatedBy string
}

// SubmitDirect starts a payment under the id that the channel has chosen, once for that id and once for the key of the channel's caller.
// The channel has chosen the flow too, so nothing is routed.
func (s *Service) SubmitDirect(ctx context.Context, d DirectStart) (Accepted, error) {
	start, err := direct.Read(d.Variables)
	if err != nil {
		return Accepted{}, invalid(Malformed, "variables", "are invalid: %v", err)
	}
	o, err := s.directOrder(d, start)
	if err != nil {
		return Accepted{}, err
	}
	key := sdk.OnceKey{Tenant: o.Tenant.ID, API: o.API, Key: start.TransactionID}
	r := Request{Once: sdk.Once{OnceKey: key}, Terms: o.terms(key.Key)}
	if o.Kind == payment.KindRequest {
		r, err = s.routeRequest(o, r)
	} else {
		r.Unplaced, r.Channel.Paybill = true, start.Paybill
		r.Counterparty = s.directPayee(o, start)
		r.Terms.PayeeTenant = r.Counterparty
		r.Once.Variables = o.variables(r, s.Now())
	}
	if err == nil {
		r.Once.Variables, err = start.Variables(r.Once.Variables)
	}
	if err == nil {
		err = s.holdKey(ctx, o, key)
	}
	if err != nil {
		return Accepted{}, err
	}
	r.Once.ProcessID, r.Once.Version, r.Once.BodyHash = d.ProcessID, d.Version, Hash([]byte(d.Variables), d.ProcessID)
	return s.start(ctx, r)
}

func (s *Service) directOrder(d DirectStart, start direct.Start) (Order, error) {
	v := slices.Concat(
		CheckSegment(contract.VarTransactionID, start.TransactionID), CheckSegment("clientCorrelationId", start.RequestID),
	)
	binders := slices.DeleteFunc(PaymentBinders(s.Tenants, d.ProcessID), func(b tenant.Binder) bool {
		return start.Tenant != "" && b.Tenant.ID != start.Tenant
	})
	if len(binders) == 0 || binders[0].Tenant.ID != binders[len(binders)-1].Tenant.ID {
		v.Add(Malformed, contract.VarTenant, "must name a tenant that binds the flow %q", d.ProcessID)
	}
	if err := v.Err(); err != nil {
		return Order{}, err
	}
	o := directOrders[binders[0].Purpose]
	o.Envelope = Envelope{Tenant: binders[0].Tenant, CreatedBy: d.CreatedBy, Entrance: contract.EntranceChannel, Key: start.RequestID}
	o.Payer, o.Payee, o.Amount = start.Payer, start.Payee, start.Amount
	return o, nil
}

// directPayee returns the payee's institution, or "" if only the site's connectors know it.
func (s *Service) directPayee(o Order, start direct.Start) string {
	if o.Kind == payment.KindCollection || start.Paybill {
		return o.Tenant.ID
	}
	named := cmp.Or(start.PayeeTenant, o.Payee.FSP)
	if named == "" && o.Tenant.DefaultPayee == "" { // The connectors may pay outside the hub, even for its only tenant.
		return ""
	}
	payee, _ := s.Tenants.Payee(o.Tenant, o.Payee, named)
	return payee.ID
}

// heldKey has the variables of the placeholder that reserves a caller's key for a payment with another id.
type heldKey struct {
	placeholder
	Holder string `json:"keyHeldBy,omitempty"`
}

// holderOf returns the id of the payment that a placeholder reserves its key for, or "".
func holderOf(view sdk.InstanceView) string {
	var held heldKey
	if !IsPlaceholder(view) || json.Unmarshal(view.Variables, &held) != nil {
		return ""
	}
	return held.Holder
}

// successor is the key that takes the place of one whose holder has never started.
func successor(key sdk.OnceKey) sdk.OnceKey {
	key.Key += "+"
	return key
}

// holdKey reserves the key of the channel's caller for a payment.
func (s *Service) holdKey(ctx context.Context, o Order, paid sdk.OnceKey) error {
	if err := s.CheckRecovered(ctx); err != nil || o.Key == "" {
		return err
	}
	if err := s.checkNotForeign(ctx, o.Envelope); err != nil {
		return err
	}
	id, err := s.idFor(ctx, o.Tenant.ID, o.API, o.Key)
	if err != nil || id == paid.Key {
		return err
	}
	return HoldKey(ctx, s.Engine, id, paid)
}

// KeyEngine reads and occupies keys; an [Engine] and *sdk.Client are one.
type KeyEngine interface {
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
}

// HoldKey reserves the id that a caller's key names for a payment with another id, or returns a [*ConflictError]. A channel gives each
// attempt a new id, so a repeat finds the key held by another one. It then fences that id with a placeholder, which succeeds only if the
// earlier attempt has started nothing.
func HoldKey(ctx context.Context, engine KeyEngine, id string, paid sdk.OnceKey) error {
	occupy := func(key sdk.OnceKey, holder string) error {
		held := heldKey{placeholder{paid.API}, holder}
		once := sdk.Once{OnceKey: key, BodyHash: Hash(nil, holder), ProcessID: flows.PaymentRecord, Variables: held}
		_, _, err := engine.CreateOnce(ctx, once)
		return explainUndeployed(once, err)
	}
	for key := (sdk.OnceKey{Tenant: paid.Tenant, API: paid.API, Key: id}); ; key = successor(key) {
		if err := occupy(key, paid.Key); !errors.Is(err, sdk.ErrKeyReused) {
			return err
		}
		view, err := engine.Lookup(ctx, key)
		if err != nil {
			return err
		}
		earlier := key
		earlier.Key = cmp.Or(holderOf(view), key.Key)
		if err = occupy(earlier, ""); errors.Is(err, sdk.ErrKeyReused) {
			return &ConflictError{Reason: fmt.Sprintf("the payment %s has the same clientCorrelationId", earlier.Key), ID: earlier.Key, Cause: err}
		}
		if err != nil {
			return err
		}
	}
}

// lookBehind reads the payment that a placeholder reserves its key for; sdk.ErrNotFound if there is none.
func (s *Service) lookBehind(ctx context.Context, key sdk.OnceKey, view sdk.InstanceView) (Seen, error) {
	holder := holderOf(view)
	if holder == "" {
		return Seen{}, sdk.ErrNotFound
	}
	found, err := s.Engine.Lookup(ctx, sdk.OnceKey{Tenant: key.Tenant, API: key.API, Key: holder})
	switch {
	case err != nil:
		return Seen{}, err
	case IsPlaceholder(found):
		return s.Look(ctx, successor(key))
	}
	key.Key = holder
	return s.Look(ctx, key)
}
