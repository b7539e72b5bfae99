//go:build integration || slow

package scenario_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/hub/internal/server"
)

func TestTheRulesOfAgreements(t *testing.T) {
	plan := serviceNode("plan", "1")
	agreed := linear("agreed", plan, start("wanted"), plan, start("wanted"))
	mustPass(t, runProducts(t, string(read(t, "testdata/agreements.test.yaml")), agreed))
}

func TestBadGrantsOfAgreementsHaveClearErrors(t *testing.T) {
	grant := func(name, ends string) string {
		return "{name: " + name + ", process: gift, " + ends + `, most: "1", limit: {period: day, amount: "1", currency: USD}}`
	}
	good := grant("a", "from: holder, to: counterparty")
	for grants, want := range map[string]string{
		grant("a", "from: counterparty, to: holder"):              "from: in an agreement it must be",
		grant("a", "from: holder, to: payee"):                     "to: in an agreement it must be",
		grant("a", "from: holder, to: holder"):                    "both the holder",
		good + ", " + good:                                        "the same name and process",
		grant("b", "from: {account: p}, to: payer") + ", " + good: "each of its grants needs holder or counterparty",
	} {
		file := "settings: init\ntenants: {greenbank: {grants: [" + grants + "]}}\n" +
			"cases: [{payment: {amount: 1 USD}, expect: {state: COMMITTED}}]"
		if got := problemsOf(t, file); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", grants, got, want)
		}
	}
}

// BenchmarkAPaymentBesideWaitingAgreements reports what a payment costs beside few and beside many. Run it with -benchtime 1x.
func BenchmarkAPaymentBesideWaitingAgreements(b *testing.B) {
	const (
		waits = `<intermediateCatchEvent ID><timerEventDefinition><timeDuration>P30D</timeDuration></timerEventDefinition>`
		file  = "settings: init\ncases: [{payment: {amount: 0.01 USD, payeeTenant: bluebank}, expect: {state: COMMITTED}}]"
	)
	var folder flowtest.Folder
	if err := folder.Add("testdata/a.test.yaml", []byte(file)); err != nil {
		b.Fatal(err)
	}
	models := []sdk.Resource{linear("waits", waits+`</intermediateCatchEvent>`)}
	for _, f := range flows.All() {
		models = append(models, sdk.Resource{Name: f.File, Content: f.BPMN()})
	}
	for b.Loop() {
		crowd := scenario.NewCrowd(b, server.WireScenario, models, folder.Files[0])
		crowd.Grow("waits", 1_000)
		few := crowd.MedianPayment()
		crowd.Grow("waits", 100_000)
		many := crowd.MedianPayment()
		b.ReportMetric(few.Seconds()*1000, "ms-beside-1000")
		b.ReportMetric(many.Seconds()*1000, "ms-beside-100000")
		b.ReportMetric(many.Seconds()/few.Seconds(), "many/few")
	}
}
