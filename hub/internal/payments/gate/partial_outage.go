package gate

import "time"

// kindTrialEvery is how often one operation goes out although its kind is down. Each trial risks an unknown outcome.
const kindTrialEvery = 20 * time.Second

// partialOutages finds a kind of call that fails while others succeed, such as a provider's prompts or its status queries. With much
// other traffic the place would never be down, and every new prompt would end in doubt. With little, it would be down for all.
type partialOutages map[string]*kindStreak

// kindStreak is a run of failed calls of one kind.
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
	delete(p, call.Kind)
	if call.Effect != Read {
		p.tellOthers(call.Kind, true)
	}
}

func (p partialOutages) tellOthers(kind string, works bool) {
	for other, s := range p {
		if other != kind {
			s.othersWork = works
		}
	}
}

// fail counts a failure, and reports whether it concerns only its kind. An account system can always give the outcome of a
// request, so its failures need no such care.
func (p partialOutages) fail(call Call, now time.Time) (onlyItsKind bool) {
	if !call.OnRail || call.Kind == "" {
		return false
	}
	if call.Effect != Repeat { // the copies of one bad request must not hold back its kind
		p.count(call, now)
	}
	s := p[call.Kind]
	return s.isDown(now) && s.othersWork
}

func (p partialOutages) count(call Call, now time.Time) {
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
	if call.Effect == Begin && s.failures == downAfter { // the outage may have spread to the whole place
		p.tellOthers(call.Kind, false)
	}
}
