//go:build integration || slow

package blnkdouble

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/recording"
)

// compared are the fields that the adapter reads, except times and the texts of errors.
var compared = strings.Fields(`
	transaction_id parent_transaction reference source destination currency status precise_amount precision meta_data payhub
	balance_id identity_id indicator balance inflight_debit_balance first_name last_name error_detail code`)

// replay is a simulator that is led through a recording. Its rows take the ids that the recording has for them.
type replay struct {
	*testing.T
	*Server
	exchanges []recording.Exchange
}

// rows decodes the response of a line as a list.
func rows[T any](r replay, line int) (list []T) {
	r.Helper()
	text := r.exchanges[line-1].Answer
	if text[0] != '[' {
		text = fmt.Appendf(nil, "[%s]", text)
	}
	if err := json.Unmarshal(text, &list); err != nil {
		r.Fatal(err)
	}
	return list
}

// adoptBalances adds the balances of lines unless they are there. The recording does not show how they came to be.
func (r replay) adoptBalances(lines ...int) {
	for _, line := range lines {
		for _, b := range rows[*Balance](r, line) {
			if r.byID(b.ID) == nil {
				r.balances = append(r.balances, b)
			}
		}
	}
}

func (r replay) adoptTransactions(lines ...int) {
	for _, line := range lines {
		for _, t := range rows[*Transaction](r, line) {
			if r.byReference(t.Reference) == nil {
				r.transactions = append(r.transactions, t)
			}
		}
	}
}

// prepare does what the recording left out before a line.
func (r replay) prepare(line int) {
	switch line {
	case 1, 3, 8, 10, 80, 85, 91, 99, 108, 113:
		r.adoptBalances(line)
	case 2, 7, 9, 98:
		r.identities = append(r.identities, rows[Identity](r, line)...)
	case 14:
		r.balances = append(r.balances, &Balance{ID: rows[Transaction](r, line)[0].Destination, Indicator: "@payhub-clearing", Currency: "USD"})
	case 28:
		fence := rows[Transaction](r, line)[0]
		r.balances = append(r.balances, &Balance{ID: fence.Source, Indicator: "@payhub-fence", Currency: "USD"},
			&Balance{ID: fence.Destination, Indicator: "@payhub-fenced", Currency: "USD"})
	case 40:
		r.adoptTransactions(line) // the opening balance
	case 78:
		r.balances = append(r.balances, &Balance{ID: rows[Transaction](r, line)[0].Source, Indicator: "@payhub-clearing", Currency: "EUR"})
	case 93:
		r.byID(rows[Balance](r, line)[0].ID).Balance += 124
		r.adoptTransactions(95, 96)
	case 97, 115, 117: // other tests ran between these
		for _, b := range r.balances {
			b.InflightDebit = 0
		}
		for _, b := range rows[*Balance](r, line) {
			r.balances = append(slices.DeleteFunc(r.balances, func(other *Balance) bool { return other.ID == b.ID }), b)
		}
	case 111:
		r.FailNext()
	case 114:
		r.locked[r.resolve("@payhub-clearing", "USD")] = r.now().Add(time.Second)
	case 116:
		r.adoptTransactions(line)
	case 118:
		r.adoptTransactions(line)
		hold := r.transactions[len(r.transactions)-1]
		hold.Precision = 100
		r.balances = append(r.balances, &Balance{ID: hold.Source}, &Balance{ID: hold.Destination})
	case 119:
		r.locked[r.byID(rows[Transaction](r, 118)[0].Source)] = r.now().Add(time.Second)
	case 120:
		clear(r.locked)
	}
}

func TestEveryRecordedExchangeIsReproduced(t *testing.T) {
	now := time.Date(2026, 12, 25, 0, 0, 0, 0, time.UTC)
	r := replay{t, New(func() time.Time { return now }), recording.Load(t, "blnk-0.15.2.jsonl")}
	if len(r.exchanges) != 120 {
		t.Fatalf("the recording has %d exchanges", len(r.exchanges))
	}
	for i, e := range r.exchanges {
		r.prepare(i + 1)
		known := len(r.transactions)
		w := recording.Send(r, httptest.NewRequest(e.Method, e.Path, bytes.NewReader(e.Request)))
		body := w.Body.Bytes()
		if made := r.transactions[known:]; len(made) == 1 && w.Code == e.Status {
			adopt := func(generated *string, recorded string) {
				body, *generated = bytes.ReplaceAll(body, []byte(`"`+*generated+`"`), []byte(`"`+recorded+`"`)), recorded
			}
			recorded := rows[Transaction](r, i+1)[0]
			if adopt(&made[0].ID, recorded.ID); made[0].Parent != "" {
				adopt(&made[0].Reference, recorded.Reference)
			}
		}
		got, want := recording.Fields(body, compared), recording.Fields(e.Answer, compared)
		if w.Code != e.Status || !reflect.DeepEqual(got, want) {
			t.Errorf("line %d (%s):\n got %d %.900s\nwant %d %.900s", i+1, e.Name, w.Code, fmt.Sprint(got), e.Status, fmt.Sprint(want))
		}
	}
}
