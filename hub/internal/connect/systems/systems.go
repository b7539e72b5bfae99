// Package systems opens the tenants' account systems from their settings, and checks them.
package systems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/blnk"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/admitted"
)

// Tenant is what a kind of account system is given beside its settings.
type Tenant struct {
	ID    string
	Notes guard.Notes
	Node  connect.Node
	// Books is its built-in ledger, if it has one that this node has opened.
	Books *ledger.Ledger
	// System is the id of a further account system.
	System string
}

// Kind opens an account system from its settings, whose secrets are resolved.
type Kind = func(Tenant, map[string]any) (ams.System, error)

// Opener has the kinds of a binary, by the values of accountSystem.kind.
type Opener struct {
	connect.Node
	Kinds map[string]Kind
}

// Ledger is the kind ledger.
func Ledger(t Tenant, _ tenant.AccountSystem) (ams.System, error) { return t.Books, nil }

// Fineract is the kind fineract.
func Fineract(t Tenant, a tenant.AccountSystem) (ams.System, error) {
	options, err := fineractOptions(t, a)
	if err != nil {
		return nil, err
	}
	return fineract.New(options)
}

func fineractOptions(t Tenant, a tenant.AccountSystem) (fineract.Options, error) {
	zone, err := time.LoadLocation(a.TimeZone)
	if err != nil {
		return fineract.Options{}, fmt.Errorf("timeZone: %w (name one such as Africa/Nairobi)", err)
	}
	return fineract.Options{
		URL: a.URL, Tenant: a.Tenant, User: a.User, Password: a.Password, OAuth: connect.ClientCredentials(a), Zone: zone, Notes: t.Notes,
		HTTP: t.Node.LimitedClient(t.ID, a.Limits, nil), Timeout: a.Timeout, PaymentTypes: a.PaymentTypes, ClearingAccounts: a.ClearingAccounts,
		NeedsReceipt: a.RequireReceipt, Disburses: a.DisburseLoans, Backdates: a.BackdateRepayments, Attributes: a.Attributes,
		AttributesTable: a.AttributesTable,
	}, nil
}

// Blnk is the kind blnk.
func Blnk(t Tenant, a tenant.AccountSystem) (ams.System, error) {
	return blnk.New(blnk.Options{
		URL: a.URL, Key: a.Password, Precision: int64(a.Precision), Notes: t.Notes, HTTP: t.Node.LimitedClient(t.ID, a.Limits, nil),
		Timeout: a.Timeout,
	})
}

// HTTP is the kind http.
func HTTP(t Tenant, a tenant.AccountSystem) (ams.System, error) {
	if a.User != "" || a.Password != "" {
		return nil, errors.New("the kind http has no user and password: use tls or oauth")
	}
	client, tokenClient, err := t.Node.AdapterClients(t.ID, "account system of "+payment.Place{Tenant: t.ID, System: t.System}.String(), a)
	if err != nil {
		return nil, err
	}
	options := amshttp.Options{
		URL: a.URL, Notes: t.Notes, DebitHolds: a.Holds == "debit", HTTP: client, OAuth: connect.ClientCredentials(a), TokenHTTP: tokenClient,
		SendInstruction: a.SendInstruction, Validate: a.Validate, Attributes: a.Attributes, NeedsReceipt: a.RequireReceipt, Timeout: a.Timeout,
		SendCustomData: a.SendCustomData, Stateless: a.Stateless,
	}
	if a.CreditOnly {
		return amshttp.NewCreditOnly(options)
	}
	return amshttp.New(options)
}

// settingsOf returns the settings of a tenant's account system with their secrets resolved.
func (n Opener) settingsOf(t tenant.Tenant) (map[string]any, error) {
	settings, err := n.AccountSystemSettings(t)
	if err != nil {
		return nil, err
	}
	return n.ResolveSecrets(context.Background(), settings)
}

// Open opens the default account system of a tenant. books is its ledger, if it has one.
func (n Opener) Open(t tenant.Tenant, notes guard.Notes, books *ledger.Ledger) (ams.System, error) {
	settings, err := n.settingsOf(t)
	if err != nil {
		return nil, err
	}
	open := n.Kinds[cmp.Or(t.AccountSystem.Kind, "ledger")] // checked with the configuration
	return open(Tenant{ID: t.ID, Notes: notes, Node: n.Node, Books: books}, settings)
}

// OpenFurther opens one of a tenant's accountSystems.
func (n Opener) OpenFurther(t tenant.Tenant, s tenant.FurtherSystem) (ams.System, error) {
	settings, err := n.settingsOf(t.With(s))
	if err != nil {
		return nil, err
	}
	notes := admitted.Routed{Otherwise: guard.NewMemory()} // Only the executor writes here, and it brings its own.
	return n.Kinds[s.Kind](Tenant{ID: t.ID, Notes: notes, Node: n.Node, System: s.ID}, settings)
}
