package gateway

import (
	"math"
	"sync"
	"time"
)

// shares counts each tenant's recently admitted creations. Shedding only the tenants near the top approximates max-min fairness without
// knowing the capacity. The zero value is ready.
type shares struct {
	mu       sync.Mutex
	admitted map[string]float64
	busiest  float64 // the largest count
	decayed  time.Time
}

const (
	// shareHalfLife is long enough that a tenant still counts as busy while it is shed and its backlog drains.
	shareHalfLife = 5 * time.Second
	// fairShare is the part of the busiest tenant's count up to which another tenant is spared. Equally busy ones must all be shed.
	fairShare = 0.75
	// maxTenants bounds the memory, because clients choose the names. Further tenants are never spared.
	maxTenants = 10_000
)

func (s *shares) add(tenant string, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.decay(now)
	if s.admitted == nil {
		s.admitted = map[string]float64{}
	}
	if s.tracks(tenant) {
		s.admitted[tenant]++
		s.busiest = max(s.busiest, s.admitted[tenant])
	}
}

// below reports whether one more creation leaves a tenant within its fair share.
func (s *shares) below(tenant string, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.decay(now)
	return s.tracks(tenant) && s.admitted[tenant]+1 <= fairShare*s.busiest
}

func (s *shares) tracks(tenant string) bool {
	return s.admitted[tenant] > 0 || len(s.admitted) < maxTenants
}

func (s *shares) decay(now time.Time) {
	elapsed := now.Sub(s.decayed)
	if elapsed < time.Second {
		return
	}
	factor := math.Exp2(-elapsed.Seconds() / shareHalfLife.Seconds())
	s.busiest, s.decayed = s.busiest*factor, now
	for tenant := range s.admitted {
		if s.admitted[tenant] *= factor; s.admitted[tenant] < 0.5 {
			delete(s.admitted, tenant)
		}
	}
}
