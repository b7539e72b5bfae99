package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

const (
	defaultDaily = "02:00"
	// catchUpDays is how many days back the schedule makes up for downtime.
	catchUpDays = 7
	// A scheduled run that fails is repeated after retryAfter, up to dailyTries runs in all.
	retryAfter = time.Hour
	dailyTries = 6
)

// Schedule queues the daily runs that are due. Their ids derive from tenant and date, so the nodes that share a store queue each once.
func (s *Service) Schedule(ctx context.Context) (err error) {
	for _, id := range slices.Sorted(maps.Keys(s.Tenants)) {
		err = errors.Join(err, s.scheduleTenant(ctx, id))
	}
	return err
}

func (s *Service) scheduleTenant(ctx context.Context, tenant string) error {
	date := s.Tenants[tenant].dueDay(s.Now()).Format(time.DateOnly)
	if done, _ := s.scheduled.Load(tenant); done == date {
		return nil
	}
	if begun, err := s.hasBegun(ctx, tenant, date); !begun {
		return err
	}
	if s.AwaitsRecovery != nil {
		if awaits, err := s.AwaitsRecovery(ctx); awaits || err != nil {
			return err
		}
	}
	rails, err := s.railsWithStatements(ctx, tenant)
	isDone := true
	for _, rail := range append([]string{""}, rails...) {
		hasEnded, failure := s.scheduleRuns(ctx, tenant, rail)
		isDone, err = isDone && hasEnded, errors.Join(err, failure)
	}
	if isDone && err == nil {
		s.scheduled.Store(tenant, date)
	}
	return err
}

// hasBegun reports whether a tenant's schedule covers a day. Unless the tenant states a time, it begins with the day of the first payment.
func (s *Service) hasBegun(ctx context.Context, tenant, date string) (bool, error) {
	if s.Tenants[tenant].Daily != "" {
		return true, nil
	}
	day, err := dayOf(date, s.Tenants[tenant].Zone)
	if err != nil {
		return false, err
	}
	found := errors.New("found")
	until := ops.Period{To: day.to.UnixMilli()}
	err = ops.NewPaymentRecords(s.store).Started(ctx, tenant, until, func(*ops.PaymentRecord) error { return found })
	if errors.Is(err, found) {
		return true, nil
	}
	return false, err
}

func (s *Service) scheduleBookedDays(ctx context.Context) (err error) {
	for _, id := range slices.Sorted(maps.Keys(s.Tenants)) {
		err = errors.Join(err, s.repeatBookedDays(ctx, id))
	}
	return err
}

// dueDay returns the latest day whose scheduled run is due, at midnight UTC.
func (t Tenant) dueDay(now time.Time) time.Time {
	local := now.In(t.Zone)
	day := time.Date(local.Year(), local.Month(), local.Day()-1, 0, 0, 0, 0, time.UTC)
	if local.Format("15:04") < cmp.Or(t.Daily, defaultDaily) {
		return day.AddDate(0, 0, -1)
	}
	return day
}

// scheduleRuns queues the due day, and the days that were missed since the schedule last ran. A new schedule starts with the due day.
// With a rail, the runs read its statement. hasEnded reports that none of these days needs a further run.
func (s *Service) scheduleRuns(ctx context.Context, tenant, rail string) (hasEnded bool, _ error) {
	series, options := tenant, (*ops.StatementOptions)(nil)
	if rail != "" {
		series, options = tenant+"@"+rail, &ops.StatementOptions{Name: rail, Rail: rail}
	}
	due, active := s.Tenants[tenant].dueDay(s.Now()), false
	hasEnded = true
	for back := catchUpDays; back >= 0; back-- {
		date := due.AddDate(0, 0, -back).Format(time.DateOnly)
		last, tries, err := s.lastScheduled(ctx, series, date)
		if err != nil {
			return false, err
		}
		active = active || tries > 0 || back == 0
		mayRetry := last.State == ops.ReconciliationFailed && tries < dailyTries
		if mayRetry || last.State == ops.ReconciliationRunning || active && tries == 0 {
			hasEnded = false
		}
		retry := mayRetry && s.Now().Sub(time.UnixMilli(last.EndedAt)) >= retryAfter
		if !active || tries > 0 && !retry {
			continue
		}
		run := ops.Reconciliation{ID: scheduledID(series, date, tries+1), Tenant: tenant, Date: date, By: "schedule", Statement: options}
		_, err = s.Start(ctx, run, nil)
		if err != nil && (back == 0 || !errors.As(err, new(InvalidError))) { // an earlier day may be past the retention
			return false, err
		}
	}
	return hasEnded, nil
}

// scheduledID names a run of a series: that of a tenant's books, or of one of its rails.
func scheduledID(series, date string, try int) string {
	return fmt.Sprintf("daily-%s-%s-%d", series, date, try)
}

// lastScheduled returns the last scheduled run of a day, and how many there are.
func (s *Service) lastScheduled(ctx context.Context, series, date string) (last ops.Reconciliation, tries int, err error) {
	for tries == 0 || last.State == ops.ReconciliationFailed {
		run, err := s.runs.Get(ctx, scheduledID(series, date, tries+1))
		if errors.Is(err, ops.ErrNotFound) {
			break
		}
		if err != nil {
			return last, tries, err
		}
		last, tries = run, tries+1
	}
	return last, tries, nil
}

// Health is the state of a tenant's reconciliation, for metrics.
type Health struct {
	Tenant     string
	OpenBreaks int64
	// Overdue reports that no run of the due day has finished with a result.
	Overdue bool
}

// Health returns the state of each tenant.
func (s *Service) Health(ctx context.Context) (all []Health, err error) {
	open, err := s.runs.OpenBreaks(ctx)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(s.Tenants)) {
		overdue, err := s.isOverdue(ctx, id)
		if err != nil {
			return nil, err
		}
		all = append(all, Health{Tenant: id, OpenBreaks: open[id], Overdue: overdue})
	}
	return all, nil
}

func (s *Service) isOverdue(ctx context.Context, tenant string) (bool, error) {
	date := s.Tenants[tenant].dueDay(s.Now()).Format(time.DateOnly)
	day, _ := dayOf(date, s.Tenants[tenant].Zone)
	runs, err := s.runs.List(ctx, ops.ReconciliationFilter{Tenant: tenant, Date: date}, ops.Page{})
	if err != nil {
		return false, err
	}
	isComplete := func(r ops.Reconciliation) bool {
		return r.Result != nil && !r.DryRun && r.CreatedAt >= day.to.UnixMilli()
	}
	if !slices.ContainsFunc(runs.Items, isComplete) {
		return s.hasBegun(ctx, tenant, date)
	}
	for rail := range s.Tenants[tenant].Statements {
		if last, _, err := s.lastScheduled(ctx, tenant+"@"+rail, date); err != nil || last.State == ops.ReconciliationFailed {
			return err == nil, err
		}
	}
	return false, nil
}
