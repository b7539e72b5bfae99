package flows_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows"
)

var updatePage = flag.Bool("update", false, "write the pages of docs that show the flows anew")

const paymentPageHead = `# Payment flows

Generated from the models in ` + "`flows/payment`" + `. These flows are made of [money tasks](money-tasks.md), so the hub executes their
[legs](../concepts/payment-lifecycle.md).
A box is an event sub-process, which interrupts its flow when a task throws an error.

For screening, fees and notifications, bind a [hook](hooks.md).
The [tutorial](../tutorials/change-a-flow.md) shows how to call one of these flows from
your own, and how to export a copy.
`

const pageHead = `# Other built-in flows

Generated from the models in ` + "`flows/`" + `.
These flows support payments. The [payment flows](payment-flows.md) and the [Mojaloop flows](mojaloop-flow-diagrams.md)
have their own pages. The console's page *Flows* draws those that a hub has deployed.

[Timeouts](configuration.md#tenants) are set per tenant (` + "`times: {answerTime: 45s}`" + `) and can be overridden per instance with a variable (` + "`PT45S`" + `).
`

const mojaloopPageHead = `# Supporting flows for Mojaloop

Generated from the models in ` + "`flows/mojaloop`" + `. The [guide](../guides/integrate/mojaloop.md) explains failures and timeouts.
`

const withoutLegsPageHead = `# Supporting flows for flows without legs

Generated from the built-in models. Only [flows without legs](payment-hub-ee.md#flows-without-legs) need these.
`

// withoutLegsFiles matches the models of that page.
var withoutLegsFiles = regexp.MustCompile(`^(local/|inbox/late-|hooks/(fee-|payment-hooks)|mojaloop/late-)`)

// Four pages show every flow as it is: those with legs, those that flows without legs need, those over a Mojaloop scheme, and all others.
func TestThePagesShowEveryFlow(t *testing.T) {
	payments, mojaloop, withoutLegs, others := &strings.Builder{}, &strings.Builder{}, &strings.Builder{}, &strings.Builder{}
	pages := map[string]*strings.Builder{
		"../docs/reference/payment-flows.md": payments, "../docs/reference/mojaloop-flow-diagrams.md": mojaloop,
		"../docs/reference/flows.md": others, "../docs/compatibility/flow-diagrams.md": withoutLegs,
	}
	payments.WriteString(paymentPageHead)
	mojaloop.WriteString(mojaloopPageHead)
	withoutLegs.WriteString(withoutLegsPageHead)
	others.WriteString(pageHead)
	// A reader looks for the payment flows before the flows that they call.
	withLegs := allModels(t)[len(flows.Supporting()):]
	supporting := func(m model) bool { return !m.flow.Payment }
	first := slices.DeleteFunc(slices.Clone(withLegs), supporting)
	last := slices.DeleteFunc(withLegs, func(m model) bool { return m.flow.Payment })
	for _, m := range slices.Concat(first, last, models(t)) {
		page := others
		if slices.Contains(flows.Payments(), m.flow) {
			page = payments
		} else if withoutLegsFiles.MatchString(m.flow.File) {
			page = withoutLegs
		} else if strings.HasPrefix(m.flow.File, "mojaloop/") {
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
		fmt.Fprintf(page, "\n## %s\n\n%s (`flows/%s`).\n\n%s\n", m.flow.ProcessID, sentence(m.flow.Summary), m.flow.File, words)
		// Users copy and change these flows. The others are the hub's own machinery.
		if page == payments {
			page.WriteString("\n" + m.picture())
		}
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
		"intermediateThrowEvent": {"([", "])"},
	}
	var b strings.Builder
	b.WriteString("```mermaid\nflowchart LR\n")
	var draw func(scope, indent string)
	draw = func(scope, indent string) {
		for _, e := range m.elements() {
			if e.scope != scope {
				continue
			}
			name := cmp.Or(e.attrs["name"], " ")
			if e.name == "subProcess" {
				fmt.Fprintf(&b, "%ssubgraph %s[\"%s\"]\n", indent, e.owner, name)
				draw(e.owner, indent+"  ")
				b.WriteString(indent + "end\n")
				continue
			}
			shape, drawn := shapes[e.name]
			if !drawn {
				shape = [2]string{"[", "]"}
			}
			fmt.Fprintf(&b, "%s%s%s\"%s\"%s\n", indent, e.owner, shape[0], name, shape[1])
		}
	}
	draw("", "  ")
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
