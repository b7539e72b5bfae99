package shape_test

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

func TestAmountsInAnyForm(t *testing.T) {
	for text, want := range map[string]contract.Amount{
		`{"amount":"10.50","currency":"USD"}`: {Value: "10.50", Currency: "USD"},
		`{"amount":10.50,"currency":"USD"}`:   {Value: "10.50", Currency: "USD"},
		`"10.50"`:                             {Value: "10.50"},
		`10.50`:                               {Value: "10.50"},
		`12345678901234567890.12`:             {Value: "12345678901234567890.12"},
		`1e3`:                                 {Value: "1e3"}, // refused where it is used, not turned into another number
		`true`:                                {},
		`null`:                                {},
		`[1]`:                                 {},
	} {
		var got shape.Amount
		if err := json.Unmarshal([]byte(text), &got); err != nil || got.Amount != want {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
}

func TestChannelRequestsInAnyForm(t *testing.T) {
	want := shape.ChannelRequest{
		Payer: contract.Party{Type: "MSISDN", ID: "1"}, Payee: contract.Party{Type: "MSISDN", ID: "2"}, Amount: contract.Amount{Value: "5.00", Currency: "USD"},
	}
	for name, text := range map[string]string{
		"channel":           `{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"1"}},"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"2"}},"amount":{"amount":"5.00","currency":"USD"}}`,
		"gsma":              `{"amount":"5.00","currency":"USD","debitParty":[{"key":"msisdn","value":"1"}],"creditParty":[{"key":"msisdn","value":"2"}]}`,
		"gsma, renamed":     `{"amount":{"amount":"5.00","currency":"USD"},"payer":[{"key":"MSISDN","value":"1"}],"payee":[{"key":"MSISDN","value":"2"}]}`,
		"gsma, with a word": `{"amount":"5.00","currency":"USD","transactionType":"transfer","debitParty":[{"key":"msisdn","value":"1"}],"creditParty":[{"key":"msisdn","value":"2"}]}`,
	} {
		var got shape.ChannelRequest
		if err := json.Unmarshal([]byte(text), &got); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		want.Body = text
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestTextIsTextOrAnObject(t *testing.T) {
	type note struct{ Note string }
	for text, want := range map[string]shape.Text[note]{
		`"{\"Note\":\"x\"}"`: shape.TextOf(note{"x"}),
		`{"Note":"x"}`:       shape.TextOf(note{"x"}),
		`""`:                 {}, `null`: {}, `"null"`: {},
	} {
		var got shape.Text[note]
		if err := json.Unmarshal([]byte(text), &got); err != nil || got != want {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	if err := json.Unmarshal([]byte(`"secret"`), &shape.Text[note]{}); err == nil {
		t.Error("text that is no JSON was taken")
	}
}

// What became of a transfer, from what callbacks and operators set.
func TestCommitted(t *testing.T) {
	yes, no := true, false
	done := contract.Result{Outcome: contract.Done}
	for _, c := range []struct {
		credit              contract.Result
		failed, transaction *bool
		state               string
		want                contract.Outcome
	}{
		{want: contract.Unknown},
		{credit: done, failed: &yes, want: contract.Done}, // who says that money moved is believed
		{credit: contract.Result{Outcome: contract.Unknown}, state: "COMMITTED", want: contract.Done},
		{failed: &no, want: contract.Unknown}, // not failed is not committed: RESERVED is neither
		{failed: &no, state: "RESERVED", want: contract.Unknown},
		{failed: &no, state: "COMMITTED", want: contract.Done},
		{failed: &yes, state: "COMMITTED", want: contract.Rejected},
		{state: "ABORTED", want: contract.Rejected},
		{transaction: &no, want: contract.Done},
		{transaction: &yes, want: contract.Rejected},
	} {
		if got := shape.Committed(c.credit, c.failed, c.transaction, c.state); got.Outcome != c.want {
			t.Errorf("%+v: %s", c, got.Outcome)
		}
	}
}

// Whatever a caller's request holds, it is read or refused, and what was read reads the same when it is written.
func FuzzChannelRequest(f *testing.F) {
	f.Add([]byte(`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"1"}},"amount":{"amount":"5.00","currency":"USD"}}`))
	f.Add([]byte(`{"amount":5,"debitParty":[{"key":"k","value":"v"}]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var first, second shape.ChannelRequest
		if json.Unmarshal(text, &first) != nil {
			return
		}
		again, err := json.Marshal(first)
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(again, &second); err != nil || first.Amount != second.Amount || first.Payer.ID != "" && first.Payer != second.Payer {
			t.Errorf("%s\nread %+v\nthen %+v, %v", text, first, second, err)
		}
	})
}
