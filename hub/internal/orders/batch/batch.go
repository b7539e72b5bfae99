// Package batch stores the rows of a valid batch, and pays each as a payment of its own. It reads no file and validates no row: package
// payroll does that before.
//
// A batch, its rows and its progress are in the engine's log, as instances of flows/batch. Nothing is in memory between two steps.
package batch

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/platform/transient"
)

// The namespaces of idempotency keys. They never change.
const (
	apiBatch   = "batch"
	apiPart    = "batch.part"
	apiNews    = "batch.news"
	apiPayment = "transfer" // that of the payment API: a row is found there like any other payment

	apiClaims    = "batch.claims"
	apiHeld      = "batch.held"
	apiDecision  = "batch.decision"
	apiApprovals = "batch.approvals"
)

// Engine is what batches need of the engine; [sdk.Client] is one.
type Engine interface {
	register.Engine
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	AwaitJournal(ctx context.Context, key sdk.OnceKey, length int, atMost time.Duration) (sdk.InstanceView, error)
	Bind(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) error
	PublishWithOutcome(ctx context.Context, m sdk.Message) (sdk.PublishOutcome, error)
}

// ID is the id of the first batch with a key. It derives from the tenant and that key, so that a repeated request names the same one.
func ID(tenant, correlationID string) string { return derived(tenant, "batch", correlationID) }

// PaymentKey names the payment of a row in the engine; its Key is the payment's transaction id. It derives from the batch and the
// row alone: whoever starts the row again starts nothing.
func PaymentKey(tenant, batchID string, row int) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: apiPayment, Key: derived(tenant, "batch.row", batchID, strconv.Itoa(row))}
}

func derived(parts ...string) string {
	var name []byte
	for _, part := range parts {
		name = append(append(name, part...), 0) // no part can hold a zero byte
	}
	return uuid.NewSHA1(uuid.Nil, name).String()
}

// Rows are the rows of a file, ready for the log: BatchPart of them in each part.
type Rows struct {
	parts []json.RawMessage
	last  []contract.BatchRow
	count int
	index rowIndex
}

// Add adds the next row, and gives it its number.
func (r *Rows) Add(row contract.BatchRow) {
	row.Row = r.count + 1
	r.addNumbered(row)
}

func (r *Rows) addNumbered(row contract.BatchRow) {
	r.count++
	r.index.add(row)
	if r.last = append(r.last, row); len(r.last) == contract.BatchPart {
		r.pack()
	}
}

// Count is the number of rows.
func (r *Rows) Count() int { return r.count }

func (r *Rows) pack() {
	if len(r.last) == 0 {
		return
	}
	text, err := json.Marshal(contract.BatchRows{Rows: r.last})
	if err != nil { // texts and numbers always have a JSON form
		panic("batch: " + err.Error())
	}
	r.parts, r.last = append(r.parts, text), r.last[:0]
}

// Hash tells files apart: two with the same rows are the same, however they are written.
func (r *Rows) Hash() string {
	r.pack()
	h := sha256.New()
	for _, part := range r.parts {
		h.Write(part)
	}
	return hex.EncodeToString(h.Sum(nil))
}

func partKey(tenant string, order contract.BatchOrder, part int) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: apiPart, Key: order.ID + "/" + order.File + "/" + strconv.Itoa(part)}
}

// start is the variables that the flow batch starts with.
type start struct {
	contract.BatchStart
	DuplicateOf   string `json:"possibleDuplicateOf,omitempty"`
	DuplicateRows int    `json:"duplicateRows,omitempty"`
	recoveryMark
}

func newStart(tenant string, order contract.BatchOrder) start {
	progress := contract.BatchProgress{Open: []int{}, Sums: []contract.BatchSum{}}
	return start{BatchStart: contract.BatchStart{Tenant: tenant, Batch: order, Progress: progress}}
}

// RequestHash is the hash of the request that has submitted a batch.
func RequestHash(order contract.BatchOrder) []byte {
	fields := []string{order.CallbackURL, order.Institution, order.Program, order.Purpose, order.AsSubmitted().File}
	if order.ExecuteAt != 0 {
		fields = append(fields, strconv.FormatInt(order.ExecuteAt, 10))
	}
	if len(order.Labels.Metadata) > 0 {
		fields = append(fields, fmt.Sprintf("%q", order.Labels.Metadata)) // sorted by key
	}
	hash := sha256.Sum256([]byte(strings.Join(fields, "\x00")))
	return hash[:]
}

// Submission is a batch to be stored.
type Submission struct {
	Tenant string
	Order  contract.BatchOrder
	Rows   *Rows
	Hash   []byte // of the request: the same id with another hash is a conflict
	// Unclaimed are the ids of recent batches that an earlier release has stored. The engine has no list of those.
	Unclaimed []string
	// Notes are stored if the batch is held. They may be nil.
	Notes *Notes
	// RepeatsExpired is the id of an expired batch with the same key and contents. Every row then counts as a duplicate.
	RepeatsExpired string
}

// Receipt says what became of a submission. Apart from Created, a repeat gets the same one.
type Receipt struct {
	Created     bool   // false if the batch was already there
	DuplicateOf string // the id of a recent batch with some of the same rows, or ""
	Held        bool
	// DuplicateRows counts the rows that recent batches have paid or may still pay, and the copies within the file.
	DuplicateRows int
}

// Submit stores the rows in the log and then starts or holds the batch, once. Nothing is paid before that, and an interrupted call
// leaves only unused rows. It returns sdk.ErrKeyReused if the id was used with another hash, and may be repeated after any other error.
func Submit(ctx context.Context, engine Engine, s Submission) (receipt Receipt, err error) {
	s.Order.File, s.Order.Payments = s.Rows.Hash(), s.Rows.Count()
	err = transient.Retry(ctx, func() (err error) {
		receipt, err = submit(ctx, engine, s)
		return err
	})
	return receipt, err
}

func submit(ctx context.Context, engine Engine, s Submission) (r Receipt, err error) {
	var before heldBatch
	if r.Held, err = read(ctx, engine, heldKey(s.Tenant, s.Order.ID), &before); err != nil {
		return r, err
	}
	known := r.Held
	if !known {
		if known, err = read(ctx, engine, batchKey(s.Tenant, s.Order.ID), &before.Start); err != nil {
			return r, err
		}
	}
	r.DuplicateOf, r.DuplicateRows = before.Start.DuplicateOf, before.Start.DuplicateRows
	if !known {
		if err := keep(ctx, engine, s.Tenant, s.Order, s.Rows); err != nil {
			return r, err
		}
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, uploadTimeout)
		defer cancel()
		found, err := findDuplicates(ctx, engine, s)
		if err != nil {
			return r, err
		}
		r.DuplicateOf, r.DuplicateRows = found.first.batch, found.count+s.Rows.index.copiesBeyond(found)
		if s.RepeatsExpired != "" {
			r.DuplicateOf, r.DuplicateRows = s.RepeatsExpired, s.Order.Payments
		}
		r.Held = s.Order.Draft || r.DuplicateRows > 0
		if err := startPayerSearch(ctx, engine, s.Tenant, s.Order); err != nil {
			return r, err
		}
	}
	first := newStart(s.Tenant, s.Order)
	first.DuplicateOf, first.DuplicateRows = r.DuplicateOf, r.DuplicateRows
	if r.Held {
		held := heldBatch{Start: first, Hash: s.Hash, Unclaimed: s.Unclaimed, Notes: s.Notes, RepeatsExpired: s.RepeatsExpired}
		r.Created, err = store(ctx, engine, heldKey(s.Tenant, s.Order.ID), s.Hash, held)
	} else {
		r.Created, err = begin(ctx, engine, first, s.Hash)
	}
	return r, err
}

// findDuplicates compares a new batch with those of the same and the previous UTC day, and with the earlier uploads of its file.
func findDuplicates(ctx context.Context, engine Engine, s Submission) (duplicates, error) {
	same, err := uploadsOf(ctx, engine, s.Tenant, s.Order)
	if err != nil {
		return duplicates{}, err
	}
	own := claim{Batch: s.Order.ID, File: s.Order.File, Payments: s.Order.Payments}
	others, err := announceOrder(ctx, engine, s.Tenant, own, s.Order)
	if err != nil {
		return duplicates{}, err
	}
	search := duplicateSearch{engine: engine, tenant: s.Tenant, rows: s.Rows.index, due: dueOf(s.Order)}
	return search.run(ctx, others.with(same...).with(s.Unclaimed...))
}

// begin starts the flow that pays the rows.
func begin(ctx context.Context, engine Engine, s start, hash []byte) (created bool, err error) {
	once := sdk.Once{OnceKey: batchKey(s.Tenant, s.Batch.ID), BodyHash: hash, ProcessID: flows.Batch, Variables: s.BatchStart}
	// RecordChange appends to the journal. Its rules keep clients from pointing the batch at other rows.
	once.Journal = &sdk.Journal{Name: apiBatch, Rules: &enginepb.JournalRules{
		Constant:  []string{contract.VarBatch, contract.VarTenant},
		Protected: []string{contract.VarProgress, contract.VarRequest, contract.VarResult},
	}}
	if s.DuplicateOf != "" || s.Cancelled || s.DuplicateRows > 0 && s.Batch.Retry == nil {
		once.Variables = s
	}
	return createOnce(ctx, engine, once)
}

// keep writes the parts, a few at a time.
func keep(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, rows *Rows) error {
	return each(ctx, writers, len(rows.parts), func(ctx context.Context, i int) error {
		hash := sha256.Sum256(rows.parts[i])
		_, err := store(ctx, engine, partKey(tenant, order, i), hash[:], rows.parts[i])
		return err
	})
}

// writers is how many parts of one file are written at the same time.
const writers = 8

// createOnce repeats the call while the engine takes nothing: the log decides whether an earlier one got through.
func createOnce(ctx context.Context, engine Engine, once sdk.Once) (created bool, err error) {
	err = transient.Retry(ctx, func() (err error) {
		_, created, err = engine.CreateOnce(ctx, once)
		return err
	})
	return created, err
}

// Part reads a part of a batch's rows; the first is 0.
func Part(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, part int) ([]contract.BatchRow, error) {
	view, err := engine.Lookup(ctx, partKey(tenant, order, part))
	if err != nil {
		return nil, err
	}
	var kept contract.BatchRows
	if err := json.Unmarshal(view.Variables, &kept); err != nil {
		return nil, fmt.Errorf("part %d of the batch cannot be read: %w", part, err)
	}
	return kept.Rows, nil
}

// selectRows reads the rows of a batch that satisfy a condition.
func selectRows(
	ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, wanted func(contract.BatchRow) bool,
) ([]contract.BatchRow, error) {
	parts := make([][]contract.BatchRow, (order.Payments+contract.BatchPart-1)/contract.BatchPart)
	err := each(ctx, writers, len(parts), func(ctx context.Context, i int) error {
		rows, err := Part(ctx, engine, tenant, order, i)
		for _, row := range rows {
			if wanted(row) {
				parts[i] = append(parts[i], row)
			}
		}
		return err
	})
	return slices.Concat(parts...), err
}

// ReadRows returns all rows of a batch, in order.
func ReadRows(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder) ([]contract.BatchRow, error) {
	return selectRows(ctx, engine, tenant, order, func(contract.BatchRow) bool { return true })
}

// RowNumbers returns the numbers of the rows in a part, and none after the last part. They have gaps in a retry, and
// where duplicates were skipped.
func RowNumbers(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, part int) (numbers []int, err error) {
	first := part * contract.BatchPart
	wholeFile := order.Submitted == nil && order.Retry == nil
	if wholeFile || first >= order.Payments {
		for n := first; n < min(first+contract.BatchPart, order.Payments); n++ {
			numbers = append(numbers, n+1)
		}
		return numbers, nil
	}
	rows, err := Part(ctx, engine, tenant, order, part)
	for _, row := range rows {
		numbers = append(numbers, row.Row)
	}
	return numbers, err
}

// lastStarted returns the number of the last row of the steps that are complete; 0 if there is none.
func lastStarted(ctx context.Context, engine Engine, b contract.BatchStart) (int, error) {
	if b.Progress.Started == 0 {
		return 0, nil
	}
	numbers, err := RowNumbers(ctx, engine, b.Tenant, b.Batch, (b.Progress.Started-1)/contract.BatchPart)
	if len(numbers) == 0 {
		return 0, err
	}
	return numbers[len(numbers)-1], err
}
