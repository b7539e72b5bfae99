package gsma

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/flows/contract"
)

// TransferRequest is a transaction to be made.
type TransferRequest struct {
	// Type is the transaction type: transfer, deposit, inttransfer …
	Type string
	// TransactionID is the payment's id. The provider gets it as requestingOrganisationTransactionReference, and in the callback URL.
	TransactionID string
	// CorrelationID is the client's correlation id, a UUID that derives from the payment.
	CorrelationID string
	Payer, Payee  contract.Party
	Amount        contract.Amount
	Note          string
	// CallbackURL replaces the client's address for this transaction.
	CallbackURL string
}

// Transfer sends a transaction. A repeat under the same correlation id is no second one: what became of the first is the answer.
// The error is ErrNotSent or *sdk.Busy: nothing was sent. Any other doubt is an Unknown answer.
func (c *Client) Transfer(ctx context.Context, r TransferRequest) (Answer, error) {
	header := http.Header{"X-Correlationid": {r.CorrelationID}}
	if c.config.CallbackURL != "" {
		header.Set("X-Callback-URL", c.config.CallbackURL+"/"+url.PathEscape(c.config.Tenant)+"/"+url.PathEscape(r.TransactionID))
	}
	if r.CallbackURL != "" {
		header.Set("X-Callback-URL", r.CallbackURL)
	}
	body := Transaction{
		Amount: r.Amount.Value, Currency: r.Amount.Currency, Type: r.Type, Requesting: r.TransactionID, Description: r.Note,
		DebitParty: []AccountID{accountID(r.Payer)}, CreditParty: []AccountID{accountID(r.Payee)},
	}
	var raw json.RawMessage
	status, err := c.call(ctx, http.MethodPost, "/transactions/type/"+url.PathEscape(r.Type), header, body, &raw)
	said, busy := (*Error)(nil), (*sdk.Busy)(nil)
	switch {
	case errors.As(err, &said) && said.is(CodeDuplicate):
		return c.Became(ctx, r.CorrelationID, ""), nil
	case errors.As(err, &said) && said.rejects():
		// Refused may be a repeat only, by a provider that checks other things before it looks for duplicates.
		if became := c.Became(ctx, r.CorrelationID, ""); became.Outcome != contract.None {
			became.Declined = became.Outcome == contract.Unknown && !became.Accepted
			return became, nil
		}
		return Answer{Result: refusal(said), Declined: true}, nil
	case errors.Is(err, errUnattributed):
		return doubt(err), nil
	case errors.Is(err, ErrNotSent) || errors.As(err, &busy):
		return Answer{}, err
	case err != nil:
		return doubt(err), nil
	case status == http.StatusAccepted:
		var state RequestState
		if err := json.Unmarshal(raw, &state); err != nil {
			return doubt(err), nil
		}
		return c.outcome(ctx, state), nil
	}
	var made Transaction
	if err := json.Unmarshal(raw, &made); err != nil || made.Requesting != "" && made.Requesting != r.TransactionID {
		return doubt(errors.New("the provider's response is about another transaction")), nil
	}
	return judge(made), nil
}

// accountID is a party in GSMA's terms.
func accountID(p contract.Party) AccountID {
	switch p.Type {
	case "ACCOUNT_ID":
		return AccountID{"accountid", p.ID}
	case "EMAIL":
		return AccountID{"emailaddress", p.ID}
	}
	return AccountID{strings.ToLower(p.Type), p.ID}
}

func doubt(cause error) Answer {
	reason := "the provider gave no reliable response: " + cause.Error()
	return Answer{Result: contract.Result{Outcome: contract.Unknown, Source: "scheme", Reason: reason}, Cause: cause}
}

// Became asks what became of a request: by the provider's correlation id when it is known (requeststates), else by the client's
// (responses). It never fails: what cannot be found out is Unknown.
func (c *Client) Became(ctx context.Context, correlationID, serverCorrelationID string) Answer {
	ctx = limit.Patient(ctx)
	if serverCorrelationID != "" {
		var state RequestState
		if _, err := c.call(ctx, http.MethodGet, "/requeststates/"+url.PathEscape(serverCorrelationID), nil, nil, &state); err != nil {
			return doubt(err)
		}
		return c.outcome(ctx, state)
	}
	var found link
	status, err := c.call(ctx, http.MethodGet, "/responses/"+url.PathEscape(correlationID), nil, nil, &found)
	switch {
	case status == http.StatusNotFound:
		return Answer{Result: contract.Result{Outcome: contract.None, Source: "scheme"}}
	case err != nil:
		return doubt(err)
	}
	return c.at(ctx, c.below(found.Link))
}

// outcome is what the state of a request means.
func (c *Client) outcome(ctx context.Context, state RequestState) Answer {
	answer := Answer{Result: pendingResult, Accepted: true}
	switch {
	case state.Status == Failed && state.Error != nil:
		answer = Answer{Result: refusal(state.Error)}
	case state.Status == Failed:
		answer = Answer{Result: refusal(&Error{Code: "failed"})}
	case state.Status == Completed && state.ObjectReference != "":
		answer = c.at(ctx, "/transactions/"+url.PathEscape(state.ObjectReference))
	}
	answer.ServerCorrelationID, answer.PollLimit = state.ServerCorrelationID, state.PollLimit
	return answer
}

// below returns a link as a path below the base URL. It is empty for a link to another origin, which must not get our credentials.
func (c *Client) below(link string) string {
	base, baseErr := url.Parse(c.config.BaseURL)
	to, err := url.Parse(link)
	if err != nil || baseErr != nil || origin(base.ResolveReference(to)) != origin(base) {
		return ""
	}
	rooted := "/" + strings.TrimPrefix(to.EscapedPath(), "/")
	if rest, ok := strings.CutPrefix(rooted, base.EscapedPath()+"/"); ok {
		return "/" + rest
	}
	return rooted
}

func origin(u *url.URL) string {
	port := cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	return u.Scheme + "://" + strings.ToLower(u.Hostname()) + ":" + port
}

// at reads the resource behind a link of the provider: a transaction, or the state of a request that is still under way.
func (c *Client) at(ctx context.Context, path string) Answer {
	if !strings.HasPrefix(path, "/transactions/") && !strings.HasPrefix(path, "/requeststates/") {
		return doubt(errors.New("its link is to no transaction"))
	}
	if id, ok := strings.CutPrefix(path, "/requeststates/"); ok {
		return c.Became(ctx, "", id)
	}
	var made Transaction
	if _, err := c.call(ctx, http.MethodGet, path, nil, nil, &made); err != nil {
		return doubt(err)
	}
	return judge(made)
}
