package payments_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// exportedStates follows one payment in the journal records of a file exporter.
func exportedStates(dir string) (states []string, text []byte) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		content, _ := os.ReadFile(path) // a folder has none
		text = append(text, content...)
		return nil
	})
	tracker := payment.Tracker{}
	for line := range bytes.Lines(text) {
		r, _, err := record.ReadEnvelope(line)
		if err != nil {
			continue // not a record, or not yet whole
		}
		if p := tracker.Add(&r); p != nil {
			states = append(states, string(p.Status().State))
		} else if status, ok := payment.LateStatusOf(&r); ok {
			states = append(states, string(status.State))
		}
	}
	return slices.Compact(states), text
}

func TestAnExporterLearnsEachStatusFromTheJournal(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		h := startCustom(t, "book_hold", "--exporters", fmt.Sprintf("[{kind: file, dir: %q, filter: {include: [journal]}}]", dir))
		_, job := h.pay("exported")
		h.cancel(job)
		time.Sleep(untilSwept)
		testkit.Contains(t, "RECEIVED RESERVED IN_DOUBT COMMITTED", func() string {
			states, _ := exportedStates(dir)
			return strings.Join(states, " ")
		})
		_, text := exportedStates(dir)
		for _, personal := range []string{dev.Payer, dev.Payee, "green-1", "blue-1"} {
			if at := bytes.Index(text, []byte(personal)); at >= 0 {
				t.Errorf("the export has %s: %s", personal, text[max(0, at-200):at+50])
			}
		}
	})
}

func TestAPaymentWithoutProgressGetsAnIncident(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "credit_payee", "--hub.stallTimeout", "5s")
		id, job := h.pay("stalled")
		open := func() string { return h.Ask("GET", "/api/v1/incidents?state=OPEN", "").Body }
		testkit.Contains(t, "no progress for 5s", open)
		expectListed(t, h.Process, id, "IN_DOUBT")

		act(t, h.Process, "transfers/"+id+"/retry", `{"reason":"the worker is on its way"}`, "grace")
		if got := h.Show(id); got.TransferState != "RESERVED" || got.CompletedTimestamp != nil {
			t.Errorf("after the incident was resolved the payment is %+v", got)
		}
		expectListed(t, h.Process, id, "RESERVED")
		expectListed(t, h.Process, id, "IN_DOUBT")

		h.complete(job, "")
		expectListed(t, h.Process, id, "COMMITTED")
		if strings.Contains(open(), "no progress") {
			t.Errorf("an incident is left: %s", open())
		}
	})
}
