// Package payroll turns a file into the valid rows of a batch, and hands them to package batch, which stores and pays them. /v1,
// /batchtransactions and the console give their files to one [Service], and each maps the typed errors to its own responses.
//
// A row is validated like a single payment, by package intake. That package also starts the rows for package batch, so batch cannot
// import it. The review of a held batch is here for the same reason. A review only warns: it drops no row.
package payroll

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/batchkey"
)

// Dependencies are what a [Service] needs.
type Dependencies struct {
	Engine batch.Engine
	// Orders has the rails' requirements, and knows whether a restore awaits its recovery.
	Orders  *intake.Service
	Tenants *tenant.Directory
	Rails   places.Set
	// Archive has the batches that have left the engine. It may be nil.
	Archive *archive.Archive
	// Slots bounds the files that are validated and stored at the same time.
	Slots Slots
	Now   func() time.Time
	Log   *slog.Logger
	// KeyRetention is how long the engine keeps idempotency keys, and so the rows of a batch. It is 0 if that is unknown.
	KeyRetention time.Duration
	// GuardsPayrolls rejects a client's retry of a batch that an operator has prepared.
	GuardsPayrolls bool
}

// Service accepts batches and their retries. It is safe for concurrent use.
type Service struct{ deps Dependencies }

// New returns a service.
func New(deps Dependencies) *Service { return &Service{deps} }

// Request is a client's batch.
type Request struct {
	Tenant tenant.Tenant
	// Accounts are the payers that the client is limited to, as in public.Viewer. Empty is no limit.
	Accounts []string
	// Order has what the client has sent beside the rows. The service adds the id, the time, the checksum and the totals.
	Order contract.BatchOrder
	File  File
	// Rejection is an error that the entrance has found. It is returned unless the request repeats one that was accepted.
	Rejection error
}

// Accepted is a batch that is stored.
type Accepted struct {
	ID string
	batch.Receipt
	Warnings []string
}

// Accept validates a client's whole file, and then starts or holds its batch. With one validation error, nothing is paid.
// The same key with the same file names the same batch.
func (s *Service) Accept(ctx context.Context, r Request) (Accepted, error) {
	r.Order = s.completeOrder(r.Tenant.ID, r.Order, r.File)
	r.Rejection = cmp.Or(r.Rejection, s.deps.Orders.AuthorizeScope(scopeOf(r.Tenant.ID, r.Order), r.Accounts))
	var resolved resolution
	if r.Rejection == nil {
		if s.hasBeneficiaries(r.Tenant.ID, r.Order) { // A repeat must not depend on the directory.
			if accepted, err := s.repeatOr(ctx, r, errNotRepeated); !errors.Is(err, errNotRepeated) {
				return accepted, err
			}
		}
		var err error
		if resolved, err = s.resolve(ctx, r); err != nil {
			return Accepted{}, err
		}
	}
	if !s.deps.Slots.Acquire(ctx) {
		return Accepted{}, ErrBusy
	}
	defer s.deps.Slots.Release()
	if r.Rejection != nil {
		return s.repeatOr(ctx, r, r.Rejection)
	}
	accepted, err := s.accept(ctx, r, resolved)
	if isRejection(err) {
		return s.repeatOr(ctx, r, err)
	}
	return accepted, err
}

func (s *Service) accept(ctx context.Context, r Request, resolved resolution) (Accepted, error) {
	rows := s.newRows(ctx, r.Tenant, r.Order, r.File.payee)
	rows.resolution, rows.accounts = resolved, r.Accounts
	if err := s.validate(r.Order, r.File, rows); err != nil {
		return Accepted{}, err
	}
	accepted, err := s.store(ctx, r.Order, rows)
	if err != nil {
		return Accepted{}, err
	}
	log := s.deps.Log.With("batchId", accepted.ID)
	// The float of a repeat has paid some of the rows already, and a limited client must not learn the tenant's float.
	if accepted.Created && len(r.Accounts) == 0 {
		rows.warnOfFloats(ctx, s.deps.Rails, log)
	}
	log.Info("a batch was accepted", "payments", rows.rows.Count(), "new", accepted.Created)
	if accepted.Created && accepted.DuplicateRows > 0 {
		log.Warn("a batch repeats rows of its own or of a recent one", "duplicateOf", accepted.DuplicateOf, "held", accepted.Held)
	}
	accepted.Warnings = rows.warnings
	return accepted, nil
}

// completeOrder adds what is known before the file is read.
func (s *Service) completeOrder(tenantID string, order contract.BatchOrder, file File) contract.BatchOrder {
	order.ID = batch.ID(tenantID, batchkey.Of(order))
	order.TakenAt, order.Checksum = s.deps.Now().UnixMilli(), file.checksum()
	return order
}

// newRows returns an empty list that applies the tenant's current routes and its rails' requirements.
func (s *Service) newRows(ctx context.Context, owner tenant.Tenant, order contract.BatchOrder, payee string) *rowList {
	rows := newRowList(s.deps.Tenants, owner, payee)
	rows.required = rowRequirements(ctx, s.deps.Orders, owner, order)
	return rows
}

// validate reads a file into rows. A batch must start in the first half of the retention, because its rows expire with its key.
func (s *Service) validate(order contract.BatchOrder, file File, rows *rowList) error {
	limit := cmp.Or(min(s.deps.KeyRetention/2, batch.MaxDelay), batch.MaxDelay)
	if order.ExecuteAt > order.TakenAt+limit.Milliseconds() {
		return &RequestError{Fault: intake.Malformed, Field: "executeAt", Reason: "executeAt must be at most " + limit.String() + " ahead"}
	}
	file.read(rows)
	if err := rows.err(); err != nil {
		return err
	}
	_, err := intake.FlowFor(rows.owner, tenant.PurposeTransfer)
	return err
}

// store puts valid rows into the log, and then their batch. It stores no new batch between a restore and its recovery. That may be
// a lost one, whose payers' accounts were fixed at its first acceptance, or have the rows of one.
func (s *Service) store(ctx context.Context, order contract.BatchOrder, rows *rowList) (Accepted, error) {
	owner := rows.owner
	order.File, order.Amounts = rows.rows.Hash(), rows.amounts()
	submission := batch.Submission{
		Tenant: owner.ID, Order: order, Rows: &rows.rows, Hash: batch.RequestHash(order),
		Unclaimed: s.unclaimed(ctx, owner.ID, order.TakenAt),
	}
	if order.Draft {
		submission.Notes = rows.notes()
	}
	key := s.keyOf(owner.ID, order)
	if unrecovered := s.deps.Orders.CheckRecovered(ctx); unrecovered != nil {
		if _, _, err := key.Submitted(ctx); err != nil {
			return Accepted{}, unrecovered
		}
	}
	if err := key.Assign(ctx, &submission); err != nil {
		return Accepted{}, err
	}
	receipt, err := batch.Submit(ctx, s.deps.Engine, submission)
	if err == nil && receipt.Created && receipt.Held {
		s.searchPayees(ctx, owner.ID, submission.Order.ID)
	}
	return Accepted{ID: submission.Order.ID, Receipt: receipt}, err
}

// unclaimed lists the batches that an earlier release has stored since the UTC day before a time. An outage of the operations store
// must not stop payments, so those batches are then compared only as whole files.
func (s *Service) unclaimed(ctx context.Context, tenantID string, at int64) []string {
	const day = 24 * time.Hour
	ids, err := s.deps.Archive.EarlierBatches(ctx, tenantID, time.UnixMilli(at).Truncate(day).Add(-day))
	if err != nil {
		s.deps.Log.Warn("the rows of batches from before an upgrade cannot be searched for duplicates", "error", err)
	}
	return ids
}
