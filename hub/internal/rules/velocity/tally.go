package velocity

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
)

// The names of the entries of a segment. Those after the seal do not count.
const (
	entryCarried  = "carried"
	entryClaim    = "claim"
	entryOutcomes = "outcomes"
	entrySeal     = "seal"
)

// claim has its own limits, so that a change of the settings does not change which earlier claims count.
type claim struct {
	Payment sdk.OnceKey  `json:"payment"`
	Amount  money.Amount `json:"amount"`
	Limits  []Limit      `json:"limits,omitempty"`
}

// outcomes are payments that were found to be final. The aborted ones no longer count, and none is looked up again.
type outcomes struct {
	Aborted   []sdk.OnceKey `json:"aborted,omitempty"`
	Committed []sdk.OnceKey `json:"committed,omitempty"`
}

// carried is what a segment takes over. The totals include the open claims.
type carried struct {
	Counts map[money.Currency]int   `json:"counts"`
	Sums   map[money.Currency]int64 `json:"sums"`
	Open   []claim                  `json:"open,omitempty"`
	// Returns are those that the totals have, so that none is subtracted twice.
	Returns []string `json:"returns,omitempty"`
}

// tally is the fold of a segment.
type tally struct {
	carried
	counted   map[sdk.OnceKey]money.Amount
	committed map[sdk.OnceKey]bool
	// length counts its claims and outcomes. filler is the payment whose claim has filled it.
	length         int
	filler         sdk.OnceKey
	opened, sealed bool
}

const minSegment = 32

// capacity grows with the open claims, because a seal looks each of them up.
func (t *tally) capacity() int { return max(minSegment, len(t.Open)) }

func fold(entries []sdk.JournalEntry) (t *tally, err error) {
	t = &tally{
		carried: carried{Counts: map[money.Currency]int{}, Sums: map[money.Currency]int64{}},
		counted: map[sdk.OnceKey]money.Amount{}, committed: map[sdk.OnceKey]bool{},
	}
	for _, e := range entries {
		var c claim
		var final outcomes
		switch e.Name {
		case entryCarried:
			err = errors.Join(err, json.Unmarshal(e.Variables, &t.carried))
			t.opened = true
			for _, open := range t.Open {
				t.counted[open.Payment] = open.Amount
			}
		case entryClaim:
			err = errors.Join(err, json.Unmarshal(e.Variables, &c))
			t.add(c)
		case entryOutcomes:
			err = errors.Join(err, json.Unmarshal(e.Variables, &final))
			t.settle(final)
		case entryReturned:
			var r returned
			err = errors.Join(err, json.Unmarshal(e.Variables, &r))
			t.free(r)
		case entrySeal:
			t.sealed = true
			return t, err
		}
	}
	return t, err
}

func (t *tally) fits(c claim) bool {
	all := 0
	for _, count := range t.Counts {
		all += count
	}
	return !slices.ContainsFunc(c.Limits, func(l Limit) bool {
		count := all
		if l.Currency != "" {
			count = t.Counts[l.Currency]
		}
		tooMany := l.Count > 0 && count >= l.Count
		tooMuch := l.Minor > 0 && c.Amount.Minor > l.Minor-t.Sums[l.Currency]
		return l.covers(c.Amount) && (tooMany || tooMuch)
	})
}

func (t *tally) add(c claim) {
	t.length++
	if _, counts := t.counted[c.Payment]; counts || !t.fits(c) {
		return
	}
	t.counted[c.Payment] = c.Amount
	t.Counts[c.Amount.Currency]++
	t.Sums[c.Amount.Currency] += c.Amount.Minor
	if t.length >= t.capacity() && t.filler == (sdk.OnceKey{}) {
		t.filler = c.Payment
	}
}

func (t *tally) settle(final outcomes) {
	t.length++
	for _, key := range final.Committed {
		t.committed[key] = true
	}
	for _, key := range final.Aborted {
		if amount, counts := t.counted[key]; counts {
			delete(t.counted, key)
			t.Counts[amount.Currency]--
			t.Sums[amount.Currency] -= amount.Minor
		}
	}
}

func (t *tally) marks() (opened, sealed bool) { return t.opened, t.sealed }

// next keeps only its part of the totals of a committed payment.
func (t *tally) next() any {
	next := carried{Counts: t.Counts, Sums: t.Sums, Returns: t.Returns}
	for key, amount := range t.counted {
		if !t.committed[key] {
			next.Open = append(next.Open, claim{Payment: key, Amount: amount})
		}
	}
	return next
}
