//go:build integration || slow

package scenario_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
)

// runScreening runs cases against testdata/screening.bpmn, in which changes are pairs of an old and a new text.
func runScreening(t *testing.T, cases string, changes ...string) *scenario.Report {
	t.Helper()
	model := strings.NewReplacer(changes...).Replace(string(read(t, "testdata/screening.bpmn")))
	folder := flowtest.Folder{Models: []sdk.Resource{{Name: "screening.bpmn", Content: []byte(model)}}}
	if err := folder.Add("a.test.yaml", []byte(cases)); err != nil {
		t.Fatal(err)
	}
	report, err := folder.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return report
}

const screened = `
tenants: {greenbank: {hooks: {payer: {screening: {process: screen}}}}}
payment: {amount: 10 USD}
cases:
`

var screenedWithTier = strings.Replace(screened, "{hooks:", "{accountAttributes: [tier], hooks:", 1)

const notListed = `{response: {headers: {ETag: "1"}, body: {listed: false}}}`

func said(r scenario.Result) string {
	return strings.Join(slices.Concat(r.Problems, r.Nulls, r.Warnings), "\n")
}

func TestAResponseRunsTheRESTConnector(t *testing.T) {
	report := runScreening(t, "settings: init\nallowNulls: []"+screened+`
  - {mocks: {call: {response: {headers: {ETag: "1"}, body: {listed: true}}}}, expect: {state: ABORTED, code: SCREENING_REJECTED}}
  - {mocks: {call: `+notListed+`}, expect: {state: COMMITTED}}
  - {mocks: {call: {response: {status: 403}}}, expect: {state: ABORTED, visited: [hit]}}
  - mocks: {call: [{response: {status: 500}}, `+notListed+`]}
    steps: [expect: {state: RECEIVED}, advance: 1s]
    expect: {state: COMMITTED}
  - {mocks: {call: {response: {status: 500}}}, steps: [advance: 1m], expect: {incident: the service responded 500}}
`)
	mustPass(t, report)
	if got := said(report.Cases[0]); got != "call calls lists.example: list that host in your hub's connectors.http.hosts" {
		t.Errorf("with the settings of init, a case says %q", got)
	}
}

func TestACaseObeysTheSettingsOfTheRESTConnector(t *testing.T) {
	for _, c := range []struct{ http, mock, state, want string }{
		{"{hosts: [other.example]}", "{complete: {}}", "ABORTED", "connectors.http.hosts does not list lists.example"},
		{"{hosts: ['*.example'], limits: {perSecond: 1}}", notListed, "COMMITTED", "a case does not obey connectors.http.limits"},
	} {
		settings := filepath.Join(t.TempDir(), "payhub.yaml")
		text := "hub: {tenants: [{id: greenbank}, {id: bluebank}]}\nconnectors: {http: " + c.http + "}"
		if err := os.WriteFile(settings, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		report := runScreening(t, "settings: "+settings+"\nmocks: {call: "+c.mock+"}"+screened+"  - expect: {state: "+c.state+"}")
		if mustPass(t, report); !strings.Contains(said(report.Cases[0]), c.want) {
			t.Errorf("%s: the case says %q, want %q", c.http, said(report.Cases[0]), c.want)
		}
	}
}

func TestAMisspeltFieldFailsACase(t *testing.T) {
	cases := "mocks: {call: {complete: {}}}" + screened + "  - expect: {state: COMMITTED}"
	for setup, want := range map[string]string{
		"settings: init\n": "a hub would reject the deployment",
		"allowNulls: []\n": "null at is_blocked: No context entry found with key 'payeeAcount'",
	} {
		result := runScreening(t, setup+cases, "payeeAccount", "payeeAcount").Cases[0]
		if !strings.Contains(strings.Join(result.Problems, "\n"), want) {
			t.Errorf("%s: the problems are %q, want %q", setup, result.Problems, want)
		}
	}
}

func TestAPlainInstanceCompletesOrSaysWhyNot(t *testing.T) {
	for _, setup := range []string{"", "settings: init\n"} {
		report := runScreening(t, setup+`flow: wait
cases:
  - {variables: {text: 5 days}, expect: {state: ACTIVE, incident: "function 'duration': it has no result for 'text'"}}
  - {variables: {text: PT1S}, steps: [advance: 1s], expect: {state: COMPLETED}}
  - {variables: {text: PT1S}, steps: [advance: 2400h], expect: {state: COMPLETED}}
`)
		mustPass(t, report)
		if got := said(report.Cases[0]); !strings.Contains(got, "null at pause: ") || !strings.Contains(got, "5 days") {
			t.Errorf("the case says %q", got)
		}
	}
}

func TestConfirmAcceptsTrue(t *testing.T) {
	for value, valid := range map[string]bool{"true": true, "{}": true, "false": false, "{code: 1}": false} {
		_, err := scenario.Parse("a.test.yaml", []byte("settings: init\ncases: [{steps: [confirm: "+value+"], expect: {state: COMMITTED}}]"))
		if (err == nil) != valid {
			t.Errorf("confirm: %s: %v", value, err)
		}
	}
}

func TestAMistakeInAStrictHookPaysNobody(t *testing.T) {
	const listed = `mocks: {call: {response: {headers: {ETag: "1"}, body: {listed: true, ids: [27713803912]}}}}`
	for _, c := range []struct {
		incident string
		changes  []string
	}{
		{"there is no field 'lsited'", []string{"response.body.listed", "response.body.lsited"}},
		{"a boolean is compared with a string", []string{"response.body.listed", "response.body.listed = &quot;true&quot;"}},
		{"a string is compared with a number", []string{"response.body.listed", "list contains(body.ids, &quot;27713803912&quot;)"}},
		{"there is no field 'hit'", []string{"=if listed then", "=if response.body.hit then"}},
		{"there is no field 'ok'", []string{"=if listed", "=if false", `source="=true"`, `source="=tag.ok != false"`, "headers.ETag", "body"}},
	} {
		strict := "settings: init\n" + listed + screened + `  - expect: {state: RECEIVED, incident: "` + c.incident + `"}`
		mustPass(t, runScreening(t, strict, c.changes...))
	}
}

func TestAMissingFactStopsThePaymentOfABareTenant(t *testing.T) {
	const cases = screened + `
  - mocks: {call: {response: {headers: {Content-Type: text/plain}, body: '{"listed":true}'}}}
    expect: {state: ABORTED, code: SCREENING_REJECTED}
  - {mocks: {call: {response: {status: 200}}}, expect: {state: RECEIVED, incident: "not valid for its input"}}
  - {mocks: {call: {response: {body: {isListed: true}}}}, expect: {state: RECEIVED, incident: "there is no field 'listed'"}}
  - {mocks: {call: {response: {body: {listed: false}}}}, expect: {state: COMMITTED}}
`
	mustPass(t, runScreening(t, cases, ", tag: headers.ETag", "", "=if listed then", "=if listed = true then"))
	// The process itself tests the fact.
	mustPass(t, runScreening(t, cases, "listed: response.body.listed, tag: headers.ETag", "answer: response",
		"=if listed then", "=if false then", `source="=true"`, `source="=not(answer.body.listed = true)"`))
}

func TestAResponseThatIsCopiedWholeHidesNoMissingFact(t *testing.T) {
	cases := screened + `
  - mocks: {call: {response: {headers: {Content-Type: text/plain}, body: '{"listed":true}'}}}
    expect: {state: ABORTED, code: SCREENING_REJECTED}
  - {mocks: {call: {response: {status: 200}}}, expect: {state: RECEIVED, incident: "not valid for its input"}}
  - {mocks: {call: {response: {body: listed}}}, expect: {state: RECEIVED, incident: resultExpression}}
  - {mocks: {call: {response: {body: {isListed: true}}}}, expect: {state: RECEIVED, incident: "'listed'"}}
  - {mocks: {call: {response: {body: {listed: null}}}}, expect: {state: RECEIVED, incident: "'listed'"}}
  - {mocks: {call: {response: {body: {listed: false, match: null}}}}, expect: {state: COMMITTED}}
`
	for _, result := range []string{"=body", "=response.body", `={listed: body.listed, match: get value(body, &quot;match&quot;)}`} {
		mustPass(t, runScreening(t, cases, "={listed: response.body.listed, tag: headers.ETag}", result,
			"=if listed then", "=if false then", `source="=true"`, `source="=not(listed = true)"`))
	}
	large := `  - mocks: {call: {response: {headers: {ETag: "1"}, body: {listed: true, padding: ` + strings.Repeat("x", 1<<20) + `}}}}
    expect: {state: ABORTED, code: SCREENING_REJECTED}`
	mustPass(t, runScreening(t, screened+large))
}

func TestARESTTaskSendsNothingThatItInherits(t *testing.T) {
	const outer = `<startEvent id="start"><extensionElements><z:ioMapping><z:output source='={id: "A-77"}' target="body"/>` +
		`</z:ioMapping></extensionElements></startEvent>`
	const post = `<z:input source="POST" target="method"/><z:input source="https`
	cases := screened + `  - mocks: {call: {sent: A-77, response: {headers: {ETag: "1"}, body: {listed: false}}}}
    expect: {state: COMMITTED}`
	inherited := runScreening(t, cases, `<startEvent id="start"/>`, outer, `<z:input source="https`, post).Cases[0]
	if !strings.Contains(said(inherited), `the request of call does not contain "A-77"`) {
		t.Errorf("a task without a body: %q", said(inherited))
	}
	const mapped = `<z:input source="=body" target="body"/>` + post
	mustPass(t, runScreening(t, cases, `<startEvent id="start"/>`, outer, `<z:input source="https`, mapped))
}

func TestAListedAttributeMayBeAbsentAndAnUnlistedOneStopsAHook(t *testing.T) {
	const blocked, byPath = `payment.payeeAccount = "ben"`, "payment.accountAttributes.tier = null"
	const rejects = "  - expect: {state: ABORTED, code: SCREENING_REJECTED}"
	mustPass(t, runScreening(t, "settings: init"+screenedWithTier+rejects, blocked, byPath))
	mustPass(t, runScreening(t, screened+`  - expect: {state: RECEIVED, incident: "there is no field 'tier'"}`, blocked, byPath))
	misspelt := runScreening(t, "settings: init"+screenedWithTier+rejects, blocked, `get value(payment.accountAttributes, "teir") = null`)
	if got := said(misspelt.Cases[0]); !strings.Contains(got, "a hub would reject the deployment") || !strings.Contains(got, "teir") {
		t.Errorf("a hook that reads an unlisted attribute gets %q", got)
	}
}

func TestAResultNamesTheFlowThatItsCaseDoesNot(t *testing.T) {
	const cases = "payment: {amount: 1 USD}\ncases: [expect: {state: COMMITTED}, {flow: payment-between-accounts, expect: {state: COMMITTED}}]"
	for _, setup := range []string{"", "settings: init\n"} {
		if got := runScreening(t, setup+cases).Cases; got[0].DefaultFlow != "payment-between-accounts" || got[1].DefaultFlow != "" {
			t.Errorf("%q: got %+v", setup, got)
		}
	}
}

func TestAStrictHookReadsOptionalFieldsAndOneSpelling(t *testing.T) {
	condition := `payment.instruction.purpose = "SALA" or payment.accountAttributes.tier = "0" or ` +
		`payment.payee.partyIdentifier = "27713803912"`
	mustPass(t, runScreening(t, "settings: init"+screenedWithTier+`
  - {payment: {payee: "MSISDN:27713803912"}, expect: {state: ABORTED, code: SCREENING_REJECTED}}
  - {payment: {payee: "MSISDN:+27713803912"}, expect: {state: ABORTED, code: SCREENING_REJECTED}}
`, `payment.payeeAccount = "ben"`, condition))
}

func TestAScreeningNeedsACaseThatShowsWhomItAsksAbout(t *testing.T) {
	const hit = `response: {headers: {ETag: "1"}, body: {listed: true}}}}, expect: {state: ABORTED}}`
	byNumber := []string{"payment.payeeName", "payment.payee.partyIdentifier"}
	for cases, warnings := range map[string]int{
		"{mocks: {call: " + notListed + "}, expect: {state: COMMITTED}}": 1,
		"{mocks: {call: {" + hit:                           1,
		`{mocks: {call: {sent: "name=27713803912", ` + hit: 0,
	} {
		report := runScreening(t, "settings: init"+screened+"  - "+cases, byNumber...)
		if mustPass(t, report); len(report.Warnings) != warnings {
			t.Errorf("%s: the warnings are %q, want %d", cases, report.Warnings, warnings)
		}
	}
	cases := "settings: init" + screened + `  - {mocks: {call: {sent: "27713803912", ` + hit
	got := said(runScreening(t, cases, "payment.payeeName", "payment.payer.partyIdentifier").Cases[0])
	if !strings.Contains(got, `the request of call does not contain "27713803912": GET https://lists.example/names?`) {
		t.Errorf("a hook that asks about the payer gets %q", got)
	}
}

func TestAScreeningThatFailsOpenIsNamed(t *testing.T) {
	const listed = `  - mocks: {call: {sent: name, response: {headers: {ETag: "1"}, body: {listed: true}}}}
    expect: {state: ABORTED}`
	const (
		onlyListed = `<boundaryEvent id="hit" attachedToRef="call"><errorEventDefinition errorRef="listed"/></boundaryEvent>`
		declared   = `<error id="listed" errorCode="LISTED"/><process id="wait"`
		toYes      = `<sequenceFlow id="open" sourceRef="other" targetRef="yes"/><boundaryEvent id="other" attachedToRef="call">`
		timer      = `<timerEventDefinition><timeDuration>P7D</timeDuration></timerEventDefinition>`
		hit        = `<boundaryEvent id="hit" attachedToRef="call"><errorEventDefinition/></boundaryEvent>`
	)
	for _, c := range []struct {
		want    string
		changes []string
	}{
		{"", []string{"=if listed then", "=if listed = true then"}},
		{"call does not respond, call gets an empty response", []string{hit, hit + toYes + timer + "</boundaryEvent>"}},
		{"call gets the status 401", []string{
			hit, onlyListed + toYes + "<errorEventDefinition/></boundaryEvent>", `<process id="wait"`, declared,
		}},
	} {
		report := runScreening(t, "settings: init"+screened+listed, c.changes...)
		mustPass(t, report)
		got := strings.Join(report.Warnings, ", ")
		if strings.ReplaceAll(got, "the screening hook screen allows a payment that it must reject if ", "") != c.want {
			t.Errorf("the warnings are %q, want %q", got, c.want)
		}
	}
}
