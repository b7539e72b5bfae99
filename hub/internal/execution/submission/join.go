package submission

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// The entries of a gathering's list. entryJoined is followed by a reference, and what comes after entryCut does not count.
const (
	entryJoined = "+"
	entryCut    = "cut"
)

// candidate leads to a payout. A list may have it twice, or after it has stopped waiting: only the payment's journal decides.
type candidate struct {
	Reference string `json:"reference,omitempty"`
	// Key is that of the payment, if it is not the usual one.
	Key sdk.OnceKey `json:"onceKey,omitzero"`
}

func (q *Queue) keyOf(c candidate) sdk.OnceKey {
	id, _, _ := strings.Cut(c.Reference, ":")
	return cmp.Or(c.Key, sdk.OnceKey{Tenant: q.on.Place.Tenant, API: journal.APITransfer, Key: id})
}

// gathering counts this node's joins, so that a full submission gets a successor before it is closed.
type gathering struct {
	id    string
	joins int
	// over is true once it is known to be closed.
	over bool
}

// maxGatherings bounds the memory of past batches.
const maxGatherings = 1000

// Join implements executor.Submissions.
func (s *Service) Join(ctx context.Context, p *payment.Payment, o *payment.Operation) (string, error) {
	q := s.Find(p.PlaceOf(o))
	if q == nil {
		return "", ErrNoSubmissions
	}
	if id := o.Member.Gathering; id != "" {
		if gathers, err := q.gathers(ctx, id); gathers || err != nil {
			return id, err
		}
	}
	group := Group{Currency: p.Leg(o.Leg).Amount.Currency}
	if rejected, _ := payment.Shortage(p, o); rejected == nil { // further attempts come one by one, long after their batch was fed
		group.Batch = p.Terms.BatchID
	}
	return q.join(ctx, group, p, o)
}

// Suspect implements executor.Submissions.
func (s *Service) Suspect(ctx context.Context, p *payment.Payment, o *payment.Operation) (string, error) {
	q := s.Find(p.PlaceOf(o))
	if q == nil {
		return "", ErrNoSubmissions
	}
	former, err := q.idAtProvider(ctx, cmp.Or(o.Member.Submission, o.Member.Gathering))
	if err != nil {
		return "", err
	}
	return q.join(ctx, Group{Currency: p.Leg(o.Leg).Amount.Currency, Suspect: true, Former: former}, p, o)
}

// idAtProvider returns the id under which the members of a submission may have been sent. One that an earlier restore has made was never
// sent, so the provider would deny having it, and the operator would pay its members again.
func (q *Queue) idAtProvider(ctx context.Context, id string) (string, error) {
	if id == "" {
		return "", nil
	}
	s, err := q.read(ctx, id)
	switch {
	case errors.Is(err, ErrNotFound):
		return id, nil
	case err != nil:
		return "", err
	case s.group.Suspect:
		return s.group.Former, nil
	}
	return id, nil
}

// Follows implements executor.Submissions.
func (s *Service) Follows(ctx context.Context, at payment.Place, id string) (bool, error) {
	q := s.Find(at)
	if q == nil {
		return false, nil
	}
	_, err := q.capabilities(ctx)
	var current *state
	if err == nil {
		current, err = q.current(ctx, id)
	}
	if errors.Is(err, ErrNoSubmissions) || errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil && !current.ended && !current.abandoned(), err
}

// gathers reports whether a submission is not closed yet.
func (q *Queue) gathers(ctx context.Context, id string) (bool, error) {
	s, err := q.read(ctx, id)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil && !s.closed, err
}

// join lists a payout first, and then checks that the gathering is not closed. The sealing does the opposite, so one sees the other.
func (q *Queue) join(ctx context.Context, group Group, p *payment.Payment, o *payment.Operation) (string, error) {
	can, err := q.capabilities(ctx)
	if err != nil {
		return "", err
	}
	if group.Epoch, err = q.epoch(ctx); err != nil {
		return "", err
	}
	var listed candidate
	if key := entry.KeyOf(p.Terms); key != q.keyOf(candidate{Reference: o.Reference}) {
		listed.Key = key
	}
	for {
		g, err := q.takeSeat(ctx, group, maxSize(can))
		if err != nil {
			return "", err
		}
		if err := q.register(apiJoined, g.id).Append(ctx, sdk.Append{Name: entryJoined + o.Reference, Variables: listed}); err != nil {
			return "", err
		}
		if gathers, err := q.gathers(ctx, g.id); gathers || err != nil {
			return g.id, err
		}
		q.gatheringsMu.Lock()
		g.over = true
		q.gatheringsMu.Unlock()
	}
}

func maxSize(can rail.Capabilities) int {
	return cmp.Or(can.Submissions.MaxSize, rail.MaxSubmissionSize)
}

// takeSeat returns the gathering of a group, and opens one if there is none with room.
func (q *Queue) takeSeat(ctx context.Context, group Group, size int) (*gathering, error) {
	for {
		q.gatheringsMu.Lock()
		g := q.gatherings[group]
		hasRoom := g != nil && !g.over && g.joins < size
		if hasRoom {
			g.joins++
		}
		q.gatheringsMu.Unlock()
		if hasRoom {
			return g, nil
		}
		if err := q.findSuccessor(ctx, group, g); err != nil {
			return nil, err
		}
	}
}

// findSuccessor replaces a gathering, which may be nil, with the latest one of its group.
func (q *Queue) findSuccessor(ctx context.Context, group Group, previous *gathering) error {
	all, err := q.listings(ctx)
	if err != nil {
		return err
	}
	var latest string
	for _, l := range slices.Backward(all) {
		if l.Group == group {
			latest = l.ID
			break
		}
	}
	if latest == "" || previous != nil && previous.id == latest {
		return q.open(ctx, group, latest)
	}
	gathers, err := q.gathers(ctx, latest)
	if err != nil {
		return err
	}
	q.gatheringsMu.Lock()
	defer q.gatheringsMu.Unlock()
	if q.gatherings[group] == previous {
		if len(q.gatherings) >= maxGatherings {
			clear(q.gatherings)
		}
		q.gatherings[group] = &gathering{id: latest, over: !gathers}
	}
	return nil
}

// candidates returns the list of a gathering without repeats, and the time of its last entry.
func (q *Queue) candidates(ctx context.Context, id string) (all []candidate, last time.Time, err error) {
	entries, err := q.register(apiJoined, id).Read(ctx)
	seen := map[string]bool{}
	for _, e := range entries {
		if e.Name == entryCut {
			break
		}
		reference, isJoin := strings.CutPrefix(e.Name, entryJoined)
		if !isJoin || seen[reference] {
			continue
		}
		c := candidate{Reference: reference}
		if err := json.Unmarshal(e.Variables, &c); err != nil {
			return nil, last, err
		}
		all, last, seen[reference] = append(all, c), e.At, true
	}
	return all, last, err
}
