package ops

import (
	"context"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Waiting is what is not finished: payments by tenant and state, open incidents by partition.
type Waiting struct {
	Payments  []WaitingPayments
	Incidents map[string]int64
}

// WaitingPayments are the payments of a tenant in one state that is not final. One that a scheme brought is its payee's tenant's.
type WaitingPayments struct {
	Tenant, State string
	Count         int64
	Oldest        int64 // when the oldest began, ms since the epoch
}

// ReadWaiting counts what is not finished. It reads what waits, not what has ended.
func (s *Store) ReadWaiting(ctx context.Context) (w Waiting, err error) {
	w.Incidents = map[string]int64{}
	err = s.each(ctx, `SELECT CASE tenant WHEN '' THEN payee_tenant ELSE tenant END, state, count(*),
		min(CASE WHEN execute_at > started_at THEN execute_at ELSE started_at END) FROM payments
		WHERE kind = 'TRANSFER' AND state IN ('`+string(contract.Received)+`', '`+string(contract.Reserved)+`', '`+string(contract.InDoubt)+`') GROUP BY 1, state`, nil,
		func(r row) error {
			var p WaitingPayments
			defer func() { w.Payments = append(w.Payments, p) }()
			return r.Scan(&p.Tenant, &p.State, &p.Count, &p.Oldest)
		})
	if err != nil {
		return w, err
	}
	// The upper 13 bits of a key are its partition.
	err = s.each(ctx, `SELECT key >> 51, count(*) FROM incidents WHERE resolved_at = 0 GROUP BY key >> 51`, nil, func(r row) error {
		var partition, count int64
		err := r.Scan(&partition, &count)
		w.Incidents[strconv.FormatInt(partition, 10)] = count
		return err
	})
	return w, err
}

// noteSchedule keeps a payment from counting as stuck before it is due.
func noteSchedule(t *transaction, key int64, p *payment.Payment) {
	if p.Terms.ExecuteAt != 0 {
		t.exec("UPDATE payments SET execute_at = ? WHERE instance_key = ?", p.Terms.ExecuteAt, key)
	}
}
