package ledger_test

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestTheReferenceLedgerKeepsTheContract(t *testing.T) { keepsTheContract(t, ledgertest.New) }

// keepsTheContract is the suite of both the file and PostgreSQL: the kit of all account systems, and a step for every further method.
func keepsTheContract(t *testing.T, open amstest.Factory) {
	amstest.Run(t, open)
	t.Run("its own methods", func(t *testing.T) {
		subject, err := open()
		if err != nil {
			t.Fatal(err)
		}
		books, covered := subject.(*ledgertest.Subject), map[string]bool{}
		for _, s := range slices.Concat(accountSteps, postingSteps(books.Now()), repairSteps(books.Now())) {
			if covered[s.method] = true; !s.holds(t.Context(), books.Ledger) {
				t.Errorf("%s%v gives %s, want %q", s.method, s.args, s.got, s.want)
			}
		}
		for method := range reflect.TypeFor[*ledger.Ledger]().Methods() {
			if _, isInKit := reflect.TypeFor[ams.System]().MethodByName(method.Name); !isInKit && !covered[method.Name] {
				t.Errorf("%s has no step", method.Name)
			}
		}
		if err := books.Discard(); err != nil {
			t.Error(err)
		}
	})
}

// step calls a method. Its printed results must have each part of want, which "…" separates, in that order.
type step struct {
	method, want string
	args         []any
	got          string
}

func call(method, want string, args ...any) *step {
	return &step{method: method, want: want, args: args}
}

func (s *step) holds(ctx context.Context, books *ledger.Ledger) bool {
	method, results := reflect.ValueOf(books).MethodByName(s.method), []string{}
	var args []reflect.Value
	if method.Type().NumIn() > len(s.args) {
		args = append(args, reflect.ValueOf(ctx))
	}
	for _, arg := range s.args {
		args = append(args, reflect.ValueOf(arg).Convert(method.Type().In(len(args))))
	}
	if s.method == "Postings" {
		args[3] = reflect.ValueOf(func(p ams.Posting) error {
			results = append(results, fmt.Sprint(p.Reference, " ", p.Account, " ", p.Amount))
			return nil
		})
	}
	for _, result := range method.Call(args) {
		results = append(results, printed(result))
	}
	s.got = "<" + strings.Join(results, ", ") + ">"
	rest, isFound := s.got, true
	for part := range strings.SplitSeq(s.want, "…") {
		if _, rest, isFound = strings.Cut(rest, part); !isFound {
			return false
		}
	}
	return true
}

// printed returns "ok" for a nil error, and the value of an outcome that is done.
func printed(result reflect.Value) string {
	if result.Kind() == reflect.Interface && result.IsNil() {
		return "ok"
	}
	if outcome, isOutcome := result.Interface().(interface{ Kind() ams.Kind }); isOutcome && outcome.Kind() == ams.KindDone {
		return "done " + fmt.Sprint(result.MethodByName("Value").Call(nil)[0])
	}
	return fmt.Sprint(result)
}

var accountSteps = []*step{
	call("OpenAccount", "<ok>", ledger.AccountSpec{Account: "ada", Holder: "Ada", Aliases: []ams.PartyID{alias(1)}, Opening: usd(100)}),
	call("OpenAccount", "<ok>", ledger.AccountSpec{Account: "bob", Opening: usd(0)}),
	call("OpenAccount", "already an alias", ledger.AccountSpec{Account: "eve", Aliases: []ams.PartyID{alias(1)}, Opening: usd(0)}),
	call("Fund", "<ok>", "deposit", "ada", usd(900)),
	call("Fund", "<ok>", "deposit", "ada", usd(900)),
	call("Fund", "REFERENCE_CONFLICT", "deposit", "bob", usd(900)),
	call("SetAttributes", "<ok>", "ada", map[string]string{"tier": "1", "branch": "north"}),
	call("SetAttributes", "<ok>", "ada", map[string]string{"tier": "2"}),
	call("SetAttributes", "ACCOUNT_NOT_FOUND", "eve", map[string]string{}),
	call("AccountAttributes", "<done map[tier:2]>", "ada"),
	call("AccountAttributes", "<done map[]>", "bob"),
	call("SetStanding", "empty it before", "ada", ams.StandingClosed),
	call("SetStanding", "<ok>", "bob", ams.StandingFrozen),
	call("Customers", "<[{{ada 10.00 USD…Ada OPEN [{MSISDN…map[tier:2] []}], ok>", "", 1),
	call("Customers", "<[{{bob 0.00 USD…FROZEN [] map[] []}], ok>", "ada", 10),
	call("SetStanding", "<ok>", "bob", ams.StandingOpen),
}

func postingSteps(now time.Time) []*step {
	later := now.Add(time.Hour)
	debit, credit := []ams.TransferEntry{{Account: "ada", Amount: usd(300)}}, []ams.TransferEntry{{Account: "bob", Amount: usd(300)}}
	newest := ledger.HistoryRequest{StatementRequest: ams.StatementRequest{Account: "ada", Limit: 1}, NewestFirst: true, From: now, To: later}
	return []*step{
		call("Hold", "<done", ams.HoldRequest{Reference: "h", Account: "ada", Amount: usd(200)}),
		call("Transfer", "<done", ams.TransferRequest{Reference: "t", Debits: debit, Credits: credit}),
		call("Holds", "<[{h ada 2.00 USD…false}], ok>"),
		call("HeldBefore", "<done [{h ada 2.00 USD", later, 10),
		call("HeldBefore", "<done []>", now, 10),
		call("Accounts", "<[{{ada 7.00 USD 2.00 USD 5.00 USD}…[{h ada…{{bob 3.00 USD…{{opening:USD -10.00 USD…ok>"),
		call("History", "<done {ada [{…t transfer -3.00 USD 7.00 USD}] true}>", newest),
		call("Postings", "t ada -3.00 USD…t bob 3.00 USD, ok>", now, later, (func(ams.Posting) error)(nil)),
		call("Journal", "<[{4 …h hold…{5 …t/1 debit  ada 3.00 USD t}], ok>", 3, 2),
		call("TrialBalance", "<[0.00 USD], ok>"),
	}
}

func repairSteps(now time.Time) []*step {
	lost := ledger.Record{Operation: ams.OperationHold, Reference: "lost", Account: "bob", Amount: usd(500), At: now}
	lost.Debits = []ams.TransferEntry{{Account: "bob", Amount: usd(500)}}
	attributes := ledger.Record{Account: "bob", Attributes: map[string]string{"tier": "3"}}
	return []*step{
		call("IntactUntil", "<2026-01-02 03:04:05 +0000 UTC, ok>", ledger.Mark{Seq: 99, At: now.UnixMilli()}),
		call("Lacks", "<true, ok>", lost),
		call("Repost", "<ok>", lost),
		call("Lacks", "<false, ok>", lost),
		call("Repost", "<ok>", attributes),
		call("Lacks", "<false, ok>", attributes),
		call("Overdrafts", "<[{bob 2.00 USD}], ok>"),
		call("Fund", "<ok>", "repayment", "bob", usd(150)),
		call("CollectOverdrafts", "<[{bob 0.50 USD}], ok>"),
		call("Check", "<ok>"),
		call("Identity", ", ok>"),
		call("SetWitness", "<>", witnessOfALoss{}),
		call("Fund", "not as their witness expects", "unseen", "bob", usd(1)),
		call("Close", "<ok>"),
	}
}

// witnessOfALoss expects an operation that the books lack.
type witnessOfALoss struct{}

func (witnessOfALoss) Admit(context.Context) error { return nil }

func (witnessOfALoss) Observe(ledger.Observation) {}

func (witnessOfALoss) Expect(books string) ledger.Expectation {
	return ledger.Expectation{Marks: []ledger.Mark{{Books: books, Seq: 1, Reference: "another"}}}
}
