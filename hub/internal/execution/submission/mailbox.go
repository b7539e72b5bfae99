package submission

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/platform/retry"
)

// auditTime is how long the payments of a restored hub get to find the payouts that their journals lack.
const auditTime = 3 * time.Minute

// fetchGrace is how long a file that cannot be fetched holds up the settlements, because it may reject some of their members.
const fetchGrace = time.Hour

// fetched is a file whose responses are handled, apart from their settlements.
type fetched struct {
	file rail.File
	handling
}

// mailbox polls a rail's files.
type mailbox struct {
	*Queue
	// handled has the files that need nothing more, and givenUp those that no settlement waits for any longer.
	handled, givenUp map[string]bool
	// retryAt has the files that did not fit at first after a restore.
	retryAt map[string]time.Time
	// settling has the files that call a submission done, until all others are read.
	settling map[string]*fetched
}

func (q *Queue) pollMailbox(ctx context.Context, every time.Duration) {
	m := mailbox{q, map[string]bool{}, map[string]bool{}, map[string]time.Time{}, map[string]*fetched{}}
	for {
		if err := contain(func() error { return m.poll(ctx) }); err != nil && ctx.Err() == nil {
			q.on.Gate.NoteError("its responses cannot be fetched: " + shorten(err.Error()))
			q.on.Log.Warn("a rail's responses cannot be fetched", "error", err)
		}
		if !retry.Sleep(ctx, every) {
			return
		}
	}
}

func (m mailbox) poll(ctx context.Context) error {
	restore, err := restored.Last(ctx, m.on.Engine)
	if err != nil || restore.AwaitsRecovery { // the recovery may replace what a response would add to a journal
		return err
	}
	names, isOffered, err := m.files.list(ctx)
	if err != nil {
		return err
	}
	wasRestored, hasReadAll := !restore.At.IsZero(), true
	for _, name := range names {
		isDue := !m.handled[name] && m.settling[name] == nil && !m.on.Now().Before(m.retryAt[name])
		if !isDue || ctx.Err() != nil {
			continue
		}
		if failure := m.fetch(ctx, name, wasRestored); failure != nil { // one bad file must not hold up the others
			isLost := errors.Is(failure, errNotFetched) && !isOffered[name]
			err = cmp.Or(m.giveUpIfOverdue(ctx, name, isLost), err, failure)
			hasReadAll = hasReadAll && m.givenUp[name]
		}
	}
	if !hasReadAll || ctx.Err() != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(m.settling)) {
		err = cmp.Or(err, m.finish(ctx, name, m.settling[name], wasRestored))
		delete(m.settling, name)
	}
	return err
}

// giveUpIfOverdue treats a file that is still not fetched as an unreadable one. Unless it is lost, later polls try it again.
func (m mailbox) giveUpIfOverdue(ctx context.Context, name string, isLost bool) error {
	listedAt := m.files.names.since(fileName{name})
	if listedAt.IsZero() || m.on.Now().Sub(listedAt) <= fetchGrace {
		return nil
	}
	if !m.givenUp[name] {
		if err := m.contestOpen(ctx, listedAt, &handling{}); err != nil {
			return err
		}
		const problem = "it cannot be fetched: get it from the provider, and upload it"
		if err := m.keep(ctx, rail.File{Name: name}, Exception{Cause: CauseUnreadable, Reason: problem}); err != nil {
			return err
		}
		m.givenUp[name] = true
	}
	if !isLost {
		return nil
	}
	return m.files.markHandled(ctx, name)
}

func (m mailbox) fetch(ctx context.Context, name string, wasRestored bool) (err error) {
	if m.handled[name], err = m.files.wasHandled(ctx, name); m.handled[name] || err != nil {
		return err
	}
	file, err := m.files.FetchFile(ctx, name)
	if err != nil {
		return err
	}
	f := &fetched{file: file}
	if err := m.readFile(ctx, file, &f.handling); err != nil {
		return err
	}
	if len(f.settlements) > 0 {
		m.settling[name] = f
		return nil
	}
	return m.finish(ctx, name, f, wasRestored)
}

func (m mailbox) finish(ctx context.Context, name string, f *fetched, wasRestored bool) error {
	if err := m.settle(ctx, &f.handling); err != nil {
		return err
	}
	if len(f.problems) > 0 {
		if wasRestored && m.retryAt[name].IsZero() {
			m.retryAt[name] = m.on.Now().Add(auditTime)
			return nil
		}
		if err := m.keep(ctx, f.file, f.exception()); err != nil {
			return err
		}
	}
	return m.files.markHandled(ctx, name)
}
