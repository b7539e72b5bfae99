// Package payers binds the payers of an order to the accounts that they have when it is accepted. A scheduled payment or a batch is paid
// later, and an alias such as a phone number may belong to another customer by then.
//
// The first response of the account system is stored, and stands. A payment copies it into its journal. The payee of a
// scheduled payment is bound in the same way, and compared on the due date.
package payers

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// apiPayer is the namespace of the bindings.
const apiPayer = "batch.payer"

// ErrNoResponse means that a lookup has to be repeated.
var ErrNoResponse = errors.New("the account system has not responded")

// Binding has the account that a payer's payments debit. If it is empty they fail, and if it is nil they look the payer up themselves.
type Binding = contract.BatchPayer

// Lookup queries the payer's account system. It returns the account even if that is frozen, because it may work when the order is due.
// It returns the zero value if there is no account, or [ErrNoResponse].
type Lookup func() (Binding, error)

// IsAlias reports whether a party's identifier can go to another customer.
func IsAlias(party contract.Party) bool { return party.Type != "ACCOUNT_ID" }

// Order is a scheduled payment, or a file with its retries.
type Order struct {
	Engine     register.RecordEngine
	Tenant, ID string
}

type record struct {
	Binding *Binding `json:"payerAtAcceptance"`
}

func (o Order) key(party contract.Party) sdk.OnceKey {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", party.Type, party.ID, party.SubID))
	return sdk.OnceKey{Tenant: o.Tenant, API: apiPayer, Key: fmt.Sprintf("%s/%x", o.ID, sum[:16])}
}

// Read returns what [Order.Bind] has stored for a payer.
func (o Order) Read(ctx context.Context, party contract.Party) (_ *Binding, stored bool, err error) {
	var r record
	stored, err = register.ReadRecord(ctx, o.Engine, o.key(party), &r)
	return r.Binding, stored, err
}

// Bind returns a payer's binding, and makes it if there is none. After a restore, the caller first waits for the recovery, which
// may bring an earlier binding.
func (o Order) Bind(ctx context.Context, party contract.Party, lookUp Lookup) (*Binding, error) {
	if binding, stored, err := o.Read(ctx, party); err != nil || stored {
		return binding, err
	}
	found, err := lookUp()
	if err != nil {
		return nil, err
	}
	var binding *Binding
	if found.Account != "" || IsAlias(party) { // An alias without an account could be a stranger's when the order is due.
		binding = &found
	}
	once, err := register.Record(o.key(party), []byte(apiPayer), record{binding})
	if err != nil {
		return nil, err
	}
	_, created, err := o.Engine.CreateOnce(ctx, once)
	if err == nil && !created { // Another delivery of the job was first.
		binding, _, err = o.Read(ctx, party)
	}
	return binding, err
}
