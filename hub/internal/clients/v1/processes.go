package v1

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// processRequest is the body of POST /v1/processes/{process}/instances.
type processRequest struct {
	Variables    map[string]json.RawMessage `json:"variables,omitempty"`
	Holder       public.Party               `json:"holder,omitzero"`
	Counterparty public.Party               `json:"counterparty,omitzero"`
}

type processInstance struct {
	ID        int64  `json:"id,string"`
	Process   string `json:"process"`
	Version   int32  `json:"version"`
	Agreement string `json:"agreement,omitempty"`
}

// startProcess starts a process that the caller's tenant has granted payments. Those payments are keyed by the caller's key.
func (a *API) startProcess(r *rest.Request) (rest.Response, error) {
	var body processRequest
	if err := r.Decode("ProcessRequest", &body); err != nil {
		return rest.Response{}, err
	}
	key, err := r.IdempotencyKey()
	if err != nil {
		return rest.Response{}, err
	}
	instance, start := processInstance{Process: r.PathValue("process")}, a.startGranted
	if len(a.Agreements.Grants.OfAgreement(r.Tenant.ID, instance.Process)) > 0 {
		instance.Agreement, start = journal.KeyOfProcess(r.Tenant.ID, instance.Process, key).Key, a.openAgreement
	}
	accepted, err := start(r, body, key)
	if err != nil {
		return rest.Response{}, problemOf(err)
	}
	view, err := a.Engine.Lookup(r.Context(), accepted.Key)
	if err != nil {
		return rest.Response{}, err
	}
	instance.ID, instance.Version = view.Key, view.Version
	auth.NoteEffect(r.Context(), "the process %s is started as instance %d", instance.Process, view.Key)
	response := created("", accepted.Repeated, instance)
	response.Header.Del("Location") // /v1 cannot read an instance.
	return response, nil
}

// startGranted starts a process whose grants have no names.
func (a *API) startGranted(r *rest.Request, body processRequest, key string) (intake.Accepted, error) {
	process := r.PathValue("process")
	switch granted := a.Agreements.Grants.OfProcess(process); {
	case len(r.Viewer.Accounts) > 0: // A grant's account is no key's own.
		return intake.Accepted{}, rest.Errorf(rest.Forbidden, "a limited key can only open an agreement, and this process is none")
	case len(granted) == 0 || granted[0].Tenant != r.Tenant.ID:
		return intake.Accepted{}, rest.Errorf(rest.NotFound, "this tenant has no grant for such a process")
	case body.Holder.ID != "" || body.Counterparty.ID != "":
		return intake.Accepted{}, rest.Invalid("holder", "and counterparty must be absent, because the process is no agreement")
	}
	content, err := json.Marshal(body.Variables) // It sorts the names.
	if err == nil {
		err = a.Orders.CheckRecovered(r.Context())
	}
	if err != nil {
		return intake.Accepted{}, err
	}
	return a.Orders.StartFlow(r.Context(), sdk.Once{
		OnceKey: journal.KeyOfProcess(r.Tenant.ID, process, key), BodyHash: intake.Hash(content), ProcessID: process,
		Variables: json.RawMessage(content),
	})
}

func (a *API) openAgreement(r *rest.Request, body processRequest, key string) (intake.Accepted, error) {
	accepted, err := a.Agreements.Open(r.Context(), starts.Opening{
		Tenant: r.Tenant, Accounts: r.Viewer.Accounts, CreatedBy: r.Viewer.Caller, Process: r.PathValue("process"), Key: key,
		Holder: body.Holder, Counterparty: body.Counterparty, Variables: body.Variables,
		FindPayee: func(ctx context.Context, currency string) (payment.Holder, error) {
			return parties{API: a}.holderOf(ctx, r.Tenant, body.Counterparty, currency)
		},
	})
	if errors.Is(err, starts.ErrAgreementEnded) || errors.Is(err, starts.ErrOtherHolder) {
		err = rest.Errorf(rest.KeyReused, "%v", err)
	}
	return accepted, err
}
