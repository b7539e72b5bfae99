package export

import (
	"errors"
	"fmt"
	"testing"
)

func TestOnlyAConfirmedLeaderFindsAnotherLog(t *testing.T) {
	found := fmt.Errorf("record 3: %w", &OtherLogError{Position: 7, Time: 100})
	for name, c := range map[string]struct {
		results    []error
		leadership error
		restored   *Restored
		want       int64
	}{
		"a leader":                       {results: []error{found}, want: 7},
		"a deposed leader":               {results: []error{found}, leadership: errors.New("not the leader")},
		"a store from before a restore":  {results: []error{found}, restored: &Restored{Time: 101}},
		"a store from after a restore":   {results: []error{found}, restored: &Restored{Time: 99}, want: 7},
		"a store that then goes down":    {results: []error{found, errors.New("refused")}, want: 7},
		"a store that is then corrected": {results: []error{found, nil}},
	} {
		config := Config{Comparison: new(Comparison), Restored: c.restored, ConfirmLeadership: func() error { return c.leadership }}
		witness := line{config: config, entry: Entry{ID: "witness", IsWitness: true}}
		config.Comparison.Expect("witness")
		for _, result := range c.results {
			witness.compare(result)
		}
		isOpening, got := config.Comparison.verdict("witness")
		if obstacle := config.Comparison.obstacle("audit"); isOpening || got != c.want || (obstacle != nil) != (c.want > 0) {
			t.Errorf("%s: opening %t, another log at %d, obstacle %v", name, isOpening, got, obstacle)
		}
	}
}
