package badday

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

type count string

const (
	wrongMoney       count = "wrong money"
	wrongStatus      count = "wrong status"
	needlessFailures count = "needless failures"
	needlessDoubt    count = "needless doubt"
	bystanders       count = "bystanders"
	shutOut          count = "shut out"
	stuck            count = "stuck"
	unexplained      count = "unexplained"
	// Only [Score.checkShares] raises these.
	overRefused count = "over-refused"
	untested    count = "untested"
)

var counts = []count{
	wrongMoney, wrongStatus, needlessFailures, needlessDoubt, bystanders, shutOut, stuck, unexplained, overRefused, untested,
}

// maxRefused is the percentage of requests that a bad day may refuse. Each repetition counts.
const maxRefused = 65

// Score is the result of a day.
type Score struct {
	began    time.Time
	troubles []trouble
	findings map[count][]string
	// last is the payment that has kept the day going longest.
	last *payment

	payments, committed, unattended, repeated int64
	requests, refused                         int64
	openMessages, matchedByHand               int
	// ordinary counts the day's traffic, and the others are parts of it.
	ordinary, possibleBystanders, throughV1 int64
}

func (s *Score) add(c count, finding string) { s.findings[c] = append(s.findings[c], finding) }

func (s *Score) addPayment(p *payment, reasons map[count]string) {
	s.payments++
	if s.last == nil || p.listed.EndedAt > s.last.listed.EndedAt {
		s.last = p
	}
	if p.listed.State == committed {
		s.committed++
	}
	if p.unattended.final() {
		s.unattended++
	}
	if len(p.refusals) > 0 {
		s.repeated++
	}
	for c, reason := range reasons {
		if reason != "" {
			s.add(c, reason+": "+s.story(p))
		}
	}
}

func (s *Score) addShares(p *payment, couldBeBystander bool) {
	if !p.ordinary {
		return
	}
	s.ordinary++
	if couldBeBystander {
		s.possibleBystanders++
	}
	if p.throughV1 {
		s.throughV1++
	}
}

// checkShares bounds the shares of a whole day. They mean nothing for a short one that consists of its event.
func (s *Score) checkShares() *Score {
	if 100*s.refused > maxRefused*s.requests {
		s.add(overRefused, fmt.Sprintf("%d of %d requests were refused, which is over %d%%", s.refused, s.requests, maxRefused))
	}
	if 2*s.possibleBystanders < s.ordinary {
		s.add(untested, fmt.Sprintf("only %d of %d payments could count as bystanders", s.possibleBystanders, s.ordinary))
	}
	if 2*s.throughV1 <= s.ordinary {
		s.add(untested, fmt.Sprintf("only %d of %d payments went through /v1", s.throughV1, s.ordinary))
	}
	return s
}

// String returns the counts and the shares in one line.
func (s *Score) String() string {
	var parts []string
	for _, c := range counts {
		parts = append(parts, fmt.Sprint(c, " ", len(s.findings[c])))
	}
	const format = "%s; %d of %d payments committed, %d%% ended without an operator, %d%% were refused at first, " +
		"%d%% of %d requests refused, %d messages open, %d rows matched by hand; " +
		"of the traffic, %d%% went through /v1 and %d%% could count as bystanders"
	return fmt.Sprintf(format, strings.Join(parts, ", "), s.committed, s.payments, 100*s.unattended/max(s.payments, 1),
		100*s.repeated/max(s.payments, 1), 100*s.refused/max(s.requests, 1), s.requests, s.openMessages, s.matchedByHand,
		100*s.throughV1/max(s.ordinary, 1), 100*s.possibleBystanders/max(s.ordinary, 1))
}

// Expect logs the score and the events, and fails the test with the story of each counted payment.
func (s *Score) Expect(t *testing.T) {
	t.Helper()
	t.Logf("score of %s: %v", t.Name(), s)
	for _, e := range s.troubles {
		t.Logf("event from %v to %v: %s %s", s.clock(e.from), s.clock(e.to), e.place, e.what)
	}
	if s.last != nil {
		t.Log("the last to end was a", s.story(s.last))
	}
	for _, c := range counts {
		for _, finding := range s.findings[c] {
			t.Errorf("%s: %s", c, finding)
		}
	}
}

func (s *Score) clock(t time.Time) time.Duration { return t.Sub(s.began).Round(100 * time.Millisecond) }

func (s *Score) story(p *payment) string {
	var story strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&story, "\n"+format, args...) }
	fmt.Fprintf(&story, "%s from %s to %s", p.kind, p.from.place, p.to.place)
	if p.inBatch {
		story.WriteString(" in a batch")
	}
	line("%v: %d KES requested, payment %s", s.clock(p.sent), p.shillings, p.listed.TransactionID)
	if n := len(p.refusals); n > 0 {
		last := p.refusals[n-1]
		line("%v: refusal %d, with %d %s", s.clock(last.at), n, last.status, strings.TrimSpace(last.body))
	}
	for _, c := range p.calls {
		line("%v: %s got a %s, and gave the status %d at %v", s.clock(c.from), c.place, c.operation, c.status, s.clock(c.to))
	}
	if p.decision != "" {
		line("it was in doubt (%s), and the operator decided %s", p.unattended.Reason, p.decision)
	}
	line("%v: %s %q, operations %v", s.clock(p.life().to), p.listed.State, p.listed.Reason, p.listed.Details.Movements)
	line("entries %v, holds %v, webhooks %v", p.entries, p.holds, p.webhooks)
	return story.String()
}
