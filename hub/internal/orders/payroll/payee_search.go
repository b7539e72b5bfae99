package payroll

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/payment"
)

const (
	// apiFindings is the namespace of the registers with the findings. Each part of a batch has one.
	apiFindings   = "batch.payee"
	entryFindings = "findings"

	lookupsAtOnce = 4
	// maxFailures is how often a row is tried. After maxStreak failures in a row, a place is left until the next round.
	maxFailures = 3
	maxStreak   = 8
	// searchTime is the age of a batch from which no further round follows.
	searchTime = 6 * time.Hour
	// The pause between two rounds is a tenth of that age, within these bounds.
	minRoundPause = 5 * time.Second
	maxRoundPause = 5 * time.Minute
)

// finding is the result of one lookup. Masks cover the name of the holder.
type finding struct {
	Row    int    `json:"row"`
	Holder string `json:"holder,omitempty"`
	Code   string `json:"code,omitempty"`
	Failed bool   `json:"failed,omitempty"`
	// binding is stored apart, because it must survive a restore.
	binding payers.Binding
}

type findingsEntry struct {
	Findings []finding `json:"findings"`
}

// findings has what the lookups of some rows have found, by their numbers.
type findings map[int]rowFindings

type rowFindings struct {
	finding
	responded bool
	failures  int
}

func (f rowFindings) isOpen() bool { return !f.responded && f.failures < maxFailures }

func (all findings) add(found []finding) {
	for _, f := range found {
		row := all[f.Row]
		if f.Failed {
			row.failures++
		} else {
			row.finding, row.responded = f, true
		}
		all[f.Row] = row
	}
}

func findingsKey(tenantID string, order contract.BatchOrder, part int) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenantID, API: apiFindings, Key: fmt.Sprint(order.ID, "/", order.File, "/", part)}
}

// read adds the findings of one part.
func (all findings) read(ctx context.Context, engine batch.Engine, key sdk.OnceKey) error {
	view, err := engine.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	for _, e := range view.Journal {
		var entry findingsEntry
		if e.Name == entryFindings {
			err = errors.Join(err, json.Unmarshal(e.Variables, &entry))
		}
		all.add(entry.Findings)
	}
	return err
}

// PayeeSearch looks up each payee of a batch that waits. It stores the findings in the log for every preview on every node, and binds
// the holders for the rows' payments.
type PayeeSearch struct {
	Engine *sdk.Client
	Places Places
	Now    func() time.Time
}

// Run is a [batch.PayeeSearch]. Each call is a round over the rows that have no finding yet. It ends when the batch no longer waits.
func (s PayeeSearch) Run(ctx context.Context, tenantID string, order contract.BatchOrder) error {
	owner, known := s.Places.Tenants.Get(tenantID)
	if !known {
		return nil
	}
	r := round{PayeeSearch: s, owner: owner, order: order, streaks: map[payment.Place]int{}}
	for part := 0; part*contract.BatchPart < order.Payments; part++ {
		summary, err := batch.Find(ctx, s.Engine, nil, tenantID, order.ID)
		awaitsDate := summary.Status != batch.Cancelled && s.Now().UnixMilli() < order.ExecuteAt
		if err == nil && summary.Status != batch.Held && !awaitsDate {
			return nil
		}
		if err == nil {
			err = r.searchPart(ctx, part)
		}
		if errors.Is(err, sdk.ErrNotFound) { // The batch has expired.
			return nil
		}
		if err != nil {
			return err
		}
	}
	age := s.Now().Sub(time.UnixMilli(order.TakenAt))
	if !r.hasOpenRows || age > searchTime {
		return nil
	}
	return &sdk.Busy{After: min(max(age/10, minRoundPause), maxRoundPause), Cause: errors.New("some payees could not be looked up yet")}
}

// round is one pass over the rows of a batch.
type round struct {
	PayeeSearch
	owner       tenant.Tenant
	order       contract.BatchOrder
	hasOpenRows bool

	mu sync.Mutex
	// streaks counts each place's failures since its last response.
	streaks map[payment.Place]int
}

func (r *round) searchPart(ctx context.Context, part int) error {
	rows, err := batch.Part(ctx, r.Engine, r.owner.ID, r.order, part)
	if err != nil {
		return err
	}
	known, key := findings{}, findingsKey(r.owner.ID, r.order, part)
	if err := known.read(ctx, r.Engine, key); err != nil {
		return err
	}
	found := make([]finding, len(rows))
	var calls errgroup.Group
	calls.SetLimit(lookupsAtOnce)
	for i, row := range rows {
		if known[row.Row].isOpen() {
			calls.Go(func() error {
				f := r.searchRow(ctx, row)
				err := batch.BindPayee(ctx, r.Engine, r.owner.ID, r.order, row, f.binding)
				if err == nil { // Otherwise the row stays open.
					found[i] = f
				}
				return err
			})
		}
	}
	unbound := calls.Wait()
	found = slices.DeleteFunc(found, func(f finding) bool { return f.Row == 0 })
	known.add(found)
	r.hasOpenRows = r.hasOpenRows || slices.ContainsFunc(rows, func(row contract.BatchRow) bool { return known[row.Row].isOpen() })
	if len(found) == 0 {
		return errors.Join(ctx.Err(), unbound)
	}
	// This outlasts the job's timeout, because a slow place may need more than one job for a part.
	storing, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	err = register.Register{Engine: r.Engine, Key: key}.Append(storing, sdk.Append{Name: entryFindings, Variables: findingsEntry{found}})
	return errors.Join(ctx.Err(), unbound, err)
}

// searchRow returns the zero value if it has not called the row's place.
func (r *round) searchRow(ctx context.Context, row contract.BatchRow) finding {
	at := r.placeOf(r.owner, row)
	r.mu.Lock()
	isLeft := r.streaks[at.Place] >= maxStreak
	r.mu.Unlock()
	if isLeft {
		return finding{}
	}
	found, called := r.lookUp(ctx, at, row.Row)
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case !called:
		r.streaks[at.Place] = maxStreak
	case found.Failed:
		r.streaks[at.Place]++
	default:
		r.streaks[at.Place] = 0
	}
	return found
}
