package intake

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// sparesRepeats reports whether an error holds only for a new request. After any other, the caller repeats the request.
func sparesRepeats(e Envelope, err error) bool {
	if err == nil || e.Key == "" {
		return false
	}
	if errors.Is(err, restored.ErrAwaitsRecovery) {
		return true
	}
	return e.Rejection != nil || errors.Is(err, sdk.ErrKeyReused) || is[*ConflictError](err) ||
		is[*InvalidError](err) || is[*ForbiddenError](err) || is[*UnsupportedError](err) || is[*hooks.BindingError](err)
}

func is[T error](err error) bool {
	_, ok := errors.AsType[T](err)
	return ok
}

// unlessRepeated returns the payment of an order that was accepted before, and otherwise its rejection. Only a rejected order is looked
// up, so a new payment costs no read. If the lookup fails, its error is returned, because a rejection would invite a second payment.
func (s *Service) unlessRepeated(ctx context.Context, o Order, rejection error) (Accepted, error) {
	namespaces := []string{o.API}
	if o.SharedKey { // a change of rails turns a collection into a request to pay
		namespaces = []string{journal.APITransfer, journal.APIRequest}
	}
	for _, api := range namespaces {
		id, err := s.idFor(ctx, o.Tenant.ID, api, o.Key)
		if err != nil {
			return Accepted{}, err
		}
		key := sdk.OnceKey{Tenant: o.Tenant.ID, API: api, Key: id}
		switch err := s.findRepeat(ctx, o, key); {
		case err == nil:
			return Accepted{Key: key, Repeated: true}, nil
		case !isNoRepeat(err):
			return Accepted{}, err
		}
	}
	return Accepted{}, cmp.Or(s.CheckRecovered(ctx), rejection)
}

func isNoRepeat(err error) bool {
	return errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrKeyReused)
}

// findRepeat returns nil if a key was used for this order, without regard to the tenant's routes, rails, flows and default payee.
func (s *Service) findRepeat(ctx context.Context, o Order, key sdk.OnceKey) error {
	first, err := s.Engine.Lookup(ctx, key)
	if err != nil {
		return err
	}
	institutions := []string{o.named()}
	if o.named() == "" { // the stored hash has no institution if a route was taken, and otherwise the default of that time
		stored, err := fastjson.Decode[struct {
			Payee string `json:"payeeTenantId"`
			Other string `json:"destinationFspId"`
		}](first.Variables)
		if err != nil {
			return err
		}
		institutions = append(institutions, stored.Payee, stored.Other, o.Tenant.DefaultPayee)
	} else if o.Channel.GSMA != nil { // the flow gsma-transfer pays no institution, whichever is named
		institutions = append(institutions, "")
	}
	slices.Sort(institutions)
	institutions = slices.Compact(institutions)
	var hashes [][]byte
	for _, o.Content = range o.equivalents(o.Amount) {
		for _, institution := range institutions {
			hashes = append(hashes, o.hash(institution))
		}
	}
	return s.matchAny(ctx, key, hashes)
}

// matchAny returns nil if a known key has one of some hashes, and otherwise sdk.ErrKeyReused.
func (s *Service) matchAny(ctx context.Context, key sdk.OnceKey, hashes [][]byte) (err error) {
	for _, hash := range hashes {
		if _, _, err = s.Engine.CreateOnce(ctx, probe(key, hash)); !errors.Is(err, sdk.ErrKeyReused) {
			break
		}
	}
	return err
}

// probe returns a start that only compares a hash with that of a known key. It can create nothing, because no process id has a space.
func probe(key sdk.OnceKey, hash []byte) sdk.Once {
	return sdk.Once{OnceKey: key, BodyHash: hash, ProcessID: "repeat probe"}
}
