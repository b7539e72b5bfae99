package config

import (
	"slices"
	"testing"
)

func TestLongValuesAreWrappedAfterCommas(t *testing.T) {
	got := Shown{Value: []any{"one", "two", "a-value-longer-than-a-line", "three"}}.Lines(12)
	if want := []string{"[one, two, ", "a-value-longer-than-a-line, ", "three]"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
