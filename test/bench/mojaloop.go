package main

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
)

var p2pLine = regexp.MustCompile(`BenchmarkP2P/(payer|payee)(_raw_RSA)?\S*\s+\d+\s+\d+ ns/op\s+(\d+) cpu-ns/op`)

// mostP2P is the CPU that one payment may cost each side of a Mojaloop scheme, in milliseconds. The scheme's reference SDK takes 11 to 14.
const mostP2P = 3

// measureMojaloop shows what the protocol of one payment costs a DFSP on each side, every message signed and checked, beside what
// RSA alone costs.
func measureMojaloop(ctx context.Context, b *bench) error {
	c := exec.CommandContext(ctx, "go", "test", "-run", "^$", "-bench", "P2P", "-benchtime", "2s", "-cpu", "1", "./adapters/mojaloop/jws")
	c.Dir = b.root
	out, err := c.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	milliseconds := map[string]float64{}
	for _, line := range p2pLine.FindAllSubmatch(out, -1) {
		n, _ := strconv.ParseFloat(string(line[3]), 64) // the pattern admits numbers alone
		milliseconds[string(line[1])+string(line[2])] = n / 1e6
	}
	for _, side := range []string{"payer", "payee"} {
		if milliseconds[side] == 0 || milliseconds[side+"_raw_RSA"] == 0 {
			return fmt.Errorf("no result of the %s in the benchmark's output:\n%s", side, out)
		}
		b.table.add(figure{
			name: "mojaloop: protocol of one payment, " + side, unit: "ms CPU", value: milliseconds[side], target: atMost(mostP2P),
			baseline: milliseconds[side+"_raw_RSA"], against: "raw RSA",
		})
	}
	return nil
}
