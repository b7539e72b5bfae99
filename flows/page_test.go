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

const pageHead = `# The ready flows

Every flow that payhub brings, as its BPMN file says it: what it is for, and its picture. A test keeps this page equal to the files in ` + "`flows/`" + `; open those in
any Modeler to change a copy, and name the copy in ` + "`hub.tenants`" + ` (` + "`flows: {payment-transfer: my-transfer}`" + `). Those over a Mojaloop scheme are in
[mojaloop-flows.md](mojaloop-flows.md), with [pictures](mojaloop-flow-diagrams.md) of their own. Dotted lines are what happens when a step is interrupted, by a time-out or an error.

How long they wait a tenant sets for all its payments, who creates an instance for that one: ` + "`answerTime`" + ` for an account system (mostly 30 s), ` + "`consentTime`" + ` for
a payer's consent to a request to pay (1 h), ` + "`repeatTime`" + ` until a late booking, credit or reversal that was refused is tried again (1 h). As settings they are
under ` + "`times`" + ` of a tenant (` + "`times: {answerTime: 45s}`" + `), as variables durations such as ` + "`PT45S`" + `.

Every sequence flow of every file is taken by a scenario that ran on a real Zeebe, and a test names those that are not. Add the scenario to a file in
` + "`engine/testdata/scenarios`" + ` and record it with ` + "`go test ./test/oracle -run TestElements/NAME -update`" + `; from then on the engine's own tests must do the same.
`

const mojaloopPageHead = `# Pictures of the flows over a Mojaloop scheme

Every flow of ` + "`flows/mojaloop`" + `, as its BPMN file says it; a test keeps this page equal to the files. What they do when something goes wrong, and how long they wait, is
in [mojaloop-flows.md](mojaloop-flows.md), all other flows are in [flows.md](flows.md). Dotted lines are what happens when a step is interrupted, by a time-out or an error.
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
