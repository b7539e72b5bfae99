package ops

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// ofFlow requires the process of a payment's instance, and its version unless that is 0.
func (c *paymentCondition) ofFlow(flow string, version int32) {
	var definition condition
	definition.equal("process_id", flow)
	definition.key("version", int64(version))
	c.where("EXISTS (SELECT 1 FROM instances"+definition.sql()+" AND key = payments.instance_key)", definition.args...)
	var l lookup
	for _, state := range []string{"state = 0", "state <> 0"} { // each has an index of its own
		query := "SELECT key FROM instances WHERE " + state + " AND definition_key IN (SELECT key FROM definitions" + definition.sql() + ")"
		l.add(lookup{query: "SELECT * FROM (" + query + limitClause(maxSelective+1) + ") AS versioned", args: definition.args})
	}
	c.lookups = append(c.lookups, l)
}

// Outcomes is how the newest payments of one version of a flow have fared.
type Outcomes struct {
	Payments int `json:"payments"`
	// States counts them by state, and Codes counts those that are ABORTED by their code.
	States map[string]int `json:"states"`
	Codes  map[string]int `json:"codes"`
	// P50 and P99 are of the milliseconds that the COMMITTED ones took. They are 0 without any.
	P50 int64 `json:"p50Millis"`
	P99 int64 `json:"p99Millis"`
}

// outcomesSample bounds the ended instances, and the running ones, that [Store.OutcomesOf] reads. Its cost must not grow with history.
const outcomesSample = 1000

// OutcomesOf summarises the payments of a process definition, within the tenants of the context.
func (s *Store) OutcomesOf(ctx context.Context, definition int64) (Outcomes, error) {
	o := Outcomes{States: map[string]int{}, Codes: map[string]int{}}
	var durations []int64
	for _, state := range []string{"state = 0", "state <> 0"} {
		newest := "SELECT key FROM instances WHERE " + state + " AND definition_key = ? ORDER BY started_at DESC" + limitClause(outcomesSample)
		query := "SELECT state, code, ended_at - started_at FROM payments WHERE kind || '' = ? AND instance_key IN (" + newest + ")"
		err := s.each(ctx, query, []any{kindTransfer, definition}, func(r row) error {
			var state, code string
			var took int64
			err := r.Scan(&state, &code, &took)
			o.Payments++
			o.States[state]++
			switch {
			case state == string(contract.Aborted):
				o.Codes[code]++
			case state == string(contract.Committed) && took >= 0:
				durations = append(durations, took)
			}
			return err
		})
		if err != nil {
			return o, err
		}
	}
	if n := len(durations); n > 0 {
		slices.Sort(durations)
		o.P50, o.P99 = durations[(n-1)/2], durations[(n*99+99)/100-1]
	}
	return o, nil
}
