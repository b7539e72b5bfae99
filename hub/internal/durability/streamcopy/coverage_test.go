package streamcopy

import (
	"slices"
	"testing"
)

func TestGapsAreWhatNoNodeHas(t *testing.T) {
	got := Gaps([]Span{{"audit-1", 31, 40, 9}, {"audit-1", 1, 20, 1}, {"audit-1", 5, 10, 2}, {"audit-1", 41, 50, 10}, {"audit-2", 8, 9, 3}})
	if want := []Span{{"audit-1", 21, 30, 9}, {"audit-2", 1, 7, 3}}; !slices.Equal(got, want) {
		t.Errorf("the gaps are %v, want %v", got, want)
	}
}
