package ops

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// viewers are the tenants that see a payment. Volumes are stored by the pair, so that a user of both tenants counts a payment once.
type viewers struct{ tenant, payee string }

// viewersOf is the condition of payments in tenantViews.
func viewersOf(f *facts, p *storedPayment) viewers {
	public := slices.Contains([]contract.Code{"", contract.CodePayeeRejected, contract.CodeHookFailed}, contract.Code(p.code))
	if f.Tenant != "" && !public && f.accessColumns(p.facts).failureSource == failedByHook {
		return viewers{tenant: f.Tenant}
	}
	return viewers{f.Tenant, f.PayeeTenant}
}

// tenantVolume adds a payment's row to its tenants' rates and volumes, or with the sign -1 takes it out. f are the row's facts.
func (c counts) tenantVolume(f *facts, p *storedPayment, sign int64) {
	if p.kind != kindTransfer {
		return
	}
	seenBy := viewersOf(f, p)
	c.tenantRate(seenBy, p, sign)
	if p.endedAt == 0 {
		return
	}
	c.money(f, p, sign)
	if seenBy == (viewers{}) {
		return
	}
	own := counts{}
	own.volume(p.endedAt, f.Amount, p.state, sign)
	for k, value := range own {
		k.viewers = seenBy
		c[k] += value
	}
}

func addTenantVolume(t *transaction, partition int32, k counted, value int64) {
	const columns = "minute, partition, tenant, payee_tenant, currency, state, part"
	if value == 0 {
		return
	}
	key := []any{k.minute, partition, indexable(k.tenant, 3), indexable(k.payee, 3), k.currency, k.measure, k.part}
	t.execRow("INSERT INTO tenant_volumes ("+columns+", value) VALUES (?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT ("+columns+
		") DO UPDATE SET value = tenant_volumes.value + excluded.value", len(key), append(slices.Clone(key), value)...)
	if value < 0 {
		t.exec("DELETE FROM tenant_volumes WHERE ("+columns+") = (?, ?, ?, ?, ?, ?, ?) AND value <= 0", key...)
	}
}

// uncountedVolumes adds up the payments of some minutes that ended before an upgrade made tenant_volumes. It also returns the first of
// those minutes that the table has.
func (s *Store) uncountedVolumes(ctx context.Context, from, to int64) (own counts, start int64, err error) {
	err = s.one(ctx, "SELECT minute FROM tenant_volumes_start", nil, func(r row) error { return r.Scan(&start) })
	if err != nil || start <= from {
		return nil, from, err
	}
	own = counts{}
	const query = "SELECT ended_at, amount, currency, state FROM " + changedSince + " WHERE kind = ? AND ended_at >= ? AND ended_at < ?"
	err = s.each(ctx, query, []any{from * 60_000, kindTransfer, from * 60_000, min(start, to) * 60_000}, func(r row) error {
		var endedAt int64
		var amount contract.Amount
		var state string
		err := r.Scan(&endedAt, &amount.Value, &amount.Currency, &state)
		own.volume(endedAt, amount, state, 1)
		return err
	})
	return own, start, err
}

// changedSince has every payment that has started or ended since a time. The LIMIT makes both databases read it by payments_changed.
const changedSince = `(SELECT kind, state, amount, currency, started_at, ended_at FROM payments WHERE changed_at >= ?
	LIMIT 1000000000) AS changed`
