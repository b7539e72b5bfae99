package returns

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

const (
	// debtorsTTL leaves the store a second to lag, so that a node knows a new debt within two.
	debtorsTTL = time.Second
	// debtorsBackoff keeps a store that hangs from delaying every payment.
	debtorsBackoff = 10 * time.Second
)

// Debtors is a node's copy of the debts in collection, so that a payer without one costs no read. It is safe for concurrent use.
type Debtors struct {
	// Read lists the debts, oldest first.
	Read func(ctx context.Context) ([]ops.Debt, error)
	Now  func() time.Time
	Log  *slog.Logger

	reading singleflight.Group
	known   atomic.Pointer[debtorsCopy]
}

type debtorsCopy struct {
	byAccount map[debtor][]ops.Debt
	expires   time.Time
}

type debtor struct{ tenant, account string }

// of returns the debts of a debit's account. The first payment after the TTL refreshes the copy, so an idle node reads nothing.
func (d *Debtors) of(ctx context.Context, debit *payment.Leg) []ops.Debt {
	if known := d.known.Load(); known == nil || !d.Now().Before(known.expires) {
		<-d.reading.DoChan("", func() (any, error) {
			d.refresh(context.WithoutCancel(ctx))
			return nil, nil
		})
	}
	return d.known.Load().byAccount[debtor{debit.Tenant, debit.Account}]
}

func (d *Debtors) refresh(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, archive.OptionalTimeout)
	defer cancel()
	next := &debtorsCopy{byAccount: map[debtor][]ops.Debt{}, expires: d.Now().Add(debtorsTTL)}
	debts, err := d.Read(ctx)
	for _, debt := range debts {
		account := debtor{debt.Tenant, debt.Account}
		next.byAccount[account] = append(next.byAccount[account], debt)
	}
	if err != nil {
		d.Log.Warn("the debtors cannot be read, so only the debts that were known before come ahead of payments", "error", err)
		next.byAccount, next.expires = cmp.Or(d.known.Load(), next).byAccount, d.Now().Add(debtorsBackoff)
	}
	d.known.Store(next)
}
