package flows_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

var updatePage = flag.Bool("update", false, "write the pages of docs that show the flows anew")

const pageHead = `# Built-in flows

Generated from the models in ` + "`flows/`" + `. The [Mojaloop flows](mojaloop-flows.md) have their own page. Dotted lines lead to timeout and error events.

For screening, fees and notifications, bind a [hook](hooks.md). To change a flow, edit a copy in any BPMN modeler, deploy it, and name it in the tenant's ` + "`flows`" + ` (` + "`{payment-transfer: my-transfer}`" + `). A flow that
pays another tenant can call ` + "`local-transfer`" + ` with ` + "`transactionId`" + `, ` + "`tenantId`" + `, ` + "`payeeTenantId`" + `, ` + "`payer`" + `, ` + "`payee`" + ` and ` + "`amount`" + `, or start it without
waiting through the job ` + "`hub.transfer.start`" + `.

[Timeouts](configuration.md#tenants) are set per tenant (` + "`times: {answerTime: 45s}`" + `) and can be overridden per instance with a variable (` + "`PT45S`" + `).
`

const mojaloopPageHead = `# Mojaloop flow diagrams

Generated from the models in ` + "`flows/mojaloop`" + `. See [Mojaloop flows](mojaloop-flows.md) for failure handling and timeouts. Dotted lines lead to timeout
and error events.
`

// Two pages show every flow as it is: one those over a Mojaloop scheme, one all others.
func TestThePagesShowEveryFlow(t *testing.T) {
	pages := map[string]*strings.Builder{"../docs/reference/flows.md": {}, "../docs/reference/mojaloop-flow-diagrams.md": {}}
	others, mojaloop := pages["../docs/reference/flows.md"], pages["../docs/reference/mojaloop-flow-diagrams.md"]
	others.WriteString(pageHead)
	mojaloop.WriteString(mojaloopPageHead)
	for _, m := range models(t) {
		page := others
		if strings.HasPrefix(m.flow.File, "mojaloop/") {
			page = mojaloop
		}
		words := ""
		for _, n := range m.all("documentation") {
			if n.parent == "process" {
				words = strings.TrimSpace(n.text)
			}
		}
		if words == "" {
			t.Errorf("%s has no documentation", m.flow.File)
		}
		fmt.Fprintf(page, "\n## %s\n\n%s. File: `flows/%s`.\n\n%s\n\n%s", m.flow.ProcessID, sentence(m.flow.Summary), m.flow.File, words, m.picture())
	}
	for file, page := range pages {
		if *updatePage {
			if err := os.WriteFile(file, []byte(page.String()), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if kept, err := os.ReadFile(file); err != nil || string(kept) != page.String() {
			t.Errorf("%s is not what the flows say (cure: go test ./flows -run ThePages -update): %v", file, err)
		}
	}
}

func sentence(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// picture draws the elements and the ways between them, in Mermaid.
func (m model) picture() string {
	// How each kind of element is drawn: around its name.
	shapes := map[string][2]string{
		"startEvent": {"((", "))"}, "endEvent": {"(((", ")))"}, "exclusiveGateway": {"{", "}"}, "eventBasedGateway": {"{", "}"},
		"boundaryEvent": {"([", "])"}, "intermediateCatchEvent": {"([", "])"}, "callActivity": {"[[", "]]"},
	}
	var b strings.Builder
	b.WriteString("```mermaid\nflowchart LR\n")
	for _, e := range m.elements() {
		shape, drawn := shapes[e.name]
		if !drawn {
			shape = [2]string{"[", "]"}
		}
		fmt.Fprintf(&b, "  %s%s\"%s\"%s\n", e.owner, shape[0], cmp.Or(e.attrs["name"], " "), shape[1])
	}
	for _, e := range m.all("boundaryEvent") {
		fmt.Fprintf(&b, "  %s -.- %s\n", e.attrs["attachedToRef"], e.owner)
	}
	ways := m.all("sequenceFlow")
	slices.SortStableFunc(ways, func(x, y node) int { return cmp.Compare(x.attrs["sourceRef"], y.attrs["sourceRef"]) })
	for _, f := range ways {
		name := ""
		if f.attrs["name"] != "" {
			name = "|\"" + f.attrs["name"] + "\"|"
		}
		fmt.Fprintf(&b, "  %s -->%s %s\n", f.attrs["sourceRef"], name, f.attrs["targetRef"])
	}
	b.WriteString("```\n")
	return b.String()
}
