// Package mtn is the rail of MTN MoMo in one country: collections, payouts, refunds, name lookup and the balance.
//
// X-Reference-Id is the idempotency key. A callback is unsigned and sent once, so it only causes a query.
//
// This package is not part of the supported API, and may change in any release.
package mtn

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/plaintext"
	"github.com/payhub/payhub/internal/wire"
)

// Settings are the keys of a rail of the kind mtn.
type Settings struct {
	URL string `koanf:"url" setting:"url"`
	// Environment is X-Target-Environment, such as mtnuganda or sandbox.
	Environment string `koanf:"environment" setting:"public"`
	// Collection turns on collections. Disbursement turns on payouts, refunds and the balance.
	Collection   Credentials `koanf:"collection"`
	Disbursement Credentials `koanf:"disbursement"`
	// NameLookup finds a party's name before money moves.
	NameLookup bool `koanf:"nameLookup"`
}

// Credentials are those of one product.
type Credentials struct {
	SubscriptionKey string `koanf:"subscriptionKey" setting:"secret"`
	APIUser         string `koanf:"apiUser" setting:"user"`
	APIKey          string `koanf:"apiKey" setting:"secret"`
}

// Rail is MTN MoMo.
type Rail struct {
	url, host                string
	nameLookup               bool
	collection, disbursement *product // nil without credentials
}

// New validates the settings. It sends no request.
func New(s Settings, client *http.Client) (*Rail, error) {
	base, err := url.Parse(s.URL)
	if err != nil || base.Host == "" || s.Environment == "" {
		return nil, errors.New("url and environment are required, such as https://proxy.momoapi.mtn.com and mtnuganda")
	}
	r := &Rail{url: s.URL, host: base.Host, nameLookup: s.NameLookup}
	if r.collection, err = newProduct("collection", s, s.Collection, client); err != nil {
		return nil, err
	}
	if r.disbursement, err = newProduct("disbursement", s, s.Disbursement, client); err != nil {
		return nil, err
	}
	if r.collection == nil && r.disbursement == nil {
		return nil, errors.New("the rail does nothing: set collection, disbursement or both")
	}
	return r, nil
}

// Identity implements rail.Identifier.
func (r *Rail) Identity() (address, account string) {
	return r.url, cmp.Or(r.disbursement, r.collection).environment
}

// Capabilities implements rail.Rail.
func (r *Rail) Capabilities(context.Context) (rail.Capabilities, error) {
	// Each country is an environment, and numbers its own transactions.
	can := rail.Capabilities{Idempotent: true, Issuer: "mtn " + cmp.Or(r.disbursement, r.collection).environment}
	if r.disbursement != nil {
		can.Operations = append(can.Operations, rail.Payout)
	}
	if r.collection != nil {
		can.Operations = append(can.Operations, rail.Collect)
	}
	return can, nil
}

// Rules implements rail.RuleDeclarer. Currencies and bounds differ between MTN's countries, so none are declared.
func (r *Rail) Rules(context.Context) (rail.Rules, error) {
	phones := rail.Rule{Parties: []rail.PartyForm{{Type: "MSISDN", Pattern: phoneNumber.String(), Hint: "a phone number"}}}
	return rail.Rules{rail.Payout: phones, rail.Collect: phones}, nil
}

// referenceID derives the idempotency key of an operation. MTN asks for a UUID of version 4, so it has those bits.
func referenceID(reference string) string {
	id := uuid.NewSHA1(uuid.Nil, []byte(reference))
	id[6] = id[6]&0x0f | 0x40
	return id.String()
}

// resource returns the product and the path of an operation.
func (r *Rail) resource(op rail.Operation) (*product, string) {
	switch {
	case op.Kind == rail.Collect:
		return r.collection, "/v1_0/requesttopay"
	case op.Refunds != nil && op.Refunds.Reference != "":
		return r.disbursement, "/v1_0/refund"
	}
	return r.disbursement, "/v1_0/transfer"
}

var phoneNumber = regexp.MustCompile(`^\+?[0-9]{5,15}$`)

func isPhone(party contract.Party) bool {
	return party.Type == "MSISDN" && phoneNumber.MatchString(party.ID)
}

var notAPhone = rail.Result{State: rail.Rejected, Code: contract.CodePartyNotFound, Reason: "MTN needs a phone number"}

// Send implements rail.Rail.
func (r *Rail) Send(ctx context.Context, op rail.Operation) rail.Result {
	if !isPhone(op.Party) {
		return notAPhone
	}
	product, path := r.resource(op)
	const maxNote = 100
	note := cmp.Or(plaintext.Of(op.Description, maxNote), "Payment") // a firewall rejects most punctuation
	// MTN's reports show the externalId, and a reconciliation finds the payment by it.
	body := map[string]any{
		"amount": op.Amount.Decimal(), "currency": op.Amount.Currency, "externalId": op.Reference,
		"payerMessage": note, "payeeNote": note,
	}
	party := map[string]string{"partyIdType": "MSISDN", "partyId": strings.TrimPrefix(op.Party.ID, "+")}
	switch path {
	case "/v1_0/requesttopay":
		body["payer"] = party
	case "/v1_0/refund":
		body["referenceIdToRefund"] = referenceID(op.Refunds.Reference)
	default:
		body["payee"] = party
	}
	header := http.Header{"X-Reference-Id": {referenceID(op.Reference)}}
	if op.CallbackURL != "" {
		header.Set("X-Callback-Url", op.CallbackURL)
	}
	reply, failed := product.call(ctx, wire.Request{Method: http.MethodPost, URL: path, Header: header, Body: body})
	if failed != nil {
		return *failed
	}
	if reply.Status == http.StatusAccepted { // the firewall responds with 200
		return r.pending(op)
	}
	said := problemOf(reply)
	refusal, listed := rejection(op.Kind, said)
	if !listed && said.Code != "RESOURCE_ALREADY_EXIST" {
		return unlisted(reply)
	}
	// MTN may refuse a copy for another cause before it looks for the duplicate.
	known := r.Query(ctx, op)
	if known.State != rail.None {
		return known
	}
	if listed {
		return refusal
	}
	return r.pending(op)
}

// pending names the platform too: only the one that took an operation knows it.
func (r *Rail) pending(op rail.Operation) rail.Result {
	return rail.Result{State: rail.Pending, ProviderReference: referenceID(op.Reference) + "@" + r.host}
}

// Query implements rail.Rail.
func (r *Rail) Query(ctx context.Context, op rail.Operation) rail.Result {
	product, path := r.resource(op)
	reply, failed := product.call(ctx, wire.Request{Method: http.MethodGet, URL: path + "/" + referenceID(op.Reference)})
	if failed != nil {
		return rail.Unanswered(*failed)
	}
	if reply.Status == http.StatusNotFound && problemOf(reply).Code == "RESOURCE_NOT_FOUND" {
		if _, host, named := strings.Cut(op.ProviderReference, "@"); named && host != r.host {
			return rail.Result{Reason: "the rail's url has changed, and only the earlier platform knows the operation"}
		}
		return rail.Result{State: rail.None}
	}
	var t transaction
	if reply.Status != http.StatusOK || json.Unmarshal(reply.Body, &t) != nil {
		return unlisted(reply)
	}
	switch t.Status {
	case "SUCCESSFUL":
		return t.paid(op)
	case "FAILED": // it is final, whatever its reason
		failure, _ := rejection(op.Kind, problem(t.Reason))
		return failure
	case "PENDING", "CREATED":
		return r.pending(op)
	}
	return rail.Result{Reason: fmt.Sprintf("MTN's status %.32q is not listed", t.Status)}
}

type transaction struct {
	Status, Currency               string
	Amount, FinancialTransactionID scalar.Text
	Reason                         reason
}

func (t transaction) paid(op rail.Operation) rail.Result {
	receipt := cmp.Or(string(t.FinancialTransactionID), referenceID(op.Reference))
	if t.Amount == "" {
		return rail.Result{State: rail.Done, ProviderReference: receipt}
	}
	moved, _ := wire.Amount(json.Number(t.Amount), cmp.Or(t.Currency, string(op.Amount.Currency))) // an invalid one is a mismatch
	return rail.Executed(op, receipt, moved)
}

// FindParty implements rail.PartyFinder.
func (r *Rail) FindParty(ctx context.Context, party contract.Party) (string, rail.Result) {
	if !isPhone(party) {
		return "", notAPhone
	}
	if !r.nameLookup {
		return "", rail.Result{State: rail.Done}
	}
	path := "/v1_0/accountholder/msisdn/" + strings.TrimPrefix(party.ID, "+") + "/basicuserinfo"
	reply, failed := cmp.Or(r.disbursement, r.collection).call(ctx, wire.Request{Method: http.MethodGet, URL: path})
	if failed != nil {
		return "", *failed
	}
	if reply.Status == http.StatusNotFound && problemOf(reply).Code == "RESOURCE_NOT_FOUND" {
		return "", rail.Result{State: rail.Rejected, Code: contract.CodePartyNotFound, Reason: "the number has no MoMo account"}
	}
	var holder struct {
		Given  string `json:"given_name"`
		Family string `json:"family_name"`
	}
	if reply.Status != http.StatusOK || json.Unmarshal(reply.Body, &holder) != nil {
		return "", unlisted(reply)
	}
	return strings.TrimSpace(holder.Given + " " + holder.Family), rail.Result{State: rail.Done}
}

// Balance implements rail.BalanceReader.
func (r *Rail) Balance(ctx context.Context) (money.Amount, rail.Result) {
	if r.disbursement == nil {
		return money.Amount{}, rail.Result{State: rail.None}
	}
	reply, failed := r.disbursement.call(ctx, wire.Request{Method: http.MethodGet, URL: "/v1_0/account/balance"})
	if failed != nil {
		return money.Amount{}, rail.Result{Reason: failed.Reason}
	}
	var balance struct{ AvailableBalance, Currency scalar.Text }
	_ = json.Unmarshal(reply.Body, &balance) // it then has no amount
	available, err := wire.Amount(json.Number(balance.AvailableBalance), string(balance.Currency))
	if reply.Status != http.StatusOK || err != nil {
		return money.Amount{}, unlisted(reply)
	}
	return available, rail.Result{State: rail.Done}
}
