package payroll

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
)

const (
	// The search for a payer's last payroll ends after maxSearched of the tenant's batches, or after lastTimeout.
	maxSearched = 2000
	lastTimeout = 10 * time.Second
	// maxMissing bounds the list of the payees who are no longer paid.
	maxMissing = 100
)

// Last is a payer's last payroll: the latest file that has the payer among its first 100 rows, and has paid something or is under way.
type Last struct {
	Batch     string `json:"batchId"`
	File      string `json:"file"`
	CreatedAt int64  `json:"createdAt"`
	// Rows and Total are those of the payer.
	Rows  int          `json:"rows"`
	Total money.Amount `json:"total"`
	// NewPayees, OtherAmounts and MissingPayees count the payees that differ. Missing lists the first of the last kind.
	NewPayees     int            `json:"newPayees"`
	OtherAmounts  int            `json:"otherAmounts"`
	MissingPayees int            `json:"missingPayees"`
	Missing       []MissingPayee `json:"missing,omitempty"`
}

// MissingPayee was in the last payroll, and is not in this one.
type MissingPayee struct {
	Party  contract.Party `json:"payee"`
	Name   string         `json:"payeeName,omitempty"`
	Amount money.Amount   `json:"amount"`
}

// compareWithLast compares the rows of each payer with its last payroll.
func (r Reviewer) compareWithLast(ctx context.Context, payers []*Payer) {
	ctx, cancel := context.WithTimeout(ctx, lastTimeout)
	defer cancel()
	search := lastSearch{Reviewer: r, wanted: map[payerKey]*Payer{}, retries: map[string][]contract.BatchOrder{}}
	for _, p := range payers {
		search.wanted[payerKeyOf(p.rows[0].BatchRow)] = p
	}
	if r.Store != nil && search.run(ctx) {
		return
	}
	for _, p := range search.wanted {
		p.LastUnchecked = true
	}
}

// lastSearch reads a tenant's batches, newest first.
type lastSearch struct {
	Reviewer
	// wanted has the payers whose last payroll is not found yet.
	wanted map[payerKey]*Payer
	// retries has those of each file, newest first.
	retries map[string][]contract.BatchOrder
}

// run reports whether the search was complete.
func (s lastSearch) run(ctx context.Context) bool {
	page := ops.Page{Limit: 100}
	for range maxSearched / page.Limit {
		found, err := ops.NewBatches(s.Store).List(ctx, ops.BatchFilter{Tenant: s.Tenant}, page)
		if err != nil {
			return false
		}
		for _, b := range found.Items {
			// The rows of a batch expire, and there is then nothing to compare with.
			if err := s.visit(ctx, b); err != nil && !errors.Is(err, sdk.ErrNotFound) {
				return false
			}
			if len(s.wanted) == 0 {
				return true
			}
		}
		if page.After = found.Next; page.After == "" {
			return true
		}
	}
	return false
}

func (s lastSearch) visit(ctx context.Context, b ops.Batch) error {
	paid := slices.ContainsFunc(b.Sums, func(sum ops.BatchSum) bool { return sum.State != contract.Aborted })
	if !paid && b.State != ops.BatchRunning && len(s.retries[b.Order.ID]) == 0 {
		return nil
	}
	if retry := b.Order.Retry; retry != nil {
		s.retries[retry.Of[0]] = append(s.retries[retry.Of[0]], b.Order)
		return nil
	}
	file := b.Order.AsSubmitted()
	first, err := batch.Part(ctx, s.Engine, s.Tenant, file, 0)
	if err != nil || !slices.ContainsFunc(first, func(row contract.BatchRow) bool { return s.wanted[payerKeyOf(row)] != nil }) {
		return err
	}
	rows, err := batch.ReadRows(ctx, s.Engine, s.Tenant, file)
	if err != nil {
		return err
	}
	retried, err := s.retriedRows(ctx, file.ID)
	if err != nil {
		return err
	}
	byPayer := map[payerKey][]contract.BatchRow{}
	for _, row := range rows {
		if key := payerKeyOf(row); s.wanted[key] != nil {
			byPayer[key] = append(byPayer[key], row)
		}
	}
	for key, own := range byPayer {
		p := s.wanted[key]
		p.Last = &Last{Batch: file.ID, File: file.FileName, CreatedAt: file.TakenAt, Rows: len(own)}
		p.Last.Total.Currency = p.All.Currency
		p.Last.compare(p.rows, own, retried)
		delete(s.wanted, key)
	}
	return nil
}

// retriedRows returns the latest version of each row of a file that was retried, by its number.
func (s lastSearch) retriedRows(ctx context.Context, file string) (map[int]contract.BatchRow, error) {
	latest := map[int]contract.BatchRow{}
	for _, retry := range slices.Backward(s.retries[file]) {
		rows, err := batch.ReadRows(ctx, s.Engine, s.Tenant, retry)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			latest[row.Row] = row
		}
	}
	return latest, nil
}

// compare marks the rows that differ from those of the last payroll. A payee with several rows is compared by their sum.
func (l *Last) compare(rows []*Row, last []contract.BatchRow, retried map[int]contract.BatchRow) {
	before, now := map[batch.PartyKey]int64{}, map[batch.PartyKey]int64{}
	corrections := map[batch.PartyKey]contract.BatchRow{}
	for i, row := range last {
		if again, found := retried[row.Row]; found && batch.PayeeKey(again) != batch.PayeeKey(row) {
			corrections[batch.PayeeKey(row)], last[i] = again, again
		}
		before[batch.PayeeKey(last[i])] += batch.AmountOf(row).Minor
		l.Total.Minor += batch.AmountOf(row).Minor
	}
	keys := make([]batch.PartyKey, len(rows))
	for i, row := range rows {
		keys[i] = batch.PayeeKey(row.BatchRow)
		if correction, found := corrections[keys[i]]; found {
			row.Marks.CorrectedTo, keys[i] = payeeOf(correction), batch.PayeeKey(correction)
		}
		now[keys[i]] += batch.AmountOf(row.BatchRow).Minor
	}
	for i, row := range rows {
		was, known := before[keys[i]]
		row.Marks.NewPayee = !known
		if known && was != now[keys[i]] {
			row.Marks.LastAmount = money.Amount{Minor: was, Currency: l.Total.Currency}
		}
	}
	for key, sum := range now {
		if was, known := before[key]; !known {
			l.NewPayees++
		} else if was != sum {
			l.OtherAmounts++
		}
	}
	for _, row := range last {
		key := batch.PayeeKey(row)
		if _, seen := now[key]; seen {
			continue
		}
		now[key] = 0 // Each payee is listed once.
		if l.MissingPayees++; l.MissingPayees <= maxMissing {
			l.Missing = append(l.Missing, MissingPayee{row.Payee, row.PayeeName, money.Amount{Minor: before[key], Currency: l.Total.Currency}})
		}
	}
}
