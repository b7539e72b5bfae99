package gate

import "time"

// kindTrialEvery is how often one operation goes out although its kind is down. Each trial risks an unknown outcome.
const kindTrialEvery = 20 * time.Second

// partialOutages finds a kind of operation that fails while others succeed, such as a provider's prompts. Each success of another
// kind ends the place's own streak, so the place would never be down, and every new prompt would end in doubt.
type partialOutages map[string]*kindStreak

// kindStreak is a run of failed sends of one kind.
type kindStreak struct {
	failures int
	// othersWork is true once a send of another kind has succeeded during the run.
	othersWork          bool
	failedAt, nextTrial time.Time
}

func (s *kindStreak) isDown(now time.Time) bool {
	return s != nil && !s.nextTrial.IsZero() && now.Sub(s.failedAt) < rareTrialEvery
}

func (p partialOutages) anyDown(now time.Time) bool {
	for _, s := range p {
		if s.isDown(now) {
			return true
		}
	}
	return false
}

func (p partialOutages) admits(call Call, now time.Time) bool {
	s := p[call.Kind]
	return call.Effect != Begin || !s.isDown(now) || !now.Before(s.nextTrial)
}

func (p partialOutages) noteTrial(call Call, now time.Time) {
	if s := p[call.Kind]; call.Effect == Begin && s.isDown(now) {
		s.nextTrial = now.Add(kindTrialEvery)
	}
}

func (p partialOutages) succeed(call Call) {
	if call.Effect == Read {
		return
	}
	delete(p, call.Kind)
	for _, s := range p {
		s.othersWork = true
	}
}

// fail counts a failure, and reports whether it concerns only its kind. An account system can always give the outcome of a
// request, so its failures need no such care.
func (p partialOutages) fail(call Call, now time.Time) (onlyItsKind bool) {
	if !call.OnRail || call.Effect != Begin {
		return false
	}
	s := p[call.Kind]
	if s == nil || now.Sub(s.failedAt) >= rareTrialEvery {
		s = &kindStreak{}
		p[call.Kind] = s
	}
	s.failures++
	s.failedAt = now
	if s.othersWork && s.failures >= downAfter {
		s.nextTrial = now.Add(kindTrialEvery)
	}
	return s.isDown(now)
}
