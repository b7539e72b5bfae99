// Package gsma is the rail of a provider with the GSMA Mobile Money API 1.2: disbursements, merchant payments, the status of a wallet,
// the balance and the statement. The messages and the table of codes are those of package connectors/gsma, and gsmasim is its simulator.
//
// X-CorrelationID is the idempotency key. A callback is unsigned, so it only causes a query.
//
// This package is not part of the supported API, and may change in any release.
package gsma

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"
	"golang.org/x/oauth2/clientcredentials"

	api "github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/oauth"
	"github.com/payhub/payhub/internal/platform/providertext"
	"github.com/payhub/payhub/internal/wire"
)

// Settings are the keys of a rail of the kind gsma.
type Settings struct {
	URL string `koanf:"url" setting:"url"`
	// Account is the accountid of the tenant at the provider. Payouts debit it, and collections credit it.
	Account  string `koanf:"account" setting:"public"`
	APIKey   string `koanf:"apiKey" setting:"secret"`
	ClientID string `koanf:"clientId" setting:"user"`
	OAuth    struct {
		TokenURL     string `koanf:"tokenUrl" setting:"url"`
		ClientID     string `koanf:"clientId" setting:"public"`
		ClientSecret string `koanf:"clientSecret" setting:"secret"`
	} `koanf:"oauth"`
	// Statement says that the provider serves the statement entries of Account.
	Statement bool `koanf:"statement"`
	// Issuer names the provider for good, so that each of its receipts is credited once. Without it, no statement row can be credited.
	Issuer string `koanf:"issuer" setting:"public"`
}

// Rail is one provider.
type Rail struct {
	url       string
	client    *api.Client
	own       contract.Party
	statement bool
	issuer    string
}

// maxCall bounds a call whose context has no earlier deadline. That of a payment has its tenant's answerTime.
const maxCall = 2 * time.Minute

// New validates the settings. It sends no request.
func New(s Settings, client *http.Client) (*Rail, error) {
	if s.URL == "" || s.Account == "" {
		return nil, errors.New("url and account are required")
	}
	config := api.Config{BaseURL: s.URL, APIKey: s.APIKey, ClientID: s.ClientID, HTTP: client, Timeout: maxCall}
	if o := s.OAuth; o.TokenURL != "" {
		grant := &clientcredentials.Config{TokenURL: o.TokenURL, ClientID: o.ClientID, ClientSecret: o.ClientSecret}
		tokens := oauth.NewSource(oauth.ClientCredentials(grant, client), time.Now)
		config.TokenRejected = tokens.Invalidate
		config.Token = func(ctx context.Context) (string, error) {
			token, err := tokens.Token(ctx)
			if err != nil {
				return "", err
			}
			return token.AccessToken, nil
		}
	}
	c, err := api.New(config)
	own := contract.Party{Type: "ACCOUNT_ID", ID: s.Account}
	return &Rail{url: s.URL, client: c, own: own, statement: s.Statement, issuer: s.Issuer}, err
}

// Identity implements rail.Identifier.
func (r *Rail) Identity() (address, account string) { return r.url, r.own.ID }

// Capabilities implements rail.Rail.
func (r *Rail) Capabilities(context.Context) (rail.Capabilities, error) {
	kinds := []rail.Kind{rail.Payout, rail.Collect}
	return rail.Capabilities{Operations: kinds, Idempotent: true, Statement: r.statement, Issuer: r.issuer}, nil
}

// Rules implements rail.RuleDeclarer. It lists the types for which the client sends a key that the GSMA API defines.
func (r *Rail) Rules(context.Context) (rail.Rules, error) {
	wallets := rail.Rule{Parties: []rail.PartyForm{{Type: "MSISDN"}, {Type: "ACCOUNT_ID"}, {Type: "EMAIL"}, {Type: "IBAN"}}}
	return rail.Rules{rail.Payout: wallets, rail.Collect: wallets}, nil
}

func correlationID(op rail.Operation) string {
	return uuid.NewSHA1(uuid.Nil, []byte(op.Reference)).String()
}

// Send implements rail.Rail.
func (r *Rail) Send(ctx context.Context, op rail.Operation) rail.Result {
	request := api.TransferRequest{
		Type: "disbursement", TransactionID: op.Reference, CorrelationID: correlationID(op), Payer: r.own, Payee: op.Party,
		Amount: contract.Amount{Value: op.Amount.Decimal(), Currency: string(op.Amount.Currency)}, CallbackURL: op.CallbackURL,
		Note: fmt.Sprintf("%.160s", op.Description), // the API's limit
	}
	if op.Kind == rail.Collect {
		request.Type, request.Payer, request.Payee = "merchantpay", op.Party, r.own
	}
	answer, err := r.client.Transfer(limit.Patient(ctx), request)
	var busy *sdk.Busy
	if errors.As(err, &busy) {
		return rail.Result{State: rail.NotSent, Busy: true, Reason: "the provider's rate limit, or the rail's, is reached"}
	}
	if err != nil {
		return rail.Result{State: rail.NotSent, Reason: explain("the provider cannot be reached, or rejects the credentials", err)}
	}
	return result(op, answer)
}

// Query implements rail.Rail. The state of the request has the cause of a failure, and the correlation id finds it after a lost response.
func (r *Rail) Query(ctx context.Context, op rail.Operation) rail.Result {
	if op.ProviderReference != "" {
		if known := result(op, r.client.Became(ctx, "", op.ProviderReference)); known.State != rail.Unknown {
			return known
		}
	}
	known := result(op, r.client.Became(ctx, correlationID(op), ""))
	if known.State == rail.None && op.ProviderReference != "" { // the provider has accepted it, and may not serve /responses
		return rail.Result{Reason: "the provider does not return the state of the request"}
	}
	return known
}

func result(op rail.Operation, a api.Answer) rail.Result {
	// An invalid amount goes to an operator.
	moved, _ := wire.Amount(json.Number(a.Moved.Value), cmp.Or(a.Moved.Currency, string(op.Amount.Currency)))
	switch {
	case a.Reversed: // a reversal may be partial, and the transaction has only its original amount
		return rail.Result{State: rail.Returned, ProviderReference: a.Receipt, Return: &rail.Return{Reason: a.Reason}}
	case a.Outcome == contract.Done && a.Moved.Value != "":
		return rail.Executed(op, a.Reference, moved)
	case a.Outcome == contract.Done:
		return rail.Result{State: rail.Done, ProviderReference: a.Reference}
	case a.Outcome == contract.Rejected && op.Kind == rail.Payout && a.Code == contract.CodeInsufficientFunds:
		reason := "the tenant's account at the provider is short: " + a.Reason
		return rail.Result{State: rail.Rejected, Code: contract.CodeOther, Halted: true, Scope: rail.ScopeAmount, Reason: reason}
	case a.Outcome == contract.Rejected:
		return rail.Result{State: rail.Rejected, Code: a.Code, Reason: a.Reason}
	case a.Outcome == contract.None:
		return rail.Result{State: rail.None}
	case a.Accepted:
		return rail.Result{State: rail.Pending, ProviderReference: a.ServerCorrelationID}
	}
	return rail.Result{Busy: sdk.IsBusy(a.Cause), Reason: explain("the provider gave no response, or one with an unlisted code", a.Cause)}
}

// explain adds the provider's own words to a reason. The rest of an error may name an address.
func explain(reason string, cause error) string {
	if said, ok := errors.AsType[*api.Error](cause); ok {
		return providertext.Append(reason, said.Code+" "+said.Description)
	}
	return providertext.Append(reason, providertext.Of(cause))
}

// FindParty implements rail.PartyFinder. It checks the wallet, and finds no name.
func (r *Rail) FindParty(ctx context.Context, party contract.Party) (string, rail.Result) {
	status, err := r.client.AccountStatus(limit.Patient(ctx), party)
	var refusal *api.Error
	var busy *sdk.Busy
	switch {
	case errors.As(err, &busy):
		return "", rail.Result{State: rail.NotSent, Busy: true}
	case errors.As(err, &refusal) && strings.EqualFold(refusal.Category, "identification"), status.Status == "unregistered":
		return "", rail.Result{State: rail.Rejected, Code: contract.CodePartyNotFound, Reason: explain("the provider has no such wallet", err)}
	case status.Status == "unavailable":
		return "", rail.Result{State: rail.Rejected, Code: contract.CodeAccountFrozen, Reason: "the wallet takes no transactions"}
	case status.Status == api.Available:
		return "", rail.Result{State: rail.Done}
	}
	return "", rail.Result{Reason: explain("the provider does not return the wallet's status", err)}
}

// Balance implements rail.BalanceReader.
func (r *Rail) Balance(ctx context.Context) (money.Amount, rail.Result) {
	balance, err := r.client.Balance(limit.Patient(ctx), r.own)
	available, invalid := wire.Amount(json.Number(balance.Value), balance.Currency)
	if err != nil || invalid != nil {
		return money.Amount{}, rail.Result{Reason: explain("the provider does not return the account's balance", err)}
	}
	return available, rail.Result{State: rail.Done}
}
