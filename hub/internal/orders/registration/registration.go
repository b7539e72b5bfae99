// Package registration starts and reads the flows that change or query a scheme's party directory, for /v1 and /channel.
package registration

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment/journal"
)

// API is the namespace of the idempotency keys of /v1, and of a single registration through /channel.
const API = "partyRegistration"

// Order is a request about parties.
type Order struct {
	intake.Envelope
	// API is the namespace of the key, and Purpose selects the tenant's flow.
	API, Purpose string
	// Parties has one party, except for tenant.PurposeBulkRegistration. Only a registration names accounts.
	Parties []contract.NamedAccount
}

// Fields are an entrance's names for the parts of one party.
type Fields struct{ Account, Type, ID intake.Field }

// CheckAccounts validates the parties of a registration. fieldsOf has the names for each index.
func CheckAccounts(parties []contract.NamedAccount, fieldsOf func(int) Fields) (v intake.Violations) {
	const maxAccount = 128
	seen := map[contract.Party]bool{}
	for i, named := range parties {
		fields := fieldsOf(i)
		if strings.TrimSpace(named.AccountID) == "" {
			v.Add(intake.Missing, fields.Account, "is missing")
		}
		v = append(v, intake.CheckText(fields.Account, named.AccountID, maxAccount)...)
		v = append(v, intake.CheckIdentifier(fields.Type, named.Party.Type, fields.ID, named.Party.ID)...)
		if seen[named.Party] {
			v.Add(intake.Malformed, fields.ID, "occurs twice")
		}
		seen[named.Party] = true
	}
	return v
}

// variables are what the flows start with.
type variables struct {
	intake.Variables
	AccountID string                  `json:"accountId,omitempty"`
	IDType    string                  `json:"idType,omitempty"`
	IDValue   string                  `json:"idValue,omitempty"`
	Parties   []contract.NamedAccount `json:"parties,omitempty"`
}

// Start starts the flow of a valid order, once for its key. Its errors are those of package intake.
func Start(ctx context.Context, orders *intake.Service, o Order) (intake.Accepted, error) {
	flow, err := intake.FlowFor(o.Tenant, o.Purpose)
	if err != nil {
		return intake.Accepted{}, err
	}
	key := sdk.OnceKey{Tenant: o.Tenant.ID, API: o.API, Key: journal.TransactionID(o.Tenant.ID, o.API, o.Key)}
	v := variables{Variables: o.Variables(key.Key, orders.Now())}
	v.PayeeTenant = o.Tenant.ID
	if o.Purpose == tenant.PurposeBulkRegistration {
		v.Parties = o.Parties
	} else {
		party := o.Parties[0].Party
		v.Payee, v.AccountID = party, o.Parties[0].AccountID
		v.IDType, v.IDValue, v.PartyIDType, v.PartyID = party.Type, party.ID, party.Type, party.ID // as Payment Hub EE names them
	}
	return orders.StartFlow(ctx, sdk.Once{OnceKey: key, BodyHash: o.Hash(o.Tenant.ID), ProcessID: flow, Variables: v})
}

// State is that of an order, or of one of its parties.
type State string

// The states. After Unknown, the caller repeats the order with a new key, which changes nothing that is done.
const (
	Received State = "RECEIVED"
	Done     State = "DONE"
	Rejected State = "REJECTED"
	Unknown  State = "UNKNOWN"
)

// Outcome is what has become of a party. Code and Reason explain Rejected and Unknown.
type Outcome struct {
	Party  contract.Party
	State  State
	Code   contract.Code
	Reason string
}

// Status is what has become of an order. Its outcome names no party if the order is a bulk.
type Status struct {
	Outcome
	// Holder is the institution to which the scheme leads.
	Holder string
	// Parties are those of a bulk, in its order.
	Parties []Outcome
}

// Read returns the status of an order's instance.
func Read(view sdk.InstanceView) (Status, error) {
	var v struct {
		IDType  string                     `json:"idType"`
		IDValue string                     `json:"idValue"`
		Result  contract.SchemeResult      `json:"registration"`
		Parties []contract.NamedAccount    `json:"parties"`
		Known   []contract.RegisteredParty `json:"registrations"`
	}
	if err := json.Unmarshal(view.Variables, &v); err != nil {
		return Status{}, err
	}
	status := Status{Outcome: outcomeOf(contract.Party{Type: v.IDType, ID: v.IDValue}, v.Result.Result, view.Ended), Holder: v.Result.FSP}
	known := map[contract.Party]contract.Result{}
	for _, party := range v.Known {
		known[party.Party] = party.Result
	}
	for _, named := range v.Parties {
		result, found := known[named.Party]
		if !found {
			result = v.Result.Result
		}
		status.Parties = append(status.Parties, outcomeOf(named.Party, result, found || view.Ended))
	}
	return status, nil
}

func outcomeOf(party contract.Party, r contract.Result, isFinal bool) Outcome {
	switch {
	case !isFinal:
		return Outcome{Party: party, State: Received}
	case r.Outcome == contract.Done:
		return Outcome{Party: party, State: Done}
	case r.Outcome == contract.Rejected:
		return Outcome{Party: party, State: Rejected, Code: r.Code, Reason: r.Reason}
	case r.Reason == "":
		r.Reason = "the flow ended without a result"
	}
	return Outcome{Party: party, State: Unknown, Code: contract.Code(contract.InDoubt), Reason: r.Reason}
}
