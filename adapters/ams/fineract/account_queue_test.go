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
