package rowmatch

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
)

const (
	operation = "0a1b2c3d-0000-4000-8000-000000000001:payout"
	short     = "0a1b2c3d000040008000000000000001p00"
	other     = "0a1b2c3d000040008000000000000002p00"
	file      = "S270102AAAAAAAAAAAAAA"
)

func euros(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "EUR"} }

func TestARowNamesAtMostOneThing(t *testing.T) {
	for _, c := range []struct {
		row  Row
		want Name
	}{
		{Row{[]string{file, strings.ToUpper(short)}, other, euros(-1)}, Name{operation, "", Declared}},
		{Row{nil, "WAGE-" + short + "_JAN " + short, euros(-1)}, Name{operation, "", DebitText}},
		{Row{nil, short, euros(1)}, Name{operation, "", CreditText}},
		{Row{[]string{strings.ToLower(file)}, "", euros(1)}, Name{"", file, Declared}},
		{Row{nil, short + " " + other, euros(-1)}, Name{}},
		{Row{[]string{short[:16]}, "X" + short, euros(-1)}, Name{}},
	} {
		if got := Identify(c.row); got != c.want {
			t.Errorf("%v names %v, want %v", c.row, got, c.want)
		}
	}
}

// membersOf takes negative amounts for the rejected members.
func membersOf(amounts ...int64) (members []Member) {
	for i, minor := range amounts {
		members = append(members, Member{Reference: fmt.Sprint(i), Amount: euros(max(minor, -minor))})
		if minor < 0 {
			members[i].Standing = Rejected
		}
	}
	return members
}

func TestASumCountsOnlyWithOneReading(t *testing.T) {
	sum := func(minor int64, count int) Sum { return Sum{Amount: euros(minor), Count: count} }
	approved := func(minor int64) Sum { return Sum{Amount: euros(minor), Approved: true} }
	paid, twoRejected, large := membersOf(1, 2, 3), membersOf(-1, -2, 3), membersOf(slices.Repeat([]int64{7, 7, 7, -7}, 5000)...)
	paidLate := membersOf(1, -1, 3)
	paidLate[0].HasFailed = true
	for _, c := range []struct {
		members []Member
		sums    []Sum
		// want has the number of each sum's members, ? if it is suggested, or - if it is unexplained.
		want string
	}{
		{paid, []Sum{sum(-6, 3), sum(-6, 3)}, "3 -"},
		{paid, []Sum{sum(-6, 2)}, "-"},
		{paid, []Sum{sum(-5, 0)}, "-"},
		{paid, []Sum{sum(-1, 1), sum(-5, 2), sum(-1, 1)}, "1 2 -"},
		{paid, []Sum{sum(-1, 0), sum(-5, 0)}, "0 3"},
		{paid, []Sum{sum(-3, 0), sum(-3, 0)}, "? ?"},
		{paid, []Sum{approved(-3), approved(-3)}, "0 3"},
		{paid, []Sum{sum(3, 1)}, "-"},
		{twoRejected, []Sum{sum(-3, 0), sum(-3, 0)}, "1 ?"},
		{twoRejected, []Sum{sum(-6, 3), sum(3, 2), sum(3, 2)}, "3 2 -"},
		{twoRejected, []Sum{sum(3, 0)}, "?"},
		{twoRejected, []Sum{sum(3, 1)}, "-"},
		{twoRejected, []Sum{approved(3)}, "2"},
		{paidLate, []Sum{{Amount: euros(2), InCreditText: true}}, "?"},
		{paidLate, []Sum{approved(1)}, "1"},
		{twoRejected, []Sum{{Amount: euros(1), InCreditText: true}}, "?"},
		{large, []Sum{sum(-7*8000, 8000), sum(-7*12000, 12000), sum(7*5000, 5000), sum(7001, 0)}, "0 20000 ? -"},
	} {
		var got []string
		for _, r := range Sums(c.sums, c.members) {
			got = append(got, map[Verdict]string{Unexplained: "-", Suggested: "?", Proved: fmt.Sprint(len(r.Members))}[r.Verdict])
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%v read as %v, want %s", c.sums, got, c.want)
		}
	}
}

func TestASuggestionNeedsASingleCandidate(t *testing.T) {
	cut, credit := Row{References: []string{short[:16]}, Amount: euros(-5)}, Row{Amount: euros(5)}
	for i, c := range []struct {
		rows     []Row
		expected []Expected
		want     []string
	}{
		{[]Row{cut, cut}, []Expected{{operation, euros(-5)}}, []string{operation, ""}},
		{[]Row{cut}, []Expected{{operation, euros(-6)}}, []string{""}},
		{[]Row{cut}, []Expected{{operation, euros(-5)}, {rail.ExpandReference(other), euros(-5)}}, []string{""}},
		{[]Row{credit}, []Expected{{operation, euros(5)}}, []string{operation}},
		{[]Row{credit, credit}, []Expected{{operation, euros(5)}}, []string{"", ""}},
	} {
		if got := Suggest(c.rows, c.expected); !slices.Equal(got, c.want) {
			t.Errorf("case %d suggests %q, want %q", i, got, c.want)
		}
	}
}
