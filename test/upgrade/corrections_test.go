//go:build integration || slow

package upgrade

import (
	"flag"
	"testing"
)

// correctionsFormat is the first data format whose release has corrections, receivables and payments that a flow starts.
const correctionsFormat = 6

// mishapsArchive was written by a52903fe. Later releases avoid some of its states, so -release does not record it.
const mishapsArchive = "testdata/mishaps6.tar.gz"

var mishapsBy = flag.String("mishaps-by", "", "record "+mishapsArchive+" with this binary of a52903fe")

func TestCorrectionRoutesOfTheRelease(t *testing.T) {
	testScript(t, script{
		recording: "testdata/responses/corrections%d.json.gz",
		formats:   releasedFormats[correctionsFormat-1:],
		record:    func(c *client) []exchange { return c.recordScript("testdata/corrections.txt") },
		start: func(t *testing.T, binary string, format int) *client {
			h := &hub{t: t, binary: binary, dir: t.TempDir()}
			h.useRail("done")
			h.startWithMishaps("")
			return &client{hub: h, format: format, detail: withValues, variables: map[string]string{"railKey": railKey}}
		},
	})
}

// openMishaps starts this build on a copy of the archive. Both rails pay whatever they get.
func openMishaps(t *testing.T) (*hub, mishaps) {
	h, m := unpack[mishaps](t, mishapsArchive)
	h.useRail("done")
	h.startWithMishaps("")
	return h, m
}

func TestCorrectionsAndDebtsOfTheReleaseFinish(t *testing.T) {
	if *mishapsBy != "" {
		writeMishaps(t, *mishapsBy)
	}
	t.Parallel()
	h, m := openMishaps(t)
	h.finishCorrections(m)
	h.finishReceivable(m.Cases["debtor"])
	h.finishSweep(m.Cases["swept"])
	h.finishSuspense(m)
	if n := h.outside.sends.Load(); n > 0 {
		t.Errorf("%d operations were sent to a rail again", n)
	}
}

func (h *hub) finishCorrections(m mishaps) {
	h.approve(m.Cases["correction-waits"].Actions[0])
	h.expectBalance("greenbank", "correction-waits-owner", "100.00")
	h.expectBalance("greenbank", "correction-waits", "0.00")

	// A reversal follows the money through the stored correction.
	h.reverse("greenbank", "corrected")
	h.expectBalance("greenbank", "corrected-owner", "0.00")
	h.expectBalance("greenbank", "corrected", "0.00")
}

func (h *hub) finishReceivable(m mishap) {
	h.awaitGet("/api/v1/receivables", m.Sequel)
	h.act("/api/v1/transfers/"+m.Sequel+"/recover", `,"account":"green-1"`)
	h.expectBalance("greenbank", "green-1", "900.00")
}

// finishSweep lets the flow run its start again, which must find the payment that the release has started.
func (h *hub) finishSweep(m mishap) {
	h.complete("repeat-sweep")
	h.complete("swept")
	h.awaitGet("/v1/payments/"+m.Sequel, `"startedBy":"`+m.Payment)
	h.expectBalance("greenbank", "swept", "60.00")
}

func (h *hub) finishSuspense(m mishaps) {
	h.awaitGet("/api/v1/suspense", m.Cases["unknown"].Payment)
	h.act("/api/v1/transfers/"+m.Cases["part-assigned"].Payment+"/assign", `,"account":"part-assigned"`)
	h.expectBalance("greenbank", "part-assigned", "100.00")
	h.expectBalance("greenbank", "suspense", "180.00")
}
