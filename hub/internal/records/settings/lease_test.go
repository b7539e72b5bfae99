package settings

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestAPaymentWaitsForTheLease(t *testing.T) {
	const never = time.Hour
	for _, c := range []struct {
		name                    string
		age, renewedIn, waitFor time.Duration
		want                    error
	}{
		{"a valid lease", 2 * time.Second, never, 0, nil},
		{"a failover", 3 * time.Second, 5 * time.Second, 5 * time.Second, nil},
		{"the start of an outage", 3 * time.Second, never, 8 * time.Second, ErrOutdated},
		{"a long outage", time.Minute, never, 2 * time.Second, ErrOutdated},
		{"the end of a long outage", time.Minute, time.Second, time.Second, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			var lease Lease
			began := time.Now()
			lease.Renew(began.Add(-c.age))
			defer time.AfterFunc(c.renewedIn, func() { lease.Renew(time.Now()) }).Stop()
			if err := lease.Check(began.Add(-c.age)); err != nil {
				t.Errorf("%s: an open payment gets %v", c.name, err)
			}
			err := lease.Await(t.Context())
			if waited := time.Since(began).Truncate(time.Second); !errors.Is(err, c.want) || waited != c.waitFor {
				t.Errorf("%s: got %v after %v, want %v after %v", c.name, err, waited, c.want, c.waitFor)
			}
		})
	}
}
