package contract

import "testing"

func TestAStatusHasNoWordsOfAnOperator(t *testing.T) {
	decided := Result{Outcome: Rejected, Code: CodeOther, Reason: "we suspect the teller", Source: SourceOperator}
	s := Steps{Hold: Result{Outcome: Done}, Credit: decided, Release: Result{Outcome: Done}}.Status()
	if s.State != Aborted || s.Reason != ReasonDecided {
		t.Errorf("the status is %+v", s)
	}
}
