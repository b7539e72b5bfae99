package executor

import (
	"cmp"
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
	FailJob string          `json:"payhubFailJob"`
	payment *payment.Payment
}

// UnmarshalJSON implements json.Unmarshaler. Each job carries all earlier entries again, so it only splits them, and leaves their
// variables to the fold, which has decoded most of them before. The entries share the memory of text.
func (in *input) UnmarshalJSON(text []byte) error {
	var r journalReader
	err := fastjson.Read(text, func(reader *fastjson.Reader) {
		r.Reader = reader
		for name := range r.Members() {
			switch string(name) {
			case "payhubJournal":
				in.Journal = r.journal()
			case contract.VarPaymentOutcome:
				in.Outcome = r.Value()
			case contract.VarFailJob:
				in.FailJob, _ = fastjson.String(r.Value()) // Any other value names no job.
			}
		}
	})
	if err = cmp.Or(err, r.err); err != nil {
		return fmt.Errorf("read the journal of a job: %w", err)
	}
	in.payment = payment.Fold(in.Journal.Entries)
	return nil
}

// journalReader reads what the engine writes for a [Journal], and collects the errors.
type journalReader struct {
	*fastjson.Reader
	err error
}

func (r *journalReader) journal() (j Journal) {
	for name := range r.Members() {
		switch string(name) {
		case "owner":
			j.Owner = r.integer(64)
		case "now":
			j.Now = r.integer(64)
		case "step":
			j.Step = int32(r.integer(32))
		case "entries":
			const usual = 8
			j.Entries = make([]payment.Entry, 0, usual)
			for range r.Elements() {
				j.Entries = append(j.Entries, r.entry())
			}
		}
	}
	return j
}

func (r *journalReader) entry() (e payment.Entry) {
	for name := range r.Members() {
		switch string(name) {
		case "sequence":
			e.Sequence = int32(r.integer(32))
		case "at":
			e.At = r.integer(64)
		case "kind":
			e.Kind = r.text()
		case "name":
			e.Name = r.text()
		case "ref":
			e.Ref = int32(r.integer(32))
		case "variables":
			e.Variables = r.Value()
		}
	}
	return e
}

func (r *journalReader) integer(bits int) int64 {
	n, err := strconv.ParseInt(string(r.Value()), 10, bits)
	r.err = errors.Join(r.err, err)
	return n
}

func (r *journalReader) text() string {
	s, err := fastjson.String(r.Value())
	r.err = errors.Join(r.err, err)
	return s
}
