package reconcile

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

const (
	// catchUpDays is how many days back the schedule makes up for downtime.
	catchUpDays = 7
	// A scheduled run that fails is repeated after retryAfter, up to dailyTries runs in all.
	retryAfter = time.Hour
	dailyTries = 6
)

// Schedule queues the daily runs that are due. Their ids derive from tenant and date, so the nodes that share a store queue each once.
func (s *Service) Schedule(ctx context.Context) (err error) {
	for _, id := range slices.Sorted(maps.Keys(s.Tenants)) {
		if s.Tenants[id].Daily != "" {
			err = errors.Join(err, s.scheduleRuns(ctx, id, ""), s.scheduleRails(ctx, id))
		}
	}
	return err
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
	if local.Format("15:04") < t.Daily {
		return day.AddDate(0, 0, -1)
	}
	return day
}

// scheduleRuns queues the due day, and the days that were missed since the schedule last ran. A new schedule starts with the due day.
// With a rail, the runs read its statement.
func (s *Service) scheduleRuns(ctx context.Context, tenant, rail string) error {
	series, options := tenant, (*ops.StatementOptions)(nil)
	if rail != "" {
		series, options = tenant+"@"+rail, &ops.StatementOptions{Name: rail, Rail: rail}
	}
	due, active := s.Tenants[tenant].dueDay(s.Now()), false
	for back := catchUpDays; back >= 0; back-- {
		date := due.AddDate(0, 0, -back).Format(time.DateOnly)
		last, tries, err := s.lastScheduled(ctx, series, date)
		if err != nil {
			return err
		}
		active = active || tries > 0 || back == 0
		retry := last.State == ops.ReconciliationFailed && tries < dailyTries && s.Now().Sub(time.UnixMilli(last.EndedAt)) >= retryAfter
		if !active || tries > 0 && !retry {
			continue
		}
		run := ops.Reconciliation{ID: scheduledID(series, date, tries+1), Tenant: tenant, Date: date, By: "schedule", Statement: options}
		_, err = s.Start(ctx, run, nil)
		if err != nil && (back == 0 || !errors.As(err, new(InvalidError))) { // an earlier day may be past the retention
			return err
		}
	}
	return nil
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
	// Scheduled reports whether the tenant has a daily schedule, and Overdue that no run of the due day has finished with a result.
	Scheduled, Overdue bool
}

// Health returns the state of each tenant.
func (s *Service) Health(ctx context.Context) (all []Health, err error) {
	open, err := s.runs.OpenBreaks(ctx)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(s.Tenants)) {
		h := Health{Tenant: id, OpenBreaks: open[id], Scheduled: s.Tenants[id].Daily != ""}
		if h.Scheduled {
			date := s.Tenants[id].dueDay(s.Now()).Format(time.DateOnly)
			day, _ := dayOf(date, s.Tenants[id].Zone)
			runs, err := s.runs.List(ctx, ops.ReconciliationFilter{Tenant: id, Date: date}, ops.Page{})
			if err != nil {
				return nil, err
			}
			h.Overdue = !slices.ContainsFunc(runs.Items, func(r ops.Reconciliation) bool {
				return r.Result != nil && !r.DryRun && r.CreatedAt >= day.to.UnixMilli()
			})
			for rail := range s.Tenants[id].Statements {
				last, _, err := s.lastScheduled(ctx, id+"@"+rail, date)
				if err != nil {
					return nil, err
				}
				h.Overdue = h.Overdue || last.State == ops.ReconciliationFailed
			}
		}
		all = append(all, h)
	}
	return all, nil
}
