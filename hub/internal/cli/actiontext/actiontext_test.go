package actiontext

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestARequestShowsWhatIsApproved(t *testing.T) {
	for action, want := range map[string]string{
		`{"targets":[{"tenantId":"green","account":"44"}],"amount":{"amount":"9.50","currency":"USD"},"reference":"r1"}`: "" +
			"target: account 44 at green|amount: 9.50 USD|reference: r1",
		`{"newAccount":{"displayName":"A\nB","currency":"USD","aliases":[{"partyIdType":"MSISDN","partyIdentifier":"277"}]}}`: "" +
			`holder: "A\nB"|currency: USD|alias: MSISDN 277`,

		`{"targets":[{"transactionId":"t1","tenantId":"green","account":"44"}]}`: "target: payment t1 account 44 at green",
		`{"targets":[{"breakId":"b1"}],"assignee":"grace"}`:                      "target: break b1|assignee: grace",
		`{"targets":[{"tenantId":"green","day":"2026-01-05"}]}`:                  "target: day 2026-01-05 at green",
		`{"kind":"engine","targets":[{}],"variables":{}}`:                        "",
	} {
		var a contract.OperatorAction
		if err := json.Unmarshal([]byte(action), &a); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(Request(a), "|"); got != want {
			t.Errorf("%s: got %q, want %q", action, got, want)
		}
	}
}

func TestEveryFieldOfAnActionIsShown(t *testing.T) {
	a := contract.OperatorAction{Targets: []contract.ActionTarget{{Rail: "acme"}}}
	bare := Request(a)
	samples := []string{`"x"`, `7`, `true`, `[7]`, `"2026-01-05T00:00:00Z"`, `{"kind":"x","displayName":"x","place":"x","decision":"x"}`}
	for _, group := range []any{&a.ActionDetails, &a.PaymentDetails, &a.Targets[0]} {
		for field, value := range reflect.ValueOf(group).Elem().Fields() {
			if field.Anonymous || field.Name == "Rail" || field.Name == "Instance" { // an instance is shown only if nothing else names the target
				continue
			}
			for _, sample := range samples {
				if json.Unmarshal([]byte(sample), value.Addr().Interface()) == nil {
					break
				}
			}
			if slices.Equal(Request(a), bare) {
				t.Errorf("an approver does not see %s", field.Name)
			}
			value.SetZero()
		}
	}
}

func TestAResultWithoutATargetNamesNoInstance(t *testing.T) {
	if got := Result(contract.ActionItem{Detail: "approved"}); got != "approved" {
		t.Errorf("got %q", got)
	}
}
