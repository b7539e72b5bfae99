package imported

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/direct"
	"github.com/payhub/payhub/internal/phee/observer"
)

// exported is a payment whose lines are being read.
type exported struct {
	line int
	// row has no State unless the file states an outcome.
	row     Row
	invalid error
	traces  []observer.Trace
	// isIncomplete is true if one of its further lines cannot be read.
	isIncomplete bool
}

var traceKinds = map[string]observer.TraceKind{
	"CREATED": observer.JobCreated, "COMPLETED": observer.JobCompleted, "VARIABLE": observer.VariableSet,
}

func traceOf(cell func(string) string) (observer.Trace, error) {
	kind, isKnown := traceKinds[cell("trace")]
	at, err := strconv.ParseInt(cell("trace_at"), 10, 64)
	if !isKnown || err != nil {
		return observer.Trace{}, fmt.Errorf("trace %.40q and trace_at %.40q are not those of the export", cell("trace"), cell("trace_at"))
	}
	value := cell("value")
	// Earlier importers keep a string as JSON. null becomes empty, and any other value stays as it is.
	var text string
	if json.Unmarshal([]byte(value), &text) == nil {
		value = text
	}
	if value == "TRUE" || value == "FALSE" { // as a spreadsheet saves them
		value = strings.ToLower(value)
	}
	return observer.Trace{At: at, Kind: kind, Name: cell("name"), Value: value}, nil
}

// judged returns the row with its state, and with what only its variables have.
func (e *exported) judged(f File) (Row, error) {
	r := e.row
	if e.invalid != nil {
		return r, e.invalid
	}
	variables := map[string]string{}
	for _, t := range e.traces {
		if t.Kind == observer.VariableSet {
			variables[t.Name] = t.Value
		}
	}
	r.RequestID, r.Amount = cmp.Or(r.RequestID, variables["clientCorrelationId"]), cmp.Or(exactAmount(variables, r.Amount), r.Amount)
	switch {
	case r.EndedAt == 0: // Its flow could still have paid it, or undone it.
		r.State = contract.InDoubt
	case r.State != "":
	case e.isIncomplete || len(e.traces) == 0:
		r.State = contract.InDoubt
	default:
		status := observer.Replay(f.Tenant, f.Jobs, e.traces)
		if r.State = status.State; !r.State.Final() {
			r.State = contract.InDoubt
		}
		if isText(status.Reason) { // It may quote the file.
			r.Reason = status.Reason
		}
	}
	return r, r.Validate()
}

// exactAmount returns the amount of the request, because the database rounds its column to whole units. It is zero if there is none.
func exactAmount(variables map[string]string, column contract.Amount) contract.Amount {
	var request map[string]json.RawMessage
	_ = json.Unmarshal([]byte(variables["channelRequest"]), &request) // An incoming transfer has none.
	own := map[string]json.RawMessage{contract.VarAmount: json.RawMessage(variables[contract.VarAmount])}
	for _, a := range []contract.Amount{direct.AmountOf(request), direct.AmountOf(own)} {
		if strings.Contains(a.Value, ".") {
			a.Value = strings.TrimSuffix(strings.TrimRight(a.Value, "0"), ".")
		}
		if sum, err := money.Parse(a.Value, cmp.Or(a.Currency, column.Currency)); err == nil {
			return payment.Wire(sum)
		}
	}
	return contract.Amount{}
}
