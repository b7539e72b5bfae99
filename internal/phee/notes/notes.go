// Package notes keeps the registers of an account system's guard in the journals of payments.
package notes

import (
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Tenant is a tenant whose payments may have notes.
type Tenant struct {
	ID string
	// OverScheme is true if its transfers go through a scheme. Their payee's side is then an instance of its own, even at this hub.
	OverScheme bool
}

// InJournals keeps the notes of a tenant's account system in the journal of the payment that they are about, so that they live as
// long as it does. Payments are looked up under the tenants and APIs given. Notes about anything else, and about payments without a
// journal, go to [InInstances].
func InJournals(engine *sdk.Client, tenant string, tenants []Tenant, apis []string) guard.Notes {
	return &journalNotes{
		engine: engine, outside: InInstances(engine, tenant), tenant: tenant, tenants: tenants, apis: apis, owners: map[owned]home{},
	}
}

// These three are stored forms, which never change.
const (
	apiNote      = "ams.note"
	intentPrefix = "do:"
)

type note struct {
	Note string `json:"note"`
}

func parseNote(variables []byte) ([]byte, error) {
	var kept note
	err := json.Unmarshal(variables, &kept)
	return []byte(kept.Note), err
}

type journalNotes struct {
	engine  *sdk.Client
	outside guard.Notes
	tenant  string
	tenants []Tenant
	apis    []string

	mu     sync.Mutex
	owners map[owned]home // a cache
}

// owned names one side of a payment.
type owned struct {
	transactionID string
	payee         bool
}

// home is the instance of one side of a payment.
type home struct {
	instance  int64
	journaled bool // its notes are in its journal
}

const maxCachedOwners = 10_000

// reference matches a text that ends with the key of a payment's operation.
var reference = regexp.MustCompile(`(?:^|:)([0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}):(.+)$`)

// Once writes a register unless it has been written.
func (n *journalNotes) Once(ctx context.Context, name string, value []byte) (there []byte, written bool, err error) {
	if known := n.cached(name); known.journaled {
		if there, written, err = n.onceIn(ctx, known.instance, name, value); !errors.Is(err, sdk.ErrNotFound) {
			return there, written, err
		}
	}
	owner, err := n.owner(ctx, name)
	switch {
	case err != nil:
		return nil, false, err
	case len(owner.Journal) == 0:
		return n.onceOutside(ctx, name, value)
	}
	return n.onceIn(ctx, owner.Key, name, value)
}

func (n *journalNotes) onceIn(ctx context.Context, instance int64, name string, value []byte) (there []byte, written bool, err error) {
	text, written, err := n.engine.AppendJournal(ctx, sdk.Append{Instance: instance, Name: n.entryName(name), Variables: note{string(value)}, Unique: true})
	if err != nil {
		return nil, false, err
	}
	there, err = parseNote(text)
	return there, written, err
}

// onceOutside writes a register whose name leads to no journal. An index entry, whose value is the key of a payment's hold, needs no
// instance: its name is bound to the payment.
func (n *journalNotes) onceOutside(ctx context.Context, name string, value []byte) (there []byte, written bool, err error) {
	var owner sdk.InstanceView
	if m := reference.FindSubmatch(value); m != nil && string(value) == contract.Key(string(m[1]), contract.OpHold) {
		if owner, err = n.owner(ctx, string(value)); err != nil {
			return nil, false, err
		}
	}
	if len(owner.Journal) == 0 {
		return n.outside.Once(ctx, name, value)
	}
	if err = n.engine.Bind(ctx, sdk.OnceKey{Tenant: n.tenant, API: apiNote, Key: name}, owner.Key); errors.Is(err, sdk.ErrKeyReused) {
		there, err = n.outside.Read(ctx, name)
		return there, false, err
	}
	return value, err == nil, err
}

// Read reads a register.
func (n *journalNotes) Read(ctx context.Context, name string) ([]byte, error) {
	owner, err := n.owner(ctx, name)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(owner.Journal, func(e sdk.JournalEntry) bool { return e.Name == n.entryName(name) }); i >= 0 {
		return parseNote(owner.Journal[i].Variables)
	}
	if len(owner.Journal) == 0 {
		if there, err := n.outside.Read(ctx, name); there != nil || err != nil || owner.Key == 0 {
			return there, err
		}
	}
	return n.recovered(name, owner)
}

// recovered rebuilds the intent of a hold that the payment knows to be done, if its note is gone. The guard then queries the account
// system instead of assuming that nothing is held.
func (n *journalNotes) recovered(name string, view sdk.InstanceView) ([]byte, error) {
	if !strings.HasPrefix(name, intentPrefix) { // most misses are fences, which need not fold the journal
		return nil, nil
	}
	p := observer.Of(view)
	hold := ams.Reference(contract.Key(p.Terms.TransactionID, contract.OpHold))
	account, sum := p.Reported.PayerLookup.Account, p.Terms.Amount
	if intent := p.Intent(contract.OpHold); intent != nil {
		account, sum = intent.Account, intent.Amount
	}
	amount, err := money.Parse(sum.Value, sum.Currency)
	if err != nil || name != intentPrefix+string(hold) || p.Terms.Tenant != n.tenant || p.Steps().Hold.Outcome != contract.Done || account == "" {
		return nil, nil
	}
	return json.Marshal(guard.Move{Operation: ams.OperationHold, Reference: hold, Account: ams.Account(account), Amount: amount, At: view.CreatedAt.UTC()})
}

func (n *journalNotes) entryName(name string) string { return "note " + n.tenant + " " + name }

// owner reads the payment that a name is about; the zero view if there is none. A flow that starts with the quote is found by its
// transfer only after the credit, so its notes stay outside the journal.
func (n *journalNotes) owner(ctx context.Context, name string) (sdk.InstanceView, error) {
	side, ok := sideOf(name)
	if !ok {
		return sdk.InstanceView{}, nil
	}
	if known := n.cached(name); known.instance != 0 {
		if view, err := n.engine.LookupInstance(ctx, known.instance); !errors.Is(err, sdk.ErrNotFound) {
			if !known.journaled {
				view.Journal = nil
			}
			return view, err
		}
	}
	for _, key := range n.candidates(side, observer.TenantHint(ctx)) {
		view, err := n.engine.Lookup(ctx, key)
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return view, err
		}
		if len(view.Journal) > 0 && observer.Of(sdk.InstanceView{Journal: view.Journal[:1]}).Terms.FromQuote {
			view.Journal = nil
		}
		n.remember(side, home{view.Key, len(view.Journal) > 0})
		return view, nil
	}
	return sdk.InstanceView{}, nil
}

// sideOf returns the side of the payment that a name is about, if any.
func sideOf(name string) (side owned, ok bool) {
	m := reference.FindStringSubmatch(name)
	if m == nil {
		return side, false
	}
	return owned{m[1], m[2] == string(contract.OpCredit) || m[2] == string(contract.OpReverse)}, true
}

// candidates are the keys that a payment may have. At most one of them ever exists, so that a register has one home: a transfer over a
// scheme is no candidate for its payee's side. likely, the tenant of the current job, only saves lookups.
func (n *journalNotes) candidates(side owned, likely string) (keys []sdk.OnceKey) {
	if side.payee {
		keys = append(keys, sdk.OnceKey{Tenant: n.tenant, API: contract.APISchemeTransfers, Key: side.transactionID})
	}
	tenants := slices.Clone(n.tenants)
	if i := slices.IndexFunc(tenants, func(t Tenant) bool { return t.ID == likely }); i > 0 {
		tenants[0], tenants[i] = tenants[i], tenants[0]
	}
	for _, tenant := range tenants {
		for _, api := range n.apis {
			if !side.payee || !tenant.OverScheme || api != entry.APITransfer {
				keys = append(keys, sdk.OnceKey{Tenant: tenant.ID, API: api, Key: side.transactionID})
			}
		}
	}
	return keys
}

// cached returns the zero home if the name's is not known.
func (n *journalNotes) cached(name string) home {
	side, _ := sideOf(name)
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.owners[side]
}

func (n *journalNotes) remember(side owned, at home) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.owners) >= maxCachedOwners {
		clear(n.owners)
	}
	n.owners[side] = at
}
