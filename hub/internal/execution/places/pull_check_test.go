package places

import (
	"context"
	"log/slog"
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
)

// lister is a rail whose pulls always return the same payments.
type lister struct {
	rail.Rail
	from   time.Time
	listed []rail.Incoming
}

func (l lister) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{ListsFrom: l.from}, nil
}

func (l lister) Received(context.Context, time.Time, time.Time) ([]rail.Incoming, error) {
	return l.listed, nil
}

func TestAPullThatFindsNoKnownPaymentIsAFault(t *testing.T) {
	known := []rail.Incoming{{ProviderReference: "A"}, {ProviderReference: "B"}, {ProviderReference: "C"}}
	began := time.Unix(2e9, 0)
	earlier := began.Add(-time.Hour)
	for name, c := range map[string]struct {
		rail   lister
		after  time.Duration
		faulty bool
	}{
		"it lists nothing":        {lister{from: earlier}, listedWithin, true},
		"it lists other payments": {lister{from: earlier, listed: []rail.Incoming{{ProviderReference: "X"}}}, listedWithin, true},
		"it lists them":           {lister{from: earlier, listed: known}, listedWithin, false},
		"it may still list them":  {lister{from: earlier}, time.Minute, false},
		"pulls are off":           {lister{}, listedWithin, false},
		"pulls begin later":       {lister{from: began.Add(time.Minute)}, listedWithin, false},
	} {
		now := began
		on := &Configured{Rail: c.rail, Now: func() time.Time { return now }, Log: slog.Default()}
		on.listener = http.NotFoundHandler()
		intake := Intake{Receive: func(context.Context, *Configured, rail.Incoming) error { return nil }}
		for _, in := range known {
			if err := (hub{on, intake}).Receive(t.Context(), in); err != nil {
				t.Fatal(err)
			}
		}
		now = now.Add(c.after)
		_ = on.Recover(t.Context(), intake) // Some of the rails fail on purpose.
		if missed, faulty := on.Pulls.Missed(); faulty != c.faulty {
			t.Errorf("%s: %d were missed, and faulty is %t", name, missed, faulty)
		}
	}
}
