package v1

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/consent"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// isOnMojaloop reports whether a tenant sends and receives requests to pay over a Mojaloop scheme.
func (f finder) isOnMojaloop(tenantID string) bool {
	owner, _ := f.Tenants.Get(tenantID)
	return owner.Scheme == tenant.SchemeMojaloop
}

// receivedRequest reads a request to pay that a DFSP has sent to one of a tenant's customers. Its instance has no journal.
func receivedRequest(key sdk.OnceKey, view sdk.InstanceView) (*journal.Request, error) {
	var v struct {
		Source string `json:"source"`
		Body   struct {
			Payer contract.Party `json:"payer"`
			Payee struct {
				Party contract.Party `json:"partyIdInfo"`
				Name  string         `json:"name"`
			} `json:"payee"`
			Amount contract.Amount `json:"amount"`
			Note   string          `json:"note"`
		} `json:"body"`
		ConsentTime   contract.Span           `json:"consentTime"`
		Authorization *contract.Authorization `json:"authorization"`
	}
	if err := json.Unmarshal(view.Variables, &v); err != nil {
		return nil, err
	}
	request := journal.ReadRequest(view)
	t := payment.Terms{TransactionID: key.Key, Tenant: key.Tenant, Payer: v.Body.Payer, Payee: v.Body.Payee.Party, Amount: v.Body.Amount}
	t.Kind, t.Description, t.To.Name = payment.KindRequest, v.Body.Note, v.Body.Payee.Name
	t.PayeeRail, t.Payee.FSP, t.ConfirmMillis = tenant.SchemeMojaloop, v.Source, time.Duration(v.ConsentTime).Milliseconds()
	request.Terms = t
	// The lookup's result stays in the called flow until that ends. A payer who gets a password consents only with it.
	if _, isKnown := request.Results[contract.VarPayerLookup]; !isKnown && v.Authorization == nil {
		request.Results[contract.VarPayerLookup] = contract.TransferStartResult{Result: contract.Result{Outcome: contract.Done}}
	}
	return request, nil
}

// readSentRequest reads a tenant's request to pay whose payer is at another institution of its scheme.
func (f finder) readSentRequest(ctx context.Context, key sdk.OnceKey, view sdk.InstanceView, scheme string) (found, error) {
	seen, err := f.Orders.Look(ctx, key)
	if err != nil {
		return found{}, err
	}
	request := journal.ReadRequest(view)
	request.Terms.PayerRail = scheme
	if !seen.Status.State.Final() {
		request.Prompt, err = consent.OpenPrompt(ctx, f.Engine, key, view)
	}
	return found{request.WithStatus(seen.Status), key, view}, err
}

func isSentRequest(p found) bool {
	return p.Terms.Kind == payment.KindRequest && p.Terms.PayerRail != ""
}

func hasPrompt(p found) bool { return payment.PromptOf(p.Payment) != nil }

// enterPassword passes on the password that the payer has entered at the payee's device, or the payer's wish to get it again.
func (h payments) enterPassword(r *rest.Request, p found, body confirmRequest) (found, error) {
	entry := contract.PasswordEntry{Response: consent.Entered, Password: body.OTP}
	switch {
	case !r.Viewer.Ordered(p.Payment):
		return p, rest.Errorf(rest.Forbidden, "only the side that has ordered a request to pay can send the payer's password")
	case !hasPrompt(p):
		return p, invalidState(p, "does not wait for a one-time password")
	case body.Resend:
		entry.Response = consent.Resend
	case body.OTP == "":
		return p, invalidState(p, "waits for a one-time password: send it as otp")
	case !consent.PasswordForm.MatchString(body.OTP):
		return p, rest.Invalid("otp", "must be a one-time password of 3 to 10 digits")
	}
	return h.respondToPrompt(r.Context(), p, entry)
}

// declinePrompt rejects a request to pay in the payer's name. Only the payer's institution can end it.
func (h payments) declinePrompt(ctx context.Context, p found) (found, error) {
	p, err := h.respondToPrompt(ctx, p, contract.PasswordEntry{Response: consent.Rejected})
	if err != nil {
		return p, err
	}
	p = h.find.until(ctx, p, payerLookupWait, func(p found) bool { return p.Status().State.Final() })
	if p.Status().State != contract.Aborted {
		return p, invalidState(p, "has not ended: the rejection is passed on to the payer's institution, which has not confirmed it")
	}
	return p, nil
}

// respondToPrompt passes a response on, and reads the request again.
func (h payments) respondToPrompt(ctx context.Context, p found, entry contract.PasswordEntry) (found, error) {
	err := consent.RespondToPrompt(ctx, h.Engine, p.key, entry)
	if errors.Is(err, consent.ErrNoPrompt) {
		return p, rest.Errorf(rest.InvalidState, "%v", err)
	}
	if err != nil {
		return p, err
	}
	prompt := *payment.PromptOf(p.Payment)
	if p, err = h.find.byKey(ctx, p.key); err != nil {
		return p, err
	}
	// The message may have to cross partitions, and the caller would take the same prompt for a wrong password.
	return h.find.until(ctx, p, payerLookupWait, func(p found) bool { return !hasPrompt(p) || *payment.PromptOf(p.Payment) != prompt }), nil
}
