package executor

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// input is the journal of a job, with its fold.
type input struct {
	Journal Journal `json:"payhubJournal"`
	// Outcome is the value that the flow's variable has so far.
	Outcome json.RawMessage `json:"paymentOutcome"`
	payment *payment.Payment
}

// UnmarshalJSON implements json.Unmarshaler. Each job carries all earlier entries again, so it only splits them, and leaves their
// variables to the fold, which has decoded most of them before. The entries share the memory of text.
func (in *input) UnmarshalJSON(text []byte) error {
	var r journalReader
	for name, value := range fastjson.Members(text) {
		switch string(name) {
		case "payhubJournal":
			in.Journal = r.journal(value)
		case contract.VarPaymentOutcome:
			in.Outcome = value
		}
	}
	if r.err != nil {
		return fmt.Errorf("read the journal of a job: %w", r.err)
	}
	in.payment = payment.Fold(in.Journal.Entries)
	return nil
}

// journalReader reads what the engine writes for a [Journal], and collects the errors.
type journalReader struct{ err error }

func (r *journalReader) journal(text []byte) (j Journal) {
	r.expect(text, '{')
	for name, value := range fastjson.Members(text) {
		switch string(name) {
		case "owner":
			j.Owner = r.integer(value, 64)
		case "now":
			j.Now = r.integer(value, 64)
		case "step":
			j.Step = int32(r.integer(value, 32))
		case "entries":
			r.expect(value, '[')
			const usual = 8
			j.Entries = make([]payment.Entry, 0, usual)
			for entry := range fastjson.Elements(value) {
				j.Entries = append(j.Entries, r.entry(entry))
			}
		}
	}
	return j
}

func (r *journalReader) entry(text []byte) (e payment.Entry) {
	r.expect(text, '{')
	for name, value := range fastjson.Members(text) {
		switch string(name) {
		case "sequence":
			e.Sequence = int32(r.integer(value, 32))
		case "at":
			e.At = r.integer(value, 64)
		case "kind":
			e.Kind = r.text(value)
		case "name":
			e.Name = r.text(value)
		case "ref":
			e.Ref = int32(r.integer(value, 32))
		case "variables":
			e.Variables = value
		}
	}
	return e
}

func (r *journalReader) expect(value []byte, first byte) {
	if len(value) == 0 || value[0] != first && string(value) != "null" {
		r.err = errors.Join(r.err, fmt.Errorf("a value does not begin with %c", first))
	}
}

func (r *journalReader) integer(value []byte, bits int) int64 {
	n, err := strconv.ParseInt(string(value), 10, bits)
	r.err = errors.Join(r.err, err)
	return n
}

func (r *journalReader) text(value []byte) string {
	s, err := fastjson.String(value)
	r.err = errors.Join(r.err, err)
	return s
}
