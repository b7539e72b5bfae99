package payment

import (
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestAQuestionIsOpenUntilItsResponseOrItsWithdrawal(t *testing.T) {
	p := play(t, "")
	report := func(variables string) {
		p.Apply(Entry{Sequence: p.History.Length + 1, Kind: record.JournalReport, Variables: []byte(variables)})
	}
	expectOpen := func(want int) {
		t.Helper()
		if open := OpenQuestions(p); len(open) != want || p.Unreadable != "" {
			t.Fatalf("open are %+v, want %d %s", open, want, p.Unreadable)
		}
	}
	p.Blocked = "a parallel branch waits"
	report(`{"step":20,"awaits":true,"asks":{"question":"code","job":"7"}}`)
	report(`{"step":21,"awaits":true,"asks":{"question":"code","job":"7"}}`)
	report(`{"step":22,"awaits":true,"asks":{"question":"code","job":"8"}}`)
	expectOpen(2)
	first := p.Flow.Questions[0].ID()
	report(`{"step":20,"response":{"by":"shop"}}`)
	expectOpen(1)
	p.Apply(Entry{Sequence: p.History.Length + 1, Kind: record.JournalWithdrawn, Ref: 22})
	expectOpen(0)
	if q := FindQuestion(p, first); q.Response.By != "shop" || q.Withdrawn || p.Blocked == "" {
		t.Errorf("the first question is %+v, and the payment is blocked by %q", q, p.Blocked)
	}
}
