package fineract

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment/admitted"
)

func TestAWriteThatQueuesTooLongForItsAccountIsBusy(t *testing.T) {
	for occupied, wantBusy := range map[time.Duration]bool{5 * time.Second: false, 9 * time.Second: true, time.Minute: true} {
		synctest.Test(t, func(t *testing.T) {
			c, accounts := &core{options: Options{Timeout: 8 * time.Second}, locks: newAccountLocks()}, []ams.Account{"wages"}
			unlock, err := c.locks.lock(t.Context(), accounts)
			if err != nil {
				t.Fatal(err)
			}
			defer time.AfterFunc(occupied, unlock).Stop()
			ctx, cancel := context.WithTimeout(admitted.WithCall(t.Context(), &admitted.Call{}), 10*time.Second)
			defer cancel()
			got := c.locked(ctx, accounts, func() ams.Outcome[time.Time] { return ams.Done(time.Now()) })
			if _, written := got.Value(); written == wantBusy || sdk.IsBusy(got.Err()) != wantBusy {
				t.Errorf("behind a write of %v: %v, want busy: %t", occupied, got, wantBusy)
			}
		})
	}
}

func TestATimeoutThatTheQueueCausedIsNoOutage(t *testing.T) {
	for name, c := range map[string]struct {
		occupied time.Duration
		outcome  func(error) ams.Outcome[time.Time]
		wantBusy bool
	}{
		"a read after a long wait":  {5 * time.Second, ams.NotSent[time.Time], true},
		"a read after a short wait": {time.Second, ams.NotSent[time.Time], false},
		"a write that was sent":     {5 * time.Second, ams.Unknown[time.Time], false},
	} {
		synctest.Test(t, func(t *testing.T) {
			system, accounts := &core{options: Options{Timeout: 8 * time.Second}, locks: newAccountLocks()}, []ams.Account{"wages"}
			unlock, err := system.locks.lock(t.Context(), accounts)
			if err != nil {
				t.Fatal(err)
			}
			time.AfterFunc(c.occupied, unlock)
			ctx, cancel := context.WithTimeout(admitted.WithCall(t.Context(), &admitted.Call{}), 10*time.Second)
			defer cancel()
			got := system.locked(ctx, accounts, func() ams.Outcome[time.Time] {
				<-ctx.Done()
				return c.outcome(ctx.Err())
			})
			if sdk.IsBusy(got.Err()) != c.wantBusy {
				t.Errorf("%s: %v, want busy: %t", name, got, c.wantBusy)
			}
		})
	}
}
