// Package tenant says who pays and is paid through this hub: each tenant is an institution (a DFSP) with its flow, its
// scheme and its account system.
package tenant

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/partyid"
	"github.com/payhub/payhub/internal/phee/dialect"
	"github.com/payhub/payhub/internal/phee/observer"
)

// The schemes.
const (
	SchemeLocal    = "local"    // tenants pay each other inside this hub
	SchemeMojaloop = "mojaloop" // a Mojaloop switch stands between institutions
)

// The purposes that flows are started for.
const (
	PurposeTransfer           = "payment-transfer"        // POST /channel/transfer
	PurposeTransactionRequest = "transaction-request"     // POST /channel/transactionRequest
	PurposeCollection         = "collection"              // POST /channel/collection
	PurposeGSMATransfer       = "gsma-transfer"           // POST /channel/gsma/transfer
	PurposeGSMADeposit        = "gsma-deposit"            // POST /channel/gsma/deposit
	PurposeGSMATransaction    = "gsma-transaction"        // POST /channel/gsma/transaction
	PurposePartyRegistration  = "party-registration"      // POST /channel/partyRegistration
	PurposeBulkRegistration   = "party-bulk-registration" // POST /channel/partyRegistration/bulk
	PurposePartyRemoval       = "party-removal"           // POST /channel/partyRegistration/removal
	PurposePartyHolder        = "party-holder"            // POST /channel/partyRegistration/holder
	PurposeAccountValidation  = "account-validation"      // POST /accounts/validate/…
	PurposeRefund             = "refund"                  // a transfer back, linked to the first one
	PurposePayout             = "payout"                  // POST /channel/transfer to a party on a rail
	PurposeRailCollection     = "rail-collection"         // POST /channel/collection through a rail
	PurposeIncoming           = "incoming-payment"        // money that has arrived on a rail
	PurposeIncomingTransfer   = "incoming-transfer"       // POST /transfers of a Mojaloop scheme, for a flow with legs
)

// Purposes lists every purpose.
func Purposes() []string {
	return []string{
		PurposeTransfer, PurposeTransactionRequest, PurposeCollection, PurposeGSMATransfer, PurposeGSMADeposit,
		PurposeGSMATransaction, PurposePartyRegistration, PurposeBulkRegistration, PurposePartyRemoval, PurposePartyHolder,
		PurposeAccountValidation, PurposeRefund, PurposePayout, PurposeRailCollection, PurposeIncoming, PurposeIncomingTransfer,
	}
}

// Tenant is one institution. Its ID is what callers send as Platform-TenantId and what other institutions name it by
// (fspId).
type Tenant struct {
	ID            string
	Flow          string // process id of the flow that pays; see package flows
	Scheme        string // SchemeLocal or SchemeMojaloop
	AccountSystem string // kind of its account system, e.g. ledger

	// Bound are the purposes whose flow its settings name. The others have the default.
	Bound []string
	// Fees are the rules for the fees that its hooks and flows add.
	Fees Fees
	// Checks guard against mistakes in its flows and hooks.
	Checks Checks
	// Systems are its account systems beside the default one.
	Systems []System
	// CollectionKeys maps the keys of an account in POST /channel/collection to the name of its system. Nil means Payment Hub EE's two.
	CollectionKeys map[string]string
	// Jobs declares its own job types in flows without legs.
	Jobs []observer.Declaration
	// PaymentHubEE is nil unless it keeps Payment Hub EE's connectors or callers.
	PaymentHubEE *dialect.Settings
	// Rails are the ids of its rails.
	Rails []string
	// Routes pick the rails of a payment whose caller names no institution.
	Routes []Route
	// Limited is true if it limits its payers, which only a flow with legs does.
	Limited bool

	// Flows names the process of each further purpose; {dfspid} in it stands for the tenant's id. PurposeTransfer is Flow.
	Flows map[string]string

	// Pins has the version number or version tag of each flow that does not start in its latest version, by process id.
	Pins map[string]string

	// Hooks are the processes and decisions that its payments run.
	Hooks contract.Hooks

	// DefaultPayee is the tenant whose customer is paid when the caller does not name the institution. See [Directory.Payee].
	DefaultPayee string

	// ConflictStatus is the HTTP status when a key is used again for another request: 409, or 400 as in Payment Hub
	// EE.
	ConflictStatus int

	// LatePolicy says what happens by itself when a payment's success comes after its end; empty leaves it to a person.
	LatePolicy contract.LatePolicy

	// Country is the code of ISO 3166-1 by which national phone numbers in its orders are read. It may be empty.
	Country string

	// CollectionRepeats is how often a flow may try a failed collection again.
	CollectionRepeats int

	// Times are limits that its payments begin with.
	Times contract.Times

	// SignatureMode says how its callers sign requests: empty (they do not), phee-v1 or jws; SignatureKey is the file of their
	// certificate or public key. SignKey is the file of the private key that callbacks to them are signed with.
	SignatureMode, SignatureKey, SignKey string

	// CallbackHosts are the only hosts its callers may be called back at, *.example.com for all below; empty is every public
	// address. CallbackPrivate allows private and loopback addresses and plain HTTP too.
	CallbackHosts   []string
	CallbackPrivate bool
	CallbackMethod  string // POST or PUT; empty is POST
}

// FlowFor is the process id of the flow for a purpose; ok is false when the tenant has none for it.
func (t Tenant) FlowFor(purpose string) (id string, ok bool) {
	if purpose == PurposeTransfer {
		return t.Flow, true
	}
	id, ok = t.Flows[purpose]
	if !ok {
		id, ok = railFlows[purpose]
	}
	return Expand(id, t.ID), ok
}

// Binds reports whether the tenant's settings name the flow of a purpose.
func (t Tenant) Binds(purpose string) bool { return slices.Contains(t.Bound, purpose) }

// Expand puts a tenant's id in the place of {dfspid} in the name of a flow.
func Expand(flow, tenantID string) string { return strings.ReplaceAll(flow, "{dfspid}", tenantID) }

// Directory holds the tenants of a hub. Only their flows and hooks change, by Rebind. It is safe for concurrent use.
type Directory struct {
	tenants atomic.Pointer[map[string]Tenant]
	ids     []string
}

// ids are as Zeebe's tenant ids, so that they can become the engine's one day.
var idForm = regexp.MustCompile(`^[A-Za-z0-9_.-]{1,31}$`)

// New checks the tenants and makes their directory. The order is kept.
func New(tenants ...Tenant) (*Directory, error) {
	d, byID := &Directory{}, map[string]Tenant{}
	d.tenants.Store(&byID)
	for _, t := range tenants {
		if t.ConflictStatus == 0 {
			t.ConflictStatus = http.StatusConflict
		}
		if err := t.check(); err != nil {
			return nil, err
		}
		if _, twice := byID[t.ID]; twice {
			return nil, fmt.Errorf("tenant %q occurs twice (remove one)", t.ID)
		}
		byID[t.ID] = t
		d.ids = append(d.ids, t.ID)
	}
	for _, id := range d.ids {
		if err := byID[id].checkRails(byID); err != nil {
			return nil, err
		}
		payee := byID[id].DefaultPayee
		if _, ok := byID[payee]; payee != "" && !ok {
			return nil, fmt.Errorf("tenant %q: its default payee %q is not a tenant (use one of %v)", id, payee, d.ids)
		}
	}
	return d, nil
}

func (t Tenant) check() error {
	switch {
	case !idForm.MatchString(t.ID):
		return fmt.Errorf("tenant %q: an id has 1 to 31 letters, digits, '_', '.' or '-'", t.ID)
	case t.Flow == "":
		return fmt.Errorf("tenant %q has no flow (name the process id of one)", t.ID)
	case t.Scheme != SchemeLocal && t.Scheme != SchemeMojaloop:
		return fmt.Errorf("tenant %q: scheme %q is not available (use %q or %q)", t.ID, t.Scheme, SchemeLocal, SchemeMojaloop)
	case t.unknownPurpose() != "":
		return fmt.Errorf("tenant %q has a flow for %q, which is not a known purpose (use %s)", t.ID, t.unknownPurpose(), strings.Join(Purposes(), ", "))
	case t.AccountSystem == "":
		return fmt.Errorf("tenant %q has no account system", t.ID)
	case t.ConflictStatus != http.StatusConflict && t.ConflictStatus != http.StatusBadRequest:
		return fmt.Errorf("tenant %q: conflict status %d is neither 409 nor 400", t.ID, t.ConflictStatus)
	}
	if err := cmp.Or(t.Times.Check(), t.checkHooks(), t.Fees.check(), t.Checks.check()); err != nil {
		return fmt.Errorf("tenant %q: %w", t.ID, err)
	}
	return nil
}

// unknownPurpose is the first purpose in Flows that there is not, or empty.
func (t Tenant) unknownPurpose() string {
	for _, purpose := range slices.Sorted(maps.Keys(t.Flows)) {
		if !slices.Contains(Purposes(), purpose) {
			return purpose
		}
	}
	return ""
}

// Local makes the directory of tenants that pay each other inside one hub by one flow, each with an account system of
// the same kind.
func Local(flow, accountSystem string, ids ...string) (*Directory, error) {
	var tenants []Tenant
	for _, id := range ids {
		tenants = append(tenants, Tenant{ID: id, Flow: flow, Scheme: SchemeLocal, AccountSystem: accountSystem})
	}
	return New(tenants...)
}

// Rebind replaces the flows and hooks of all tenants with those in next, atomically, and returns the ids of the tenants that changed.
// next must have the same tenants and schemes.
func (d *Directory) Rebind(next *Directory) (changed []string, err error) {
	byID := maps.Clone(*d.tenants.Load())
	if !maps.EqualFunc(byID, *next.tenants.Load(), func(a, b Tenant) bool { return a.Scheme == b.Scheme }) {
		return nil, errors.New("adding or removing a tenant, or changing its scheme, needs a restart")
	}
	for _, source := range next.All() {
		t := byID[source.ID]
		t.Flow, t.Flows, t.Bound = source.Flow, source.Flows, source.Bound
		t.Hooks, t.Fees, t.Checks, t.Pins = source.Hooks, source.Fees, source.Checks, source.Pins
		if !reflect.DeepEqual(t, byID[t.ID]) {
			byID[t.ID], changed = t, append(changed, t.ID)
		}
	}
	d.tenants.Store(&byID)
	return changed, nil
}

// Get is the tenant with an id.
func (d *Directory) Get(id string) (Tenant, bool) {
	t, ok := (*d.tenants.Load())[id]
	return t, ok
}

// IDs lists the ids of the tenants in the order they were given.
func (d *Directory) IDs() []string { return slices.Clone(d.ids) }

// All lists the tenants in the order they were given.
func (d *Directory) All() []Tenant {
	out, byID := make([]Tenant, 0, len(d.ids)), *d.tenants.Load()
	for _, id := range d.ids {
		out = append(out, byID[id])
	}
	return out
}

// Payee finds whose customer a party is: that of the institution which the caller has named, or else of the caller's default payee.
// A default that is another tenant applies only to global identifiers, because any other one may be a stranger's there.
func (d *Directory) Payee(caller Tenant, party contract.Party, fsp string) (Tenant, error) {
	if fsp == "" && (caller.DefaultPayee == caller.ID || partyid.IsGlobal(party)) {
		fsp = caller.DefaultPayee
	}
	switch {
	case caller.Scheme == SchemeMojaloop && (fsp != "" || party.Type != partyid.Account):
		return Tenant{ID: fsp, Scheme: SchemeMojaloop}, nil // The scheme knows its participants, and finds the party's if none is named.
	case fsp == "" && !partyid.IsGlobal(party):
		return Tenant{}, ErrLocalIdentifier
	case fsp == "":
		return Tenant{}, fmt.Errorf("tenant %q has no default payee institution: name one, or set the tenant's defaultPayee", caller.ID)
	}
	t, ok := d.Get(fsp)
	if !ok {
		return Tenant{}, fmt.Errorf("institution %q is not known here", fsp)
	}
	return t, nil
}

// ErrLocalIdentifier means that a party cannot be found without the name of its institution.
var ErrLocalIdentifier = errors.New("an identifier of this type may belong to another customer at each institution")
