// Package refund loads the lineage of a payment from the engine, and reserves the draws that package lineage plans.
//
// Each draw is reserved in a journal by compare-and-append, before its transfer starts. That is the journal of the payment, or a
// reopened one if the payment has left the engine. A reservation counts until an entry frees it, so a refund that fits costs no lookup
// of the earlier ones:
//
//	book, err := service.Find(ctx, tenant, paymentID)
//	reserved, rejection, err := book.Reserve(ctx, wanted)
//	terms := payment.RefundTerms(book.Original, reserved)
package refund

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// The namespaces of the idempotency keys that this package reads.
const (
	apiTransfer = "transfer"
	apiRequest  = "refund"
)

// ErrNoLegs means that the tenant was paid by no payment with legs of that id. A payment of a flow without legs may have it.
var ErrNoLegs = errors.New("the tenant was paid by no such payment with legs")

// Engine is what refunds need of the engine; *sdk.Client is one.
type Engine interface {
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	Bind(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) error
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
}

// Service finds payments and their refunds. It has no state of its own.
type Service struct {
	engine  Engine
	tenants *tenant.Directory
	archive *archive.Archive
	now     func() time.Time
}

// New makes a service. old is nil if the hub has no operations store.
func New(engine Engine, tenants *tenant.Directory, old *archive.Archive, now func() time.Time) *Service {
	return &Service{engine: engine, tenants: tenants, archive: old, now: now}
}

// TransferID is the id of the transfer that follows from a refund or a request to pay.
func TransferID(payerTenant, origin string) string {
	return uuid.NewSHA1(uuid.Nil, []byte(payerTenant+"\x00request\x00"+origin)).String()
}

// Find returns the refunds of the payment with legs by which a tenant was paid, or ErrNoLegs. It also finds the tenant's own payouts,
// so that their refund can be rejected for the right reason.
func (s *Service) Find(ctx context.Context, tenantID, id string) (*Book, error) {
	var payers []string
	for _, t := range s.tenants.All() {
		payers = append(payers, t.ID)
	}
	return s.find(ctx, tenantID, id, payers)
}

// find searches the transfers of some payers, the payments that came over a rail, and then the operations store.
func (s *Service) find(ctx context.Context, tenantID, id string, payers []string) (*Book, error) {
	withoutLegs := false
	query := journal.Search{Tenant: tenantID, ID: id, Scope: journal.ScopeReceived, Payers: payers}
	book, err := journal.Find(query, func(key sdk.OnceKey) (*Book, error) {
		view, err := s.engine.Lookup(ctx, key)
		if err != nil {
			return nil, err
		}
		book, hasLegs := s.OfInstance(view)
		if hasLegs && pays(book.Original, tenantID) {
			return book, nil
		}
		withoutLegs = withoutLegs || !hasLegs
		return nil, sdk.ErrNotFound
	})
	switch {
	case !errors.Is(err, sdk.ErrNotFound):
		return book, err
	case withoutLegs:
		return nil, ErrNoLegs
	}
	return s.findRecorded(ctx, tenantID, id)
}

func pays(p *payment.Payment, tenantID string) bool {
	payee := p.Leg(payment.PayeeLeg)
	return payee != nil && payee.Tenant == tenantID
}

// FindReceived is [Service.Find] for money that has come over a rail. It needs no directory of tenants.
func (s *Service) FindReceived(ctx context.Context, tenantID, id string) (*Book, error) {
	return s.find(ctx, tenantID, id, []string{tenantID})
}

// FindOriginal is [Service.Find] for the payment that a refund or an assignment draws on. It needs no directory of tenants.
func (s *Service) FindOriginal(ctx context.Context, drawing payment.Terms) (*Book, error) {
	payers := []string{drawing.Tenant, cmp.Or(drawing.PayeeTenant, drawing.Tenant)}
	return s.find(ctx, drawing.Tenant, drawing.RefundOf, slices.Compact(payers))
}

// OfInstance returns the book of an instance's payment. Only one with legs has a book, so nothing is drawn on any other.
func (s *Service) OfInstance(view sdk.InstanceView) (_ *Book, found bool) {
	p := entry.WithLegs(view)
	if p == nil {
		return nil, false
	}
	return s.Of(p, view), true
}

// Of returns the refunds of a payment with legs that was read from the engine.
func (s *Service) Of(p *payment.Payment, view sdk.InstanceView) *Book {
	b := &Book{Original: p, service: s, key: entry.KeyOf(p.Terms), variables: view.Variables}
	b.read(view)
	return b
}

// CustomData returns the variable customData of the payment's flow; nil if there is none.
func CustomData(b *Book) json.RawMessage {
	var variables map[string]json.RawMessage
	_ = json.Unmarshal(b.variables, &variables) // a payment that has left the engine has none
	return variables["customData"]
}
