package payroll

import (
	"context"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/platform/retry"
	"github.com/payhub/payhub/internal/platform/transient"
)

// PayeeCheck is the verdict on a row's payee.
type PayeeCheck string

// The verdicts.
const (
	PayeeMatches  PayeeCheck = "matches"
	PayeeClose    PayeeCheck = "close"    // the names differ by a middle name, an initial, a title or a spelling
	PayeeDiffers  PayeeCheck = "differs"  // the account's holder has another name
	PayeeUnusable PayeeCheck = "unusable" // its place has no such account, or cannot pay it
	PayeePending  PayeeCheck = "pending"  // the search has yet to get a response
	PayeeFailed   PayeeCheck = "failed"   // the search has ended without one
	PayeeNameless PayeeCheck = "nameless" // the place or the file gives no name, or the two are in different scripts
)

// PayeeCounts add up to the rows of a batch.
type PayeeCounts struct {
	// Matching includes the close matches, which Close counts again.
	Matching int `json:"matching"`
	Close    int `json:"close,omitempty"`
	// Suspect counts the payees that differ or are unusable, and Unchecked those that have failed or are nameless.
	Suspect   int `json:"suspect"`
	Unchecked int `json:"unchecked"`
	Pending   int `json:"pending"`
}

func (c *PayeeCounts) add(verdict PayeeCheck) {
	switch verdict {
	case PayeeMatches:
		c.Matching++
	case PayeeClose:
		c.Matching++
		c.Close++
	case PayeeDiffers, PayeeUnusable:
		c.Suspect++
	case PayeePending:
		c.Pending++
	default:
		c.Unchecked++
	}
}

// searchGrace is how long after its start a review waits for the search, so that the first preview of a small file is complete.
const searchGrace = 3 * time.Second

// markPayees gives each row what the [PayeeSearch] has found so far. It calls no place.
func (r Reviewer) markPayees(ctx context.Context, order contract.BatchOrder, rows []Row) error {
	isRunning, err := r.awaitSearch(ctx, order)
	if err != nil {
		return err
	}
	found := findings{}
	for part := 0; part*contract.BatchPart < order.Payments; part++ {
		if err := found.read(ctx, r.Engine, findingsKey(r.Tenant, order, part)); err != nil {
			return err
		}
	}
	for i := range rows {
		row := &rows[i]
		f := found[row.Row]
		row.Holder, row.Code, row.Marks.Payee = f.Holder, f.Code, f.verdict(row.PayeeName, isRunning)
	}
	return nil
}

// awaitSearch reports whether the search is running. It starts one that the upload could not start, or that a restore has lost.
func (r Reviewer) awaitSearch(ctx context.Context, order contract.BatchOrder) (isRunning bool, _ error) {
	key, err := batch.StartPayeeSearch(ctx, r.Engine, r.Tenant, order)
	if err != nil { // The preview must work without it, as on a full disk. The next one tries again.
		return transient.Is(err), nil
	}
	for range (retry.Backoff{Min: 20 * time.Millisecond, Max: searchGrace / 10}).Attempts(ctx) {
		view, err := r.Engine.Lookup(ctx, key)
		if isRunning = !view.Ended && !view.Stuck; err != nil || !isRunning || r.Now().Sub(view.CreatedAt) > searchGrace {
			return isRunning, err
		}
	}
	return true, ctx.Err()
}

func (f rowFindings) verdict(nameInFile string, isRunning bool) PayeeCheck {
	switch {
	case f.isOpen() && isRunning:
		return PayeePending
	case !f.responded:
		return PayeeFailed
	case f.Code != "":
		return PayeeUnusable
	case f.Holder == "" || nameInFile == "":
		return PayeeNameless
	}
	return compareNames(f.Holder, nameInFile)
}

// searchPayees starts the search for a batch that is held. The batch is stored, so a failure is left to its preview.
func (s *Service) searchPayees(ctx context.Context, tenantID, id string) {
	order, _, err := batch.Submitted(ctx, s.deps.Engine, tenantID, id)
	if err == nil {
		_, err = batch.StartPayeeSearch(ctx, s.deps.Engine, tenantID, order)
	}
	if err != nil {
		s.deps.Log.Warn("the lookup of a batch's payees could not be started", "batchId", id, "error", err)
	}
}
