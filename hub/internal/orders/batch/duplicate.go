package batch

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// identity is the same for rows with the same payer, payee, amount and currency. Ids and notes change when a file is exported again.
type identity [sha256.Size]byte

// globalIdentifiers name the same party at every institution, so a wage that is sent again on another rail is still a duplicate.
var globalIdentifiers = []string{"MSISDN", "EMAIL", "IBAN", "PERSONAL_ID"}

func identify(row contract.BatchRow) identity {
	text := append(make([]byte, 0, 256), AmountOf(row).String()...)
	for _, key := range []PartyKey{PayerKey(row), PayeeKey(row)} {
		for _, field := range []string{key.kind, key.id, key.subID, key.institution, key.bankCode} {
			text = append(append(text, 0), field...) // no field can hold a zero byte
		}
	}
	return sha256.Sum256(text)
}

// tally counts the occurrences of rows.
type tally map[identity]int

// identifyRequest is the same for a row and its correction, which has another payee.
func identifyRequest(row contract.BatchRow) identity {
	return identify(contract.BatchRow{Payer: row.Payer, Payee: contract.Party{ID: row.RequestID}, Amount: row.Amount})
}

// identifyBeneficiary is the same for rows that pay one beneficiary, whichever payee the directory has given them. It reports false for
// a row that names its payee itself.
func identifyBeneficiary(row contract.BatchRow) (identity, bool) {
	beneficiary := row.ResolvedFrom.Beneficiary
	if beneficiary.ID == "" {
		return identity{}, false
	}
	return identify(contract.BatchRow{Payer: row.Payer, Payee: beneficiary, Amount: row.Amount}), true
}

// rowIndex has the identities of a file's rows. The zero value is empty.
type rowIndex struct {
	count         tally
	byRequest     map[identity]identity
	byBeneficiary map[identity]identity
	byNumber      map[int]identity
	// uncorrected leads from what the earlier attempts at a retry's row have paid to that row.
	uncorrected map[identity]identity
	copies      copies
	// requestIDs has the ids that the caller has given, and "" if a row has none.
	requestIDs map[string]bool
}

func (x *rowIndex) add(row contract.BatchRow) {
	if x.count == nil {
		x.count, x.byRequest, x.byNumber = tally{}, map[identity]identity{}, map[int]identity{}
		x.byBeneficiary, x.requestIDs = map[identity]identity{}, map[string]bool{}
	}
	id := identify(row)
	x.count[id]++
	x.byNumber[row.Row] = id
	x.copies.add(row, id, x.count[id])
	x.requestIDs[givenID(row)] = true
	if givenID(row) != "" {
		x.byRequest[identifyRequest(row)] = id
	}
	if beneficiary, isResolved := identifyBeneficiary(row); isResolved {
		x.byBeneficiary[beneficiary] = id
	}
}

// find returns the identity of the file's row that has the beneficiary of another row, or else its payee. It is the zero value if there
// is none. The beneficiary comes first, because its former payee may belong to another beneficiary of the file by now.
func (x *rowIndex) find(other contract.BatchRow) identity {
	if beneficiary, isResolved := identifyBeneficiary(other); isResolved {
		if id, found := x.byBeneficiary[beneficiary]; found {
			return id
		}
	}
	if id := identify(other); x.count[id] > 0 {
		return id
	}
	return identity{}
}

// DefaultRequestID is the id of a row to which its caller has given none. Every such file has the same ids, so they match no rows.
func DefaultRequestID(row int) string { return "#" + strconv.Itoa(row) }

// givenID returns the id that the caller has given to a row, or "".
func givenID(row contract.BatchRow) string {
	if row.RequestID == DefaultRequestID(row.Row) {
		return ""
	}
	return row.RequestID
}

// payRunGap is the least time between two pay runs. It is longer than a night, because a file that is exported again may get new ids.
const payRunGap = 18 * time.Hour

// dueOf returns the time at which a batch is to be paid, in Unix milliseconds. It is 0 if only the batch's claim is known.
func dueOf(order contract.BatchOrder) int64 { return max(order.TakenAt, order.ExecuteAt) }

// sharedRow is a row of another batch, with the identity of the file's row that it matches.
type sharedRow struct {
	number  int
	matches identity
	amount  money.Amount
	paid    bool
	// byIDAlone marks a row of another file that has another payee. Files may reuse ids, so it counts only if it seemed to have failed.
	byIDAlone bool
}

// duplicates are the rows of a file that other batches have paid or may still pay.
type duplicates struct {
	rows  tally
	count int
	first repeats // in the first such batch
	// unpaid has, for the rows whose equal is not paid yet, the batch of that equal.
	unpaid map[identity]string
}

// duplicateSearch compares a file with other batches.
type duplicateSearch struct {
	engine Engine
	tenant string
	rows   rowIndex
	// retry is set if the rows are retried.
	retry *contract.BatchRetry
	// approving is true if duplicates are about to be skipped. A batch that is only held then does not count, because it may be rejected.
	approving bool
	// anyAmount is true if rows match by their parties alone.
	anyAmount bool
	// due is the result of dueOf for the file, or 0 if other pay runs count too.
	due int64
}

// mayBeOtherRun reports whether the file and an order are separate pay runs, provided that all of the order's rows have other ids.
// A retry has the ids of its file, so they do not show whether a later file has paid its rows.
func (s duplicateSearch) mayBeOtherRun(order contract.BatchOrder) bool {
	gap := (time.Duration(s.due-dueOf(order)) * time.Millisecond).Abs()
	return s.retry == nil && !s.rows.requestIDs[""] && s.due != 0 && dueOf(order) != 0 && gap >= payRunGap
}

// compareAll returns the result of compare for each batch.
func (s duplicateSearch) compareAll(ctx context.Context, others recentBatches) ([][]sharedRow, error) {
	if s.retry != nil && len(others) > 0 {
		s.rows.uncorrected = map[identity]identity{}
		err := s.visitEarlierAttempts(ctx, s.retry, func(row contract.BatchRow) {
			if own, isRetried := s.rows.byNumber[row.Row]; isRetried {
				s.rows.uncorrected[identify(row)] = own
			}
		})
		if err != nil {
			return nil, err
		}
	}
	shared := make([][]sharedRow, len(others))
	return shared, each(ctx, batchesAtOnce, len(others), func(ctx context.Context, i int) (err error) {
		shared[i], err = s.compare(ctx, others[i])
		return err
	})
}

func (s duplicateSearch) run(ctx context.Context, others recentBatches) (duplicates, error) {
	shared, err := s.compareAll(ctx, others)
	found := duplicates{rows: tally{}, unpaid: map[identity]string{}}
	for i, rows := range shared {
		for _, row := range rows {
			if id := row.matches; found.rows[id] < s.rows.count[id] {
				found.rows[id]++
				found.count++
				if !row.paid {
					found.unpaid[id] = others[i].Batch
				}
			}
			found.first.batch = cmp.Or(found.first.batch, others[i].Batch)
			if found.first.batch == others[i].Batch {
				found.first.rows = append(found.first.rows, row.number)
			}
		}
	}
	return found, err
}

// compare returns the rows of another batch that the file has too, and that are paid or may still be.
func (s duplicateSearch) compare(ctx context.Context, other *recentBatch) ([]sharedRow, error) {
	view, err := s.engine.Lookup(ctx, batchKey(s.tenant, other.Batch))
	if errors.Is(err, sdk.ErrNotFound) {
		rows, err := s.compareUnstarted(ctx, other)
		return slices.DeleteFunc(rows, func(row sharedRow) bool { return row.byIDAlone }), err
	}
	if err != nil {
		return nil, err
	}
	var b start
	if err := json.Unmarshal(view.Variables, &b); err != nil {
		return nil, err
	}
	rows, err := s.relevantRows(ctx, view, b.Batch)
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	last, err := lastStarted(ctx, s.engine, b.BatchStart)
	if err != nil {
		return nil, err
	}
	reached, err := lastReached(ctx, s.engine, b.BatchStart)
	if err != nil {
		return nil, err
	}
	void, changed := make([]bool, len(rows)), changedRows(view)
	open := unfinished(b.Progress)
	err = each(ctx, paymentsAtOnce, len(rows), func(ctx context.Context, i int) error {
		row := rows[i].number
		if row > reached {
			void[i] = view.Ended || rows[i].byIDAlone
			return nil
		}
		ended := row <= last && !open.has(row)
		paid := ended && listsUnpaid(b.Progress) && !slices.Contains(b.Progress.Unpaid, row)
		if paid && !slices.Contains(changed, row) {
			rows[i].paid, void[i] = true, rows[i].byIDAlone
			return nil
		}
		p, err := load(ctx, s.engine, PaymentKey(s.tenant, b.Batch.ID, row))
		cancelled := p == nil && row > last && view.Ended
		void[i] = outcomeOf(p).freesRow() || cancelled || rows[i].byIDAlone && !seemedFailed(p)
		rows[i].paid = p != nil && p.Status().State == contract.Committed
		return err
	})
	var standing []sharedRow
	for i, row := range rows {
		if !void[i] {
			standing = append(standing, row)
		}
	}
	return standing, err
}

// relevantRows is sharedRows for a batch that has started. The file of a retry was accepted in spite of earlier batches, so only those
// of their rows count that have changed afterwards.
func (s duplicateSearch) relevantRows(ctx context.Context, other sdk.InstanceView, order contract.BatchOrder) ([]sharedRow, error) {
	if s.retry == nil || other.CreatedAt.UnixMilli() >= s.retry.Since {
		return s.sharedRows(ctx, order)
	}
	changed := rowsChangedSince(other, time.UnixMilli(s.retry.Since))
	if len(changed) == 0 {
		return nil, nil
	}
	rows, err := s.sharedRows(ctx, order)
	return slices.DeleteFunc(rows, func(row sharedRow) bool { return !slices.Contains(changed, row.number) }), err
}

// listsUnpaid reports whether a progress lists every row that has ended in another state than COMMITTED.
func listsUnpaid(p contract.BatchProgress) bool {
	return len(p.Unpaid) == started(p.Sums)-count(0, p.Sums, InProgress).Successful
}

// lastReached returns a row number after which a batch has started no payment, so that a long queue costs no lookups.
func lastReached(ctx context.Context, engine Engine, b contract.BatchStart) (int, error) {
	const margin = 20 * contract.BatchPart // a recovery may have left gaps among the last payments
	recent, err := startedSinceStep(ctx, engine, b)
	if err != nil {
		return 0, err
	}
	b.Progress.Started = min(b.Progress.Started+len(b.Progress.Open)+len(recent)+margin, b.Batch.Payments)
	return lastStarted(ctx, engine, b)
}

func (s duplicateSearch) compareUnstarted(ctx context.Context, other *recentBatch) ([]sharedRow, error) {
	claimed := contract.BatchOrder{ID: other.Batch, File: other.File, Payments: other.Payments, Retry: other.Retry}
	if other.approvedBefore {
		return s.sharedRows(ctx, claimed)
	}
	held, err := readHeld(ctx, s.engine, s.tenant, other.Batch)
	if errors.Is(err, sdk.ErrNotFound) {
		if !other.mayBeUploading {
			return nil, nil
		}
		rows, err := s.sharedRows(ctx, claimed)
		if s.approving && slices.ContainsFunc(rows, func(row sharedRow) bool { return !row.byIDAlone }) {
			return nil, &sdk.Busy{After: 5 * time.Second, Cause: errUploading}
		}
		return rows, err
	}
	if err != nil || s.approving || !other.uploadedBefore {
		return nil, err
	}
	var decision Decision
	decided, err := read(ctx, s.engine, decisionKey(s.tenant, other.Batch), &decision)
	if err != nil || decided && !decision.Approved {
		return nil, err
	}
	return s.sharedRows(ctx, held.Start.Batch)
}

// sharedRows returns the rows of an order that the file has too, and none of another pay run. An idempotency retention of under two days
// shortens the window.
func (s duplicateSearch) sharedRows(ctx context.Context, order contract.BatchOrder) ([]sharedRow, error) {
	if s.retry != nil && s.retry.Of[0] == fileOf(order) { // the attempts at one file are told apart by their row numbers
		return nil, nil
	}
	// A corrected row still pays the debt of its earlier attempts, whether or not its caller has given it an id.
	formerly := map[int]identity{}
	err := s.visitEarlierAttempts(ctx, order.Retry, func(row contract.BatchRow) {
		if id := s.rows.find(row); id != (identity{}) {
			formerly[row.Row] = id
		}
	})
	if err != nil {
		return nil, err
	}
	corrected := s.retry != nil || order.Retry != nil
	match := func(row contract.BatchRow) identity {
		if s.anyAmount {
			return s.rows.find(withoutAmount(row))
		}
		if id := s.rows.find(row); id != (identity{}) {
			return id
		}
		earlier := cmp.Or(formerly[row.Row], s.rows.uncorrected[identify(row)])
		if earlier != (identity{}) || givenID(row) == "" {
			return earlier
		}
		return s.rows.byRequest[identifyRequest(row)]
	}
	var mayShareID atomic.Bool
	rows, err := selectRows(ctx, s.engine, s.tenant, order, func(row contract.BatchRow) bool {
		if id := givenID(row); id == "" || s.rows.requestIDs[id] {
			mayShareID.Store(true)
		}
		return s.rows.count[match(row)] > 0
	})
	if errors.Is(err, sdk.ErrNotFound) || err == nil && !mayShareID.Load() && s.mayBeOtherRun(order) {
		return nil, nil
	}
	shared := make([]sharedRow, len(rows))
	for i, row := range rows {
		shared[i] = sharedRow{number: row.Row, matches: match(row), amount: AmountOf(row)}
		shared[i].byIDAlone = !corrected && !s.anyAmount && shared[i].matches != s.rows.find(row)
	}
	return shared, err
}

// visitEarlierAttempts visits the rows of the batches that a retry repeats. retry may be nil.
func (s duplicateSearch) visitEarlierAttempts(ctx context.Context, retry *contract.BatchRetry, visit func(contract.BatchRow)) error {
	if retry == nil || s.anyAmount {
		return nil
	}
	for _, id := range retry.Of {
		var b start
		found, err := read(ctx, s.engine, batchKey(s.tenant, id), &b)
		if found && err == nil {
			_, err = selectRows(ctx, s.engine, s.tenant, b.Batch, func(row contract.BatchRow) bool {
				visit(row)
				return false
			})
		}
		if err != nil && !errors.Is(err, sdk.ErrNotFound) { // One that has expired is outside the window too.
			return err
		}
	}
	return nil
}
