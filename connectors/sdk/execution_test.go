package sdk

import (
	"testing"
	"time"
)

func TestAPauseIsNeverShortened(t *testing.T) {
	for after, want := range map[time.Duration]int64{0: 0, 440 * time.Microsecond: 1, time.Second: 1000, time.Second + 1: 1001} {
		if got := backoffMillis(after); got != want {
			t.Errorf("a pause of %v is sent as %d ms, want %d", after, got, want)
		}
	}
}
