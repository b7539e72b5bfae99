package ops

import (
	"context"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Backlog is the number of payments that wait for a place, with the oldest of them.
type Backlog struct {
	Count            int
	OldestID         string
	OldestAcceptedAt time.Time
}

// Backlogs returns the backlog of each place that has one. It decodes at most limit open payments, oldest first, and partial is true
// if there are more.
func (s *Store) Backlogs(ctx context.Context, limit int, now time.Time) (backlogs map[payment.Place]Backlog, partial bool, err error) {
	// The "+ 0" keeps the planner from walking all payments in the order of their start.
	const query = `SELECT facts FROM payments WHERE kind = ? AND state IN (?, ?, ?) AND facts LIKE ?
		ORDER BY started_at + 0, instance_key LIMIT ?`
	args := []any{
		kindTransfer, string(contract.Received), string(contract.Reserved), string(contract.InDoubt), legFactsPrefix + "%", limit + 1,
	}
	backlogs = map[payment.Place]Backlog{}
	read := 0
	err = s.each(ctx, query, args, func(r row) error {
		var facts []byte
		if err := r.Scan(&facts); err != nil {
			return err
		}
		read++
		p := readFacts(facts).Payment
		if read > limit || p == nil {
			partial = true
			return nil
		}
		for at := range awaitedPlaces(p, now) {
			b := backlogs[at]
			if b.Count == 0 {
				b.OldestID, b.OldestAcceptedAt = p.Terms.TransactionID, time.UnixMilli(p.History.AcceptedAt).UTC()
			}
			b.Count++
			backlogs[at] = b
		}
		return nil
	})
	return backlogs, partial, err
}

// awaitedPlaces returns the places at which a payment has an operation or a lookup without a result, or its next attempt.
func awaitedPlaces(p *payment.Payment, now time.Time) map[payment.Place]bool {
	awaited := map[payment.Place]bool{}
	for _, o := range p.Operations {
		if o.Unresolved() {
			awaited[p.PlaceOf(o)] = true
		}
	}
	if next := payment.NextAttempt(p); next != nil {
		awaited[p.PlaceOf(next)] = true
	}
	lookingUp := p.Draft.Since != 0 && now.UnixMilli() >= p.Terms.ExecuteAt // a scheduled payment waits for its date, and not for a place
	for _, l := range p.Legs {
		if lookingUp && !l.Checked {
			awaited[l.Place] = true
		}
	}
	return awaited
}
