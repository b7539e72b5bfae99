package badday

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"
)

const (
	// refuseAfter is how long a node may still accept payments for a place that it shows as down.
	refuseAfter = 3 * time.Second
	// trialEvery is how often it may then accept one, to learn whether only its probe is broken.
	trialEvery = 5 * time.Minute
)

// sighting is a node's own statement that a place is down.
type sighting struct {
	node, place  string
	at, failedAt time.Time
}

// watchPlaces records what the nodes show as down, until ctx ends.
func (c *callers) watchPlaces(ctx context.Context) {
	for c.sleep(refuseAfter) && ctx.Err() == nil {
		var page struct {
			Items []struct {
				TenantID, Rail, State string
				LastErrorAt           time.Time
			}
		}
		got := c.do(Operator, http.MethodGet, "/api/v1/places", "", nil)
		if got.decode(&page) != nil { // the outage may include the node
			continue
		}
		c.mu.Lock()
		for _, p := range page.Items {
			if p.State == "down" {
				c.sightings = append(c.sightings, sighting{got.node, cmp.Or(p.Rail, p.TenantID), time.Now(), p.LastErrorAt})
			}
		}
		c.mu.Unlock()
	}
}

// acceptedKnowingly returns the collections that a node accepted during a total outage that it knew of, except for its trials.
func (c *callers) acceptedKnowingly(payments []*payment, troubles []trouble) map[*payment]bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	inOrder := slices.SortedFunc(slices.Values(payments), func(a, b *payment) int { return a.accepted.Compare(b.accepted) })
	found := map[*payment]bool{}
	for _, t := range troubles {
		lastTrial := map[string]time.Time{} // by node
		for _, p := range inOrder {
			affected := t.total && slices.Contains(p.places(), t.place) && t.overlaps(period{p.accepted, p.accepted})
			knew := func(s sighting) bool {
				return s.node == p.node && s.place == t.place && !s.failedAt.Before(t.from) && p.accepted.Sub(s.at) >= refuseAfter
			}
			switch {
			case p.kind != prompt, !affected, !slices.ContainsFunc(c.sightings, knew):
			case p.accepted.Sub(lastTrial[p.node]) >= trialEvery:
				lastTrial[p.node] = p.accepted
			default:
				found[p] = true
			}
		}
	}
	return found
}
