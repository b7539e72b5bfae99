package observer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
)

// journal builds the journal of a payment of 10.00 from a script. "hold" is a job, "hold=done" a job and its result, "hold9" one for 9.00, "set:hold=done"
// a reported result with an optional "/source", and a word in capitals an entry of that kind.
func journal(script string) (entries []sdk.JournalEntry) {
	add := func(kind, name string, ref int, format string, args ...any) {
		entries = append(entries, sdk.JournalEntry{
			Sequence: int32(len(entries) + 1), Kind: kind, Name: name, Ref: int32(ref), Variables: fmt.Appendf(nil, format, args...),
		})
	}
	add(record.JournalClient, entryTerms, 0, `{"transactionId":"t","amount":{"amount":"10.00","currency":"USD"}}`)
	for word := range strings.FieldsSeq(script) {
		name, outcome, _ := strings.Cut(word, "=")
		outcome, source, _ := strings.Cut(outcome, "/")
		variable, reported := strings.CutPrefix(name, "set:")
		switch {
		case reported:
			add(record.JournalSet, "", 0, `{%q:{"outcome":%q,"source":%q}}`, variable, outcome, source)
		case name == "OPAQUE":
			add(record.JournalEnd, record.InstanceCompleted, 0, `{"noJournaledTasks":true}`)
		case strings.HasPrefix(name, "task:"):
			add(record.JournalTask, strings.TrimPrefix(name, "task:"), 0, `{}`)
		case name == "decide":
			add(record.JournalClient, EntryDecision+"1", 0, `{"decision":%q}`, outcome)
		case name == strings.ToUpper(name):
			add(name, "", 0, `{}`)
		default:
			key := strings.TrimRight(name, "0123456789")
			op, amount := strings.Replace(key, "fee", "credit", 1), cmp.Or(name[len(key):], "10")
			add(record.JournalJob, "ams."+op, 0, `{"request":{"key":"t:%s","originalKey":"t:credit","amount":{"amount":%q,"currency":"USD"}}}`, key, amount)
			if outcome != "" {
				add(record.JournalResult, "ams."+op, len(entries), `{"result":{"outcome":%q}}`, outcome)
			}
		}
	}
	return entries
}

func TestStatus(t *testing.T) {
	for script, want := range map[string]string{
		"":                                     "RECEIVED",
		"END":                                  "ABORTED",
		"OPAQUE":                               "IN_DOUBT",
		"external END":                         "IN_DOUBT",
		"hold":                                 "RECEIVED",
		"hold END":                             "IN_DOUBT",
		"hold=rejected END":                    "ABORTED",
		"hold=done INCIDENT":                   "IN_DOUBT",
		"hold=done INCIDENT RESOLVED":          "RESERVED",
		"hold=done credit=done book":           "RESERVED",
		"hold=done credit=done book END":       "IN_DOUBT",
		"hold=done credit=done book=rejected":  "IN_DOUBT",
		"hold=done credit=done book=done":      "COMMITTED",
		"hold=done credit500=done book=done":   "IN_DOUBT",
		"hold=done credit=rejected release":    "RESERVED",
		"hold=done credit release=done":        "IN_DOUBT",
		"external END decide=rejected":         "ABORTED",
		"external END decide=done":             "COMMITTED",
		"hold=done END decide=done":            "IN_DOUBT",
		"set:credit=done set:book=done OPAQUE": "COMMITTED",

		"hold=done credit500=done book=done END decide=rejected":                 "IN_DOUBT",
		"hold=done credit=done set:credit=unknown book=done END decide=rejected": "IN_DOUBT",
		"hold=done credit book=done END decide=rejected":                         "IN_DOUBT",
		"hold=done credit book=done END decide=done":                             "COMMITTED",
		"hold=done credit=rejected book=done END decide=done":                    "IN_DOUBT",
		"hold=done credit release=done END decide=done":                          "IN_DOUBT",
		"hold=done credit release=done END decide=rejected":                      "ABORTED",
		"hold=done task:notify credit=rejected release=done END":                 "ABORTED",

		"hold=done credit9=done fee1=done book=done END":                        "COMMITTED",
		"hold11=done credit=done fee1=done book11=done END":                     "COMMITTED",
		"hold11=done external set:credit=done/scheme fee1=done book11=done END": "COMMITTED",
		"hold=done external fee1=done book=done END":                            "IN_DOUBT",
		"hold=done credit9=done fee1=rejected book=done END":                    "IN_DOUBT",
		"hold500=done credit500=done book500=done END":                          "IN_DOUBT",
		"hold=done credit=rejected release=done END":                            "ABORTED",
		"hold=done credit=rejected fee=done release=done END":                   "IN_DOUBT",
		"hold=done credit=done reverse=done release=done END":                   "ABORTED",
		"hold=done credit=done set:credit=rejected release=done END":            "IN_DOUBT",
		"hold=done credit=unknown set:credit=rejected release=done END":         "IN_DOUBT",
		"hold=done credit=unknown set:credit=done book=done END":                "IN_DOUBT",
		"hold=done credit=unknown set:credit=done/operator book=done END":       "COMMITTED",
		"hold=done external set:credit=done/scheme book=done END":               "COMMITTED",
		"set:credit=done set:book=done hold=rejected END":                       "ABORTED",
		"hold=done credit=done book=rejected book=done set:book=done END":       "COMMITTED",
		"hold=done credit=rejected set:credit=done set:book=done release=done ": "IN_DOUBT",
	} {
		if got := Of(sdk.InstanceView{Journal: journal(script)}).Status(); string(got.State) != want {
			t.Errorf("%q is %+v, want %s", script, got, want)
		}
		var stored Payment // the operations store keeps the fold as JSON between entries
		for _, e := range journal(script) {
			stored.Apply(e)
			text, err := json.Marshal(&stored)
			if stored = (Payment{}); err != nil || json.Unmarshal(text, &stored) != nil {
				t.Fatalf("%q cannot be stored: %v", script, err)
			}
		}
		if got := stored.Status(); string(got.State) != want {
			t.Errorf("%q is %+v after it was stored, want %s", script, got, want)
		}
	}
}

func TestUnknownPayout(t *testing.T) {
	for script, want := range map[string]string{
		"hold=done END":                                        "",
		"hold=done task:own END":                               "own",
		"hold=done task:mojaloop.transfer.query END":           "",
		"hold=done task:own credit=rejected END":               "own",
		"hold=done task:own set:credit=rejected END":           "own",
		"hold=done task:own release=done END":                  "",
		"hold=done payout END":                                 "ams.payout",
		"hold=done payout set:credit=rejected END":             "",
		"hold=done payout set:credit=rejected/operator END":    "ams.payout",
		"hold=done credit=rejected set:credit=rejected payout": "ams.payout",
	} {
		if got := Of(sdk.InstanceView{Journal: journal(script)}).UnknownPayout(); got != want {
			t.Errorf("%q has the unknown payout %q, want %q", script, got, want)
		}
	}
}

func TestARefundToOtherThanTheRecordedAccountsIsInDoubt(t *testing.T) {
	p := Of(sdk.InstanceView{Journal: journal("hold=done credit=done book=done END")})
	p.Terms.PayeeAccount, p.Reported.PayeeLookup.Account, p.Intent("credit").Account = "bob", "eve", "eve"
	if got := p.Status(); got.State != "IN_DOUBT" {
		t.Errorf("the refund is %+v", got)
	}
}

// An outside worker does not check a job against the terms.
func TestAPaymentToAnotherAccountIsInDoubt(t *testing.T) {
	for _, c := range []struct{ credited, want string }{{"bob", "COMMITTED"}, {"eve", "IN_DOUBT"}} {
		p := Of(sdk.InstanceView{Journal: journal("hold=done credit=done book=done END")})
		p.Reported.PayeeLookup.Account, p.Intent("credit").Account = "bob", c.credited
		if got := p.Status(); string(got.State) != c.want {
			t.Errorf("a credit to %s: %+v", c.credited, got)
		}
	}
}
