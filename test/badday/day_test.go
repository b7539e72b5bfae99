//go:build integration || slow

package badday

import (
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestACalmDay(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d, _ := begin(t, testkit.Seed(t))
		d.Traffic(52, time.Minute)
		d.CloseBooks(d.End()).Expect(t)
	})
}

// BADDAY_PAYMENTS sets the number of single payments. The day's length and its events grow with it.
func TestABadDay(t *testing.T) {
	payments := 200
	if text := os.Getenv("BADDAY_PAYMENTS"); text != "" {
		var err error
		payments, err = strconv.Atoi(text)
		must(t, err)
	}
	hubtest.Test(t, func(t *testing.T) {
		d, _ := begin(t, testkit.Seed(t))
		length := 10*time.Minute + time.Duration(payments)*time.Second/2
		d.Traffic(payments, length)
		d.Events(8+payments/250, length)
		for at := 15 * time.Minute; at < length; at += 15 * time.Minute {
			d.at(at, func() { t.Logf("%v of %v have passed", at, length) })
		}
		score := d.End().checkShares()
		t.Logf("before the day's close: %v", score)
		d.CloseBooks(score).Expect(t)
	})
}
