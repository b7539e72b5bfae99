package reconcile

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Payments is what a run reads of the operations store.
type Payments interface {
	Started(ctx context.Context, tenant string, when ops.Period, visit func(*ops.PaymentRecord) error) error
	Unfinished(ctx context.Context, tenant string, at int64, visit func(*ops.PaymentRecord) error) error
	Named(ctx context.Context, names []string, visit func(*ops.PaymentRecord) error) error
	// AllNamed is Named for one name that any number of payments with legs may have.
	AllNamed(ctx context.Context, name string) ([]*model.Payment, error)
	Lineage(ctx context.Context, p *model.Payment) (*lineage.Lineage, error)
	History(ctx context.Context, instance int64) ([]ops.Event, error)
}

// payment is the hub's view of a payment. The two sides of a scheme transfer between tenants of one hub are two payments with one key.
type payment struct {
	// Key is the id that the references at account systems begin with.
	Key, ID  string
	Instance int64
	// Owner is the tenant whose flow runs the payment.
	Owner string
	State contract.State
	// Amount has no currency if the flow does not record one.
	Amount amount
	// Target is what a rail has converted the payment's leg into. Its statement may have either amount.
	Target amount `json:",omitzero"`
	// Transferred is the scheme's amount after a currency exchange, or with a fee or commission.
	Transferred      amount `json:",omitzero"`
	Debit, Credit    leg
	External         bool // a scheme or provider carried it
	Started, Changed int64
	// Completed is when it last became final or left a final state; 0 if it has done neither.
	Completed int64
	Today     bool
	// Transit and Moves are those of the tenant that is reconciled.
	Transit transit `json:",omitzero"`
	movement
	// Legs are those that the hub executes at account systems.
	Legs []accountLeg `json:",omitempty"`
	// Adjustable reports that a return or a correction can draw on it, and so settle a difference to a row.
	Adjustable bool `json:",omitempty"`
	flowResults
}

// movement is what a payment adds to the figures of a day.
type movement struct {
	Moves []move `json:",omitempty"`
	// Grant is the named grant under which a flow has started the payment.
	Grant string `json:",omitempty"`
}

// amount is a money.Amount that can be stored without a known currency.
type amount struct {
	Minor    int64
	Currency money.Currency
}

func (a amount) money() money.Amount { return money.Amount(a) }

// leg is one side of a payment at an account system of this hub.
type leg struct {
	// Tenant is empty if the account is elsewhere.
	Tenant  string `json:",omitempty"`
	Account string `json:",omitempty"`
	// Required reports that a committed payment must have a posting on this side.
	Required bool `json:",omitempty"`
}

// paymentOf derives the postings and statement rows that a payment should have.
func (r *rules) paymentOf(t *ops.PaymentRecord) payment {
	p := payment{
		Key: t.TransactionID, ID: t.TransactionID, Instance: t.InstanceKey, Owner: cmp.Or(t.Tenant, t.PayeeTenant), State: contract.State(t.State),
		Amount: parseAmount(t.Amount, t.Currency), Started: t.StartedAt, Changed: max(t.ChangedAt, t.EndedAt),
		Today: r.day.has(time.UnixMilli(t.StartedAt)), Adjustable: t.Payment.CheckAdjustable() == nil,
	}
	switch {
	case p.State.Final():
		p.Completed = cmp.Or(t.CompletedAt(), p.Changed)
	case t.Late != nil:
		p.Completed = t.Late.ChangedAt
	}
	r.describe(&p, t)
	return p
}

// describeLegs derives the postings and rows of a payment from its legs.
func (r *rules) describeLegs(p *payment, t *ops.PaymentRecord) {
	p.addLegs(t.Payment)
	p.Grant = t.Details.Grant
	legs := signedLegs(t.Payment)
	if rails := p.addMoves(r.tenant, legs, t.Details.Original != ""); rails != 1 {
		p.setTransitBySides(r.tenant, legs)
	}
	p.Transit.Left = r.otherRails(t.Payment, p.Transit.Place)
	p.Transit.addPayout(t.Payment)
	r.addWindow(p, t)
	if terms := t.Payment.Terms; terms.Evidence.Row && terms.PaidAt > 0 {
		p.Transit.RowDay = time.UnixMilli(terms.PaidAt).UTC().Format(time.DateOnly)
	}
	r.adjustments.apply(p)
}

// concerns reports whether the payer, the payee or another leg is at the tenant.
func (p *payment) concerns(tenant string) bool {
	return p.Debit.Tenant == tenant || p.Credit.Tenant == tenant ||
		slices.ContainsFunc(p.Legs, func(l accountLeg) bool { return l.Tenant == tenant })
}

// namesOf returns the names by which a statement may name a payment. A reference that begins with its key is found by that key.
func namesOf(t *ops.PaymentRecord, key string) []string {
	derived := func(name string) bool { return name == key || strings.HasPrefix(name, key+":") }
	return append(slices.DeleteFunc(ownReferences(t), derived), key)
}

// ownReferences leaves out a receipt that another payment had credited first, so that the row goes to that one.
func ownReferences(t *ops.PaymentRecord) []string {
	names := append(t.References(), noticedReceipts(t.Payment)...)
	if t.Payment.Terms.Received != "" || model.HolderOf(t.Payment) == "" {
		return names
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return slices.ContainsFunc(t.Payment.Claims, func(c model.Claim) bool { return c.Receipt == name && c.State != model.ClaimWon })
	})
}

// noticedReceipts returns those that only a callback has, because the query that ended the operation gave none.
func noticedReceipts(p *model.Payment) (receipts []string) {
	for _, o := range p.Operations {
		lacksReceipt := o.RequestID != "" && o.ProviderReference == o.RequestID
		if lacksReceipt && o.Notice != nil && o.Notice.Finding == model.FoundDone && o.Notice.ProviderReference != "" {
			receipts = append(receipts, o.Notice.ProviderReference)
		}
	}
	return receipts
}

// parseAmount returns the zero amount for text that is not one.
func parseAmount(decimal, currency string) amount {
	if strings.Contains(decimal, ".") {
		decimal = strings.TrimSuffix(strings.TrimRight(decimal, "0"), ".")
	}
	a, _ := money.Parse(decimal, currency)
	return amount(a)
}

// splitReference splits a reference such as 1b4e…:late-hold:2 into the payment's key and the rest.
func splitReference(reference string) (key, rest string) {
	key, rest, _ = strings.Cut(reference, ":")
	return key, rest
}

// period is a span of time that includes from and excludes to.
type period struct{ from, to time.Time }

func (p period) has(t time.Time) bool { return !t.Before(p.from) && t.Before(p.to) }

// dateOf returns the day of a time, in the period's time zone.
func (p period) dateOf(ms int64) string {
	return time.UnixMilli(ms).In(p.from.Location()).Format(time.DateOnly)
}

// include extends the period up to a time.
func (p *period) include(t time.Time) {
	if t.Before(p.from) {
		p.from = t
	}
	if t.After(p.to) {
		p.to = t
	}
}

// dayOf returns a date's period in a time zone, which has 23 or 25 hours when the clocks change.
func dayOf(date string, zone *time.Location) (period, error) {
	day, err := time.Parse(time.DateOnly, date)
	return period{startOf(day, zone), startOf(day.AddDate(0, 0, 1), zone)}, err
}

func startOf(day time.Time, zone *time.Location) time.Time {
	start := time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, zone)
	if start.Day() != day.Day() { // the clocks skip midnight
		_, start = start.ZoneBounds()
	}
	return start
}
