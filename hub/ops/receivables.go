package ops

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// PlaceReceivables is the position of what the tenant is owed for debits that payments could not make.
const PlaceReceivables = "receivables"

// hasReceivable is the condition of the index payments_receivables.
const hasReceivable = "reason LIKE '%" + payment.ReceivableReason + "%'"

// Receivable is a debit of a COMMITTED payment that no account has paid in full.
type Receivable struct {
	TransactionID string `json:"transactionId"`
	InstanceKey   int64  `json:"processInstanceKey,string"`
	Leg           string `json:"leg"`
	Tenant        string `json:"tenantId"`
	// Account is the debtor's. It is empty if no account is known to owe the money.
	Account string       `json:"account,omitempty"`
	Amount  money.Amount `json:"amount"`
	// Owed is what has been neither recovered nor written off.
	Owed money.Amount `json:"owed"`
	// Since is when the payment started, in ms since the epoch.
	Since int64 `json:"since"`

	recoveries []int64 // their instances
}

// OpenReceivables lists the receivables of the payments of a period, oldest first. A page may be short before the last one.
func OpenReceivables(ctx context.Context, s *Store, started Period, p Page) (List[Receivable], error) {
	open := List[Receivable]{Items: []Receivable{}}
	for p.Ascending = true; ; p.After = open.Next {
		var c condition
		c.where(hasReceivable)
		c.within("started_at", started)
		found, err := list(ctx, s, transferList, c, p)
		if err != nil {
			return open, err
		}
		for i := range found.Items {
			owed, err := receivablesOf(ctx, s, &found.Items[i])
			if err != nil {
				return open, err
			}
			open.Items = append(open.Items, owed...)
		}
		if open.Next = found.Next; open.Next == "" || len(open.Items) > 0 {
			return open, nil
		}
	}
}

// DebtInCollection returns the oldest receivable that the hub still collects from an account, or [ErrNotFound].
func DebtInCollection(ctx context.Context, s *Store, tenant, account string) (debt Receivable, err error) {
	// The index has the few payments with a receivable. The condition on facts spares the decoding of those that are settled.
	var c condition
	c.where(hasReceivable)
	c.where(`facts NOT LIKE '%"collectionEnded":true%'`)
	isDebtor := func(l *payment.Leg) bool { return l.Tenant == tenant && l.Debtor == account }
	err = eachPage(ctx, s, transferList, c, "startedAt", func(t *Transfer) error {
		if debt.Leg != "" || t.Payment == nil || t.Payment.Remainder.CollectionEnded {
			return nil
		}
		if !slices.ContainsFunc(payment.Receivables(t.Payment), isDebtor) {
			return nil
		}
		open, err := receivablesOf(ctx, s, t)
		if i := slices.IndexFunc(open, func(r Receivable) bool { return isDebtor(t.Payment.Leg(r.Leg)) }); i >= 0 {
			debt = open[i]
		}
		return err
	})
	if err == nil && debt.Leg == "" {
		err = ErrNotFound
	}
	return debt, err
}

// ReceivableRows lists the open receivables of each payment that has some.
func (o OpenWork) ReceivableRows(ctx context.Context, p WorkPage) (open []WorkRow[[]Receivable], err error) {
	for {
		found, err := oldest(ctx, o.store, transferList, "started_at", p, hasReceivable)
		if err != nil {
			return open, err
		}
		for _, t := range found {
			owed, err := receivablesOf(ctx, o.store, &t.Row)
			if err != nil {
				return open, err
			}
			if len(owed) > 0 {
				open = append(open, WorkRow[[]Receivable]{Row: owed, At: t.At, Seq: t.Seq})
			}
			if p.At, p.Seq = t.At, t.Seq; len(open) == p.Limit {
				return open, nil
			}
		}
		if len(found) < p.Limit {
			return open, nil
		}
	}
}

func receivablesOf(ctx context.Context, s *Store, t *Transfer) (open []Receivable, err error) {
	if t.Payment == nil {
		return nil, nil
	}
	draws, err := drawsOn(ctx, s, t.TransactionID)
	if err != nil {
		return nil, err
	}
	var recovered []payment.Refund
	var instances []int64
	for _, d := range draws {
		if r, direct := d.Payment.Terms.DrawOn(t.TransactionID); direct && d.State == string(contract.Committed) {
			recovered, instances = append(recovered, r), append(instances, d.InstanceKey)
		}
	}
	for _, l := range payment.Receivables(t.Payment) {
		if owed := payment.Left(l, recovered); owed.IsPositive() && seesTenant(ctx, l.Tenant) {
			open = append(open, Receivable{
				TransactionID: t.TransactionID, InstanceKey: t.InstanceKey, Leg: l.ID, Tenant: l.Tenant, Account: l.Debtor,
				Amount: l.Amount, Owed: owed, Since: t.StartedAt, recoveries: instances,
			})
		}
	}
	return open, nil
}

// keptForReceivables returns the instances that must outlive the retention: the open receivables from before a time, and their recoveries.
func keptForReceivables(ctx context.Context, s *Store, before int64) (keys []int64, err error) {
	for page := (Page{Limit: 1000}); ; {
		open, err := OpenReceivables(ctx, s, Period{To: before}, page)
		for _, r := range open.Items {
			keys = append(append(keys, r.InstanceKey), r.recoveries...)
		}
		if page.After = open.Next; err != nil || open.Next == "" {
			return keys, err
		}
	}
}
