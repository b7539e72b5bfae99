package observer

import (
	"slices"
	"strings"
	"testing"
)

// What the connectors of Payment Hub EE 2.0.0 do. A part is a job that is completed, or - for a message, and the variables that it sets.
const (
	quoted       = "party-lookup-request-green; - partyLookupFailed=false; quote-green; - quoteFailed=false; "
	blocked      = quoted + "block-funds transferCreateFailed=false transferPrepareFailed=false; send-transfer-request-green; "
	switchedOK   = blocked + "- transferState=COMMITTED transferFailed=false; "
	unblocked    = "release-block transferCreateFailed=false transferReleaseFailed=false; send-error-to-channel"
	promptSent   = "transfer-validation partyLookupFailed=false; init-transfer transactionFailed=false transferCreateFailed=false; "
	promptFailed = "- transactionFailed=true transferCreateFailed=true transferResponse-CREATE=t1"
	promptPaid   = "- transactionFailed=false transferCreateFailed=false transferResponse-CREATE=t2"
	settledOK    = "; transfer-settlement transferSettlementFailed=false"
)

// tracesOf returns the rows that Zeebe's records leave. Zeebe records only a value that changes. With lastOnly, the importer keeps one row
// for each variable, as that of 2.0.0 does. A job that ends in ? is never completed.
func tracesOf(script string, lastOnly bool) (traces []Trace) {
	values := map[string]string{}
	for i, part := range strings.Split(script, "; ") {
		words, at := strings.Fields(part), int64(i+1)*10
		if job, isOpen := strings.CutSuffix(words[0], "?"); job != "-" {
			traces = append(traces, Trace{At: at - 10, Kind: JobCreated, Name: job})
			if !isOpen {
				traces = append(traces, Trace{At: at, Kind: JobCompleted, Name: job})
			}
		}
		for _, word := range words[1:] {
			name, value, _ := strings.Cut(word, "=")
			if before, isSet := values[name]; isSet && before == value {
				continue
			}
			traces = slices.DeleteFunc(traces, func(t Trace) bool { return lastOnly && t.Kind == VariableSet && t.Name == name })
			traces, values[name] = append(traces, Trace{At: at, Kind: VariableSet, Name: name, Value: value}), value
		}
	}
	slices.Reverse(traces) // A file may have any order.
	return traces
}

func TestAnExportedFlowIsJudgedByTheTable(t *testing.T) {
	cases := [][2]string{
		{"COMMITTED", switchedOK + "book-funds transferPrepareFailed=false transferCreateFailed=false; send-success-to-channel"},
		{"IN_DOUBT", switchedOK + "book-funds errorCode=PayerInsufficientBalance isErrorHandled=true; send-success-to-channel"},
		{"IN_DOUBT", switchedOK + "book-funds errorCode= isErrorHandled=true; send-success-to-channel"},
		{"IN_DOUBT", switchedOK + "book-funds transferCreateFailed=true; notify-ams-failure"},
		{"IN_DOUBT", switchedOK + "book-funds?"},
		{"ABORTED", quoted + "block-funds transferCreateFailed=true transferPrepareFailed=true errorCode=PayerNotFound; send-error-to-channel"},
		{"IN_DOUBT", quoted + "block-funds transferCreateFailed=true transferPrepareFailed=true errorCode=; send-error-to-channel"},
		{"ABORTED", blocked + "- transferFailed=true; " + unblocked},
		{"ABORTED", blocked + "- transferState=ABORTED transferFailed=false; " + unblocked},
		{"IN_DOUBT", blocked + "- transferFailed=true; release-block transferReleaseFailed=true errorCode=; notify-ams-failure"},
		{"IN_DOUBT", blocked + "send-transfer-request-green; send-unknown-to-channel; notify-operator"},
		{"ABORTED", "party-lookup-request-green; - partyLookupFailed=true; send-error-to-channel"},
		{"COMMITTED", "payee-quote-green; payee-commit-transfer-green transferCreateFailed=false; payee-transfer-response-green"},
		{"IN_DOUBT", "payee-quote-green; payee-commit-transfer-green transferCreateFailed=true errorCode=; payee-transfer-response-green"},
		{"COMMITTED", promptSent + promptPaid + " externalId=R1" + settledOK},
		{"COMMITTED", promptSent + "get-transaction-status; " + promptPaid + settledOK},
		{"COMMITTED", promptSent + promptPaid + "; transfer-settlement transferSettlementFailed=true" + settledOK},
		{"IN_DOUBT", promptSent + promptPaid + "; transfer-settlement transferSettlementFailed=true"},
		{"IN_DOUBT", promptSent + "get-transaction-status; " + promptFailed},
		{"IN_DOUBT", promptSent + promptFailed + " errorCode=1032; " + promptSent + promptFailed},
		{"COMMITTED", "- confirmationReceived=false; - confirmationReceived=true externalId=R1 amount=10" + settledOK},
		{"IN_DOUBT", "- confirmationReceived=false; delete-workflow-instancekey"},
		{"IN_DOUBT", "initiateTransfer transferState=COMMITTED transferCreateFailed=false"},
		{"IN_DOUBT", "init-airtel-transfer; - transactionFailed=true"},
		{"COMMITTED", "wallet; - paid=true" + settledOK},
		{"ABORTED", "wallet; - paid=false"},
		// The table tasks has lost rows.
		{"IN_DOUBT", "- partyLookupFailed=true"},
		{"IN_DOUBT", quoted + "- transferPrepareFailed=false"},
	}
	declines := strings.Split(strings.TrimPrefix(published().recorded[0].Rejected[1], "errorCode="), "|")
	if len(declines) != 29 {
		t.Errorf("M-PESA's declines are %v", declines)
	}
	for _, code := range declines {
		cases = append(cases, [2]string{"ABORTED", promptSent + promptFailed + " errorCode=" + code + "; transaction-failure"})
	}
	for _, c := range cases {
		for _, lastOnly := range []bool{true, false} {
			if got := Replay("green", []Declaration{wallet}, tracesOf(c[1], lastOnly)); string(got.State) != c[0] {
				t.Errorf("%s\nis %+v, want %s (lastOnly: %t)", c[1], got, c[0], lastOnly)
			}
		}
	}
}
