package rowmatch

import (
	"cmp"
	"slices"
)

// maxSteps bounds a search, because the subset sum problem is NP-complete. A search that ends early proves nothing.
const maxSteps = 200_000

// subsets is a depth-first search for up to two sets of members with a total.
type subsets struct {
	// members are sorted by falling amount, and rest[i] is the total of members[i:].
	members []Member
	rest    []int64
	// count is the size that a set must have; 0 for any.
	count int

	first        []Member
	found, steps int
}

func findSubsets(members []Member, total int64, count int) *subsets {
	s := &subsets{members: slices.Clone(members), rest: make([]int64, len(members)+1), count: count}
	slices.SortFunc(s.members, func(a, b Member) int { return cmp.Compare(b.Amount.Minor, a.Amount.Minor) })
	for i, m := range slices.Backward(s.members) {
		s.rest[i] = s.rest[i+1] + m.Amount.Minor
	}
	s.extend(make([]Member, 0, len(members)), 0, total)
	return s
}

func (s *subsets) isUnique() bool { return s.found == 1 && s.steps < maxSteps }

func (s *subsets) isImpossible() bool { return s.found == 0 && s.steps < maxSteps }

func (s *subsets) extend(chosen []Member, from int, missing int64) {
	isFull := s.count != 0 && len(chosen) == s.count
	if missing == 0 && (s.count == 0 || isFull) {
		if s.found++; s.found == 1 {
			s.first = slices.Clone(chosen)
		}
	}
	if missing <= 0 || isFull {
		return
	}
	for i := from; s.rest[i] >= missing && s.found < 2 && s.steps < maxSteps; i++ {
		s.steps++
		s.extend(append(chosen, s.members[i]), i+1, missing-s.members[i].Amount.Minor)
	}
}
