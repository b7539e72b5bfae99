//go:build slow

package reconcile

import (
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

func TestATableTakesLinearTime(t *testing.T) {
	var took []time.Duration
	for _, count := range []int{20_000, 200_000} {
		w, rows := payouts(count)
		content, began := tableOf(rows), time.Now()
		expect(t, fmt.Sprint(w.run(t, content).result.Statement.Matched), fmt.Sprint(count))
		took = append(took, time.Since(began))
	}
	t.Logf("20,000 and 200,000 rows take %v: a ratio of %.1f", took, float64(took[1])/float64(took[0]))
	if testkit.TooSlow(took[1], 12*took[0]) {
		t.Error("the ratio is above 12")
	}
}
