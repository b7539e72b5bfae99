//go:build integration || slow

package upgrade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/payment"
)

// newRules returns the rules with which the hub starts a payment.
func (h *hub) newRules() payment.RulesVersion {
	if format := h.format(); format < payment.CurrentFormat {
		return releasedRules[format]
	}
	return payment.CurrentRules
}

func TestProductsWaitForTheRaiseOfTheFormat(t *testing.T) {
	t.Parallel()
	h, _ := unpack[contents](t, archive(grantsFormat))
	h.start(auditing...)
	h.checkRules(h.pay("before", "0.50"), releasedRules[grantsFormat])
	must(t, os.WriteFile(filepath.Join(h.dir, "gift.bpmn"), []byte(strings.ReplaceAll(workerHook, "ID", "gift")), 0o600))
	h.run("deploy", "gift.bpmn")
	const settings = "hub: {tenants: [{id: greenbank, hooks: {payer: {committed: [{process: gift}]}}}, bluebank]}"
	must(t, os.WriteFile(filepath.Join(h.dir, "products.yaml"), []byte(settings), 0o600))
	const want = "greenbank.hooks.payer.committed: that needs data format 9"
	if out, err := h.try("config", "apply", "products.yaml"); err == nil || !strings.Contains(out, want) {
		t.Fatalf("got %q and %v, want %q", out, err, want)
	}

	h.run("cluster", "raise-format")
	h.await("applied|version", func() string {
		out, _ := h.try("config", "apply", "products.yaml")
		return out
	})
	h.awaitGet("/api/v1/transfers/"+h.pay("after", "0.50"), `"state":"COMMITTED"`)
	h.awaitGet("/api/v1/jobs", `"gift"`)
}
