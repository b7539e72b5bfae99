package sdk

import (
	"cmp"
	"encoding/json"
	"log/slog"
	"regexp"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/engine/gatewaypb"
)

// A payment's flow has its id in transactionVariable, and a hook has it in paymentVariable.
const (
	transactionVariable = "transactionId"
	paymentVariable     = "payment"
)

// loggableID keeps any other variable of the same name out of the log.
var loggableID = regexp.MustCompile(`^[\w.:-]{1,128}$`)

// jobIDs names a job's payment and trace in a log line. It reads the variables only when a line is written.
type jobIDs struct{ job *gatewaypb.ActivatedJob }

// LogValue implements slog.LogValuer.
func (j jobIDs) LogValue() slog.Value {
	var v struct {
		TransactionID string `json:"transactionId"`
		TraceParent   string `json:"traceparent"`
		Payment       struct {
			TransactionID string `json:"transactionId"`
		} `json:"payment"`
	}
	_ = json.Unmarshal([]byte(j.job.Variables), &v) // A variable of another type counts as absent.
	var ids []slog.Attr
	if id := cmp.Or(v.TransactionID, v.Payment.TransactionID); loggableID.MatchString(id) {
		ids = append(ids, slog.String("transactionId", id))
	}
	if span, isTraced := trace.Parse(v.TraceParent, ""); isTraced {
		ids = append(ids, slog.String("traceId", span.TraceID))
	}
	return slog.GroupValue(ids...)
}
