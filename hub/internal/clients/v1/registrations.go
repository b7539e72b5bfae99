package v1

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/registration"
	"github.com/payhub/payhub/hub/internal/records/await"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment/public"
)

// registrations serves /v1/registrations.
type registrations struct{ *API }

// registrationRequest is the body of POST /v1/registrations.
type registrationRequest struct {
	Parties []struct {
		Type    string `json:"type"`
		ID      string `json:"id"`
		Account string `json:"account,omitempty"`
	} `json:"parties"`
	Remove bool `json:"remove,omitempty"`
}

type registrationObject struct {
	ID      string             `json:"id"`
	State   registration.State `json:"state"`
	Parties []registeredParty  `json:"parties"`
}

type registeredParty struct {
	Type    string             `json:"type"`
	ID      string             `json:"id"`
	State   registration.State `json:"state"`
	Failure *public.Failure    `json:"failure,omitempty"`
}

func (h registrations) create(r *rest.Request) (rest.Response, error) {
	var body registrationRequest
	if err := r.Decode("RegistrationRequest", &body); err != nil {
		return rest.Response{}, err
	}
	order, err := body.order()
	if err == nil {
		order.Envelope, err = envelopeOf(r, body)
	}
	if err != nil {
		return rest.Response{}, problemOf(err)
	}
	accepted, err := registration.Start(r.Context(), h.Orders, order)
	if err != nil {
		return rest.Response{}, problemOf(err)
	}
	auth.NoteEffect(r.Context(), "%s %s is started", order.Purpose, accepted.Key.Key)
	shown, err := h.read(r, accepted.Key.Key)
	return created("/v1/registrations/"+accepted.Key.Key, accepted.Repeated, shown), err
}

// order validates the request, and returns it without its envelope.
func (b registrationRequest) order() (registration.Order, error) {
	o := registration.Order{API: registration.API, Purpose: tenant.PurposePartyRegistration}
	for _, p := range b.Parties {
		o.Parties = append(o.Parties, contract.NamedAccount{AccountID: p.Account, Party: contract.Party{Type: p.Type, ID: p.ID}})
	}
	switch first := b.Parties[0]; { // the schema requires one
	case b.Remove && (len(b.Parties) > 1 || first.Account != ""):
		return o, rest.Invalid("parties", "of a removal must be one party, without an account")
	case b.Remove:
		o.Purpose = tenant.PurposePartyRemoval
		return o, intake.CheckIdentifier("parties.0.type", first.Type, "parties.0.id", first.ID).Err()
	case len(b.Parties) > 1:
		o.Purpose = tenant.PurposeBulkRegistration
	}
	return o, registration.CheckAccounts(o.Parties, func(i int) registration.Fields {
		party := intake.Field(fmt.Sprint("parties.", i))
		return registration.Fields{Account: party + ".account", Type: party + ".type", ID: party + ".id"}
	}).Err()
}

func (h registrations) get(r *rest.Request) (rest.Response, error) {
	shown, err := h.read(r, r.PathValue("id"))
	return rest.OK(shown), err
}

func (h registrations) read(r *rest.Request, id string) (registrationObject, error) {
	view, err := sdk.InstanceView{}, sdk.ErrNotFound
	if len(id) <= maxID {
		view, err = h.afterWait(r, sdk.OnceKey{Tenant: r.Tenant.ID, API: registration.API, Key: id})
	}
	if errors.Is(err, sdk.ErrNotFound) {
		return registrationObject{}, rest.Errorf(rest.NotFound, "there is no such registration")
	}
	if err != nil {
		return registrationObject{}, err
	}
	status, err := registration.Read(view)
	if len(status.Parties) == 0 {
		status.Parties = []registration.Outcome{status.Outcome}
	}
	shown := registrationObject{ID: id, State: status.State}
	for _, o := range status.Parties {
		party := registeredParty{Type: o.Party.Type, ID: o.Party.ID, State: o.State}
		if o.State == registration.Rejected || o.State == registration.Unknown {
			party.Failure = &public.Failure{Code: cmp.Or(o.Code, contract.CodeOther), Message: o.Reason}
		}
		shown.Parties = append(shown.Parties, party)
	}
	return shown, err
}

// afterWait reads an instance at its end, or after the wait that the caller prefers.
func (h registrations) afterWait(r *rest.Request, key sdk.OnceKey) (sdk.InstanceView, error) {
	if wait := await.Preferred(r.Header); wait > 0 {
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		defer context.AfterFunc(h.Draining, cancel)()
		if view, err := h.Engine.Await(ctx, key, wait); err == nil {
			return view, nil
		}
	}
	return h.Engine.Lookup(r.Context(), key)
}
