package late

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Attempt is a transfer that a scheme brought to pay a request of ours.
type Attempt struct {
	contract.Status
	contract.Due
	Instance int64
}

// LastAttempt reads the last transfer under the id of a request to pay or of the payer's transaction; sdk.ErrNotFound when there is none.
// Each attempt has a key of its own, and binds next only when the one before is ABORTED: so the last one tells all, and of two that come
// at once one gets the key.
func LastAttempt(ctx context.Context, engine Engine, tenant, id string) (last Attempt, next sdk.OnceKey, err error) {
	next = sdk.OnceKey{Tenant: tenant, API: contract.APISchemeRequestsPaid, Key: id}
	for n := 0; ; n++ {
		view, err := engine.Lookup(ctx, next)
		if errors.Is(err, sdk.ErrNotFound) && n > 0 {
			return last, next, nil
		}
		if err == nil {
			last, err = attemptOf(ctx, engine, tenant, view)
		}
		if err != nil {
			return Attempt{}, next, err
		}
		next.Key = id + "/" + strconv.Itoa(n+1)
	}
}

// apiRequestsSettled leads from a transfer's instance to the one request to pay that it counts for, if its quote named none.
const apiRequestsSettled = "mojaloop.requests.settled"

// Claim reports whether a transfer counts for a request to pay that it is linked to only by the payer's response, which named the
// transaction id. A transfer counts for one request: the one that its quote named, or else the first that claims it. transaction
// is that id as a key among the requests to pay.
func Claim(ctx context.Context, engine Binder, transaction sdk.OnceKey, transfer, request int64) (bool, error) {
	if _, err := engine.Lookup(ctx, transaction); !errors.Is(err, sdk.ErrNotFound) { // the id is that of another request
		return false, err
	}
	key := sdk.OnceKey{Tenant: transaction.Tenant, API: apiRequestsSettled, Key: strconv.FormatInt(transfer, 10)}
	if owner, err := engine.Lookup(ctx, key); !errors.Is(err, sdk.ErrNotFound) {
		return err == nil && owner.Key == request, err
	}
	err := engine.Bind(ctx, key, request)
	if errors.Is(err, sdk.ErrKeyReused) {
		return false, nil
	}
	return err == nil, err
}

func attemptOf(ctx context.Context, engine Engine, tenant string, view sdk.InstanceView) (Attempt, error) {
	if p := entry.WithLegs(view); p != nil {
		return Attempt{p.Status(), contract.Due{Payee: p.Terms.Payee, Amount: p.Terms.Amount}, view.Key}, nil
	}
	var v struct {
		Payee contract.Party `json:"payee"`
		Body  struct {
			ID     string          `json:"transferId"`
			Amount contract.Amount `json:"amount"`
		} `json:"body"`
		// Payment Hub EE's flow begins with the quote, and keeps it as a string.
		Quote      string `json:"quoteSwitchRequest"`
		TransferID string `json:"incomingTransferId"`
	}
	_ = json.Unmarshal(view.Variables, &v) // what cannot be read is IN_DOUBT, and pays nothing
	a := Attempt{observer.Of(view).Status(), contract.Due{Payee: v.Payee, Amount: v.Body.Amount}, view.Key}
	if v.Quote != "" {
		a.Due, v.Body.ID = dueByQuote(v.Quote), v.TransferID
	}
	if a.State != contract.Committed {
		return a, nil
	}
	now, err := Read(ctx, engine, tenant, v.Body.ID, view, a.Status) // the scheme may have taken it back
	if errors.Is(err, sdk.ErrNotFound) {
		return a, nil
	}
	a.Status = now.Status
	return a, err
}

// dueByQuote reads payee and amount from the body of POST /quotes.
func dueByQuote(body string) contract.Due {
	var quote struct {
		Payee struct {
			PartyIDInfo struct{ PartyIDType, PartyIdentifier, PartySubIDOrType string }
		}
		Amount struct{ Amount, Currency string }
	}
	_ = json.Unmarshal([]byte(body), &quote) // an unreadable quote pays nothing
	payee := quote.Payee.PartyIDInfo
	return contract.Due{
		Payee:  contract.Party{Type: payee.PartyIDType, ID: payee.PartyIdentifier, SubID: payee.PartySubIDOrType},
		Amount: contract.Amount{Value: quote.Amount.Amount, Currency: quote.Amount.Currency},
	}
}
