package rowmatch

import (
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
)

// Standing says how likely a provider's debit for a submission is to leave a member out.
type Standing int

// The standings, in the order of that likelihood.
const (
	Accepted Standing = iota
	Unclear
	Rejected
)

// Member is a payout of a submission.
type Member struct {
	// Reference is that of its operation.
	Reference string
	Amount    money.Amount
	Standing  Standing
	// HasFailed is true if its payment has ever been ABORTED. A bank may credit it back, and pay it later by a second debit.
	HasFailed bool
}

// Sum is a row that names a submission.
type Sum struct {
	// Amount is negative for a debit. Count is the number of payouts that the provider states for it, or 0.
	Amount money.Amount
	Count  int
	// InCreditText is true if [CreditText] is its only evidence.
	InCreditText bool
	// Approved is true if operators have approved its suggested reading.
	Approved bool
}

func (s Sum) size() int64 { return max(s.Amount.Minor, -s.Amount.Minor) }

func (s Sum) allows(count int) bool { return s.Count == 0 || s.Count == count }

// Verdict says whether a sum counts.
type Verdict int

// The verdicts.
const (
	Unexplained Verdict = iota
	Suggested
	Proved
)

// Reading is what a sum stands for. Members are set only if it is proved. If several debits are proved only together, the last one has
// all their members.
type Reading struct {
	Verdict Verdict
	Members []Member
}

// MaxSums is how many sums of a submission are searched for their members. A further one counts only as the total.
const MaxSums = 40

// Sums returns a reading for each sum of one submission. The sums must be oldest first. A member is in at most one debit and one credit.
func Sums(sums []Sum, members []Member) []Reading {
	readings := make([]Reading, len(sums))
	debits := division{members: members, left: members}
	hasStood := func(m Member) bool { return m.Standing != Rejected && !m.HasFailed }
	credits := division{members: members, left: slices.DeleteFunc(slices.Clone(members), hasStood)}
	for i, sum := range sums {
		switch {
		case len(members) == 0, sum.Amount.Currency != members[0].Amount.Currency:
		case sum.Amount.Minor < 0:
			debits.open = append(debits.open, openSum{sum, &readings[i]})
		case sum.Amount.Minor > 0 && i < MaxSums:
			credits.readCredit(openSum{sum, &readings[i]})
		}
	}
	debits.readWhole()
	debits.open = debits.open[:min(len(debits.open), MaxSums)]
	debits.readCounted()
	debits.readTogether()
	return readings
}

// division gives the members of a submission to the sums of one direction.
type division struct {
	// left are the members that no sum has yet, and open are the debits without a reading.
	members, left []Member
	open          []openSum
}

type openSum struct {
	Sum
	reading *Reading
}

// prove gives some members to a sum, unless another sum has one of them.
func (d *division) prove(sum openSum, members []Member) bool {
	taken := make(map[string]bool, len(members))
	for _, m := range members {
		taken[m.Reference] = true
	}
	left := slices.DeleteFunc(slices.Clone(d.left), func(m Member) bool { return taken[m.Reference] })
	if len(left)+len(members) != len(d.left) {
		return false
	}
	d.left, *sum.reading = left, Reading{Proved, members}
	return true
}

// readWhole finds the first debit that is the submission's total. A bank may state the count of the file beside a net amount.
func (d *division) readWhole() {
	for i, sum := range d.open {
		covered := withTotal(d.members, sum.size())
		hasCount := sum.allows(len(covered)) || sum.allows(len(d.members))
		if covered != nil && hasCount && d.prove(sum, covered) {
			d.open = slices.Delete(d.open, i, i+1)
			return
		}
	}
}

// readCounted reads each debit whose amount and count fit only one set of members.
func (d *division) readCounted() {
	d.open = slices.DeleteFunc(d.open, func(sum openSum) bool {
		if sum.Count == 0 {
			return false
		}
		found := findSubsets(d.members, sum.size(), sum.Count)
		return found.isUnique() && d.prove(sum, found.first)
	})
}

// readTogether reads the earliest debits that add up to the remaining members. Two equal ones may also be one part that was executed
// twice, so they are only suggested.
func (d *division) readTogether() {
	var parts []openSum
	var total int64
	for _, sum := range d.open {
		if findSubsets(d.left, sum.size(), sum.Count).isImpossible() {
			continue
		}
		parts, total = append(parts, sum), total+sum.size()
		covered := withTotal(d.left, total)
		if covered == nil || !countsAddUp(parts, len(covered)) {
			continue
		}
		verdict := Proved
		if d.mayRepeat(parts) && slices.ContainsFunc(parts, func(s openSum) bool { return !s.Approved }) {
			verdict = Suggested
		}
		for _, part := range parts {
			part.reading.Verdict = verdict
		}
		if verdict == Proved {
			d.prove(sum, covered)
		}
		return
	}
}

// mayRepeat reports whether one of some debits may be a second execution of another, or of all that is proved already.
func (d *division) mayRepeat(parts []openSum) bool {
	proved := Sum{Count: len(d.members) - len(d.left)}
	proved.Amount.Minor = totalOf(d.members) - totalOf(d.left)
	earlier := []Sum{proved}
	for _, part := range parts {
		isEqual := func(s Sum) bool { return s.size() == part.size() && (s.Count == 0 || part.allows(s.Count)) }
		if slices.ContainsFunc(earlier, isEqual) {
			return true
		}
		earlier = append(earlier, part.Sum)
	}
	return false
}

func countsAddUp(parts []openSum, want int) bool {
	for _, part := range parts {
		if part.Count == 0 {
			return true
		}
		want -= part.Count
	}
	return want == 0
}

// readCredit gives a credit to rejected members. If paid members fit it too, it may be their return, and is only suggested.
func (d *division) readCredit(sum openSum) {
	anywhere := findSubsets(d.members, sum.size(), sum.Count)
	if anywhere.isUnique() && !sum.InCreditText {
		d.prove(sum, anywhere.first)
		return
	}
	rejected := findSubsets(withStandings(d.left, Rejected, Rejected), sum.size(), 0)
	if rejected.isImpossible() {
		rejected = findSubsets(d.left, sum.size(), 0)
	}
	switch {
	case !rejected.isUnique(), !sum.allows(len(rejected.first)):
	case sum.Approved:
		d.prove(sum, rejected.first)
	default:
		sum.reading.Verdict = Suggested
	}
}

// withTotal returns the members that have a total: all, all that are not rejected, or all that are accepted. Otherwise it returns nil.
func withTotal(members []Member, total int64) []Member {
	for _, worst := range []Standing{Rejected, Unclear, Accepted} {
		if covered := withStandings(members, Accepted, worst); totalOf(covered) == total {
			return covered
		}
	}
	return nil
}

func withStandings(members []Member, best, worst Standing) []Member {
	return slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return m.Standing < best || m.Standing > worst })
}

func totalOf(members []Member) (minor int64) {
	for _, m := range members {
		minor += m.Amount.Minor
	}
	return minor
}
