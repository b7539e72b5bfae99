package batch

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestPendingRowsArePackedAndSampledWithoutLoss(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, percent := range []int{0, 1, 50, 99, 100} {
		var rows []int
		for row := range 20_000 {
			if random.IntN(100) < percent {
				rows = append(rows, row+1)
			}
		}
		packed := packRows(rows)
		if !slices.Equal(unpackRows(packed), rows) || percent == 100 && len(packed) > 4 {
			t.Errorf("%d %% of the rows do not survive in %d bytes", percent, len(packed))
		}
		sampled := map[int]bool{}
		for turn := range samplesPerRound + 2 {
			sample, rest := spread(rows, sampleSize(len(rows)), turn)
			if len(sample) > minSample || len(sample)+len(rest) != len(rows) {
				t.Fatalf("%d rows are split into %d and %d", len(rows), len(sample), len(rest))
			}
			for _, row := range sample {
				sampled[row] = true
			}
		}
		if len(sampled) != len(rows) {
			t.Errorf("a round samples %d of %d rows", len(sampled), len(rows))
		}
	}
}
