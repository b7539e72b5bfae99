package fineract_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

const feeIncome ams.Account = "gl:7"

func (f *fixture) expectLedger(id, cents int64) {
	f.Helper()
	if got := f.LedgerBalance("green", id); got != cents {
		f.Errorf("ledger account %d has %d, expected %d", id, got, cents)
	}
}

func TestPostingsReachTheClearingAccountOfTheirRail(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	f.OpenLoan("green", "7", "Bob", usd(500))
	out := f.payment("out", "switch")
	held := out.do(out.leg("alice", -300))
	f.expect("alice", 1000, 300)
	booked := out.do(out.next(ams.OperationBook, held))
	f.expect("alice", 700, 0)
	f.expectLedger(interbank, 300)

	in, repaid, other := f.payment("in", "switch"), f.payment("repaid", "switch"), f.payment("other", "unlisted")
	credited := in.do(in.leg("bob", 50))
	repaid.do(repaid.leg(ams.LoanAccount("7"), 20))
	other.do(other.leg("bob", 5))
	f.expectLedger(interbank, 230)
	f.expectLedger(1, -5)

	in.do(in.next(ams.OperationReverse, credited))
	out.do(out.next(ams.OperationReverse, booked))
	f.expect("alice", 1000, 0)
	f.expect("bob", 5, 0)
	f.expectLedger(interbank, -20)
}

func TestATransferIsAllOrNothing(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	f.OpenLoan("green", "7", "Bob", usd(500))
	p := f.payment("blocked", fineract.Internal)
	transfer := p.transfer(p.leg("alice", -300), p.leg(ams.LoanAccount("7"), 100), p.leg("bob", 200))
	must(t, f.SetStanding("green", "bob", ams.StandingFrozen))
	expectRefusal(t, p.send(transfer), ams.CodeAccountFrozen)
	must(t, f.SetStanding("green", "bob", ams.StandingOpen))
	expectRefusal(t, p.send(transfer), ams.CodeAccountFrozen)
	f.expect("alice", 1000, 0)

	p = f.payment("open", fineract.Internal)
	transfer = p.do(p.transfer(p.leg("alice", -300), p.leg(ams.LoanAccount("7"), 100), p.leg("bob", 200)))
	p.do(transfer)
	f.expect("alice", 700, 0)
	f.expect("bob", 200, 0)
	f.expectLedger(internal, 0)
	if owed, state := f.Outstanding("green", "7"), p.query(transfer).State; owed != usd(400) || state != ams.StateBooked {
		t.Errorf("the transfer is %s, and Bob owes %s", state, owed)
	}
}

func TestATransferWithoutAPaymentKeepsTheContract(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	transfer := func(reference ams.Reference, debit, credit int64) ams.Outcome[ams.Receipt] {
		return f.system.(ams.Transferer).Transfer(t.Context(), ams.TransferRequest{
			Reference: reference, Debits: []ams.TransferEntry{{Account: "alice", Amount: usd(debit)}},
			Credits: []ams.TransferEntry{{Account: "bob", Amount: usd(credit)}},
		})
	}
	must(t, transfer("t", 300, 300).Err())
	must(t, transfer("t", 300, 300).Err())
	expectRefusal(t, transfer("t", 200, 200), ams.CodeReferenceConflict)
	expectRefusal(t, transfer("u", 200, 100), ams.CodeInvalidRequest)
	expectRefusal(t, transfer("v", 800, 800), ams.CodeInsufficientFunds)
	f.expect("bob", 300, 0)
	if status, _ := f.system.Status(t.Context(), "t").Value(); status.State != ams.StateBooked {
		t.Errorf("the status is %+v", status)
	}
}

func TestAChargeIsReportedWithoutAnotherRequest(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	f.open(fineractdouble.Account{ExternalID: "carol", Opening: usd(5000), Product: twoCharges})
	for _, id := range []string{"first", "second"} {
		p := f.payment(id, fineract.Internal)
		transfer := p.transfer(p.leg("carol", -1000), p.leg("bob", 1000))
		var receipt ams.Receipt
		requests := f.during(func() { receipt, _ = p.send(transfer).Value() })
		if queried := p.query(transfer).Receipt; len(requests) != 1 || receipt.Charge != usd(115) || queried.Charge != usd(115) {
			t.Errorf("the receipt is %+v after %v, and a query finds %+v", receipt, requests, queried)
		}
	}
}

// delayed keeps back the first batch, and responds as a proxy that has timed out. arrive delivers it.
func delayed(next http.RoundTripper) (transport http.RoundTripper, arrive func() error) {
	var kept *http.Request
	transport = roundTripper(func(r *http.Request) (*http.Response, error) {
		if kept != nil || !strings.HasSuffix(r.URL.Path, "/batches") {
			return next.RoundTrip(r)
		}
		body, _ := io.ReadAll(r.Body)
		kept, _ = http.NewRequest(r.Method, r.URL.String(), bytes.NewReader(body))
		kept.Header = r.Header
		return &http.Response{StatusCode: http.StatusGatewayTimeout, Body: http.NoBody}, nil
	})
	return transport, func() error {
		response, err := next.RoundTrip(kept)
		if err != nil {
			return err
		}
		return response.Body.Close()
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestALateCopyOfARejectedBatchHasNoEffect(t *testing.T) {
	rejectThenDeliver(t, newFixture(t, withPaymentTypes).options, "")
}

// rejectThenDeliver needs alice with 10.00 USD and bob with nothing. Her money arrives between the rejection and the late copy.
func rejectThenDeliver(t *testing.T, options fineract.Options, prefix string) {
	transport, arrive := delayed(options.HTTP.Transport)
	options.HTTP = &http.Client{Transport: transport}
	system, err := fineract.New(options)
	must(t, err)
	alice, bob := ams.Account(prefix+"alice"), ams.Account(prefix+"bob")
	p := &payment{T: t, system: system, id: prefix + "t", counterparty: fineract.Internal}
	transfer := p.transfer(p.leg(alice, -1500), p.leg(bob, 1500))
	if outcome := p.send(transfer); outcome.Kind() != ams.KindUnknown {
		t.Fatalf("the first attempt: %s", outcome)
	}
	expectRefusal(t, p.send(transfer), ams.CodeInsufficientFunds)
	p.do(p.leg(alice, 1000))
	must(t, arrive())
	expectRefusal(t, p.send(transfer), ams.CodeInsufficientFunds)
	expectBalanceOf(t, system, alice, 2000, 0)
	expectBalanceOf(t, system, bob, 0, 0)
}

func TestEachOperationHappensOnceInAStorm(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	payInAStorm(t, f.options, "", feeIncome, 20)
	f.expectLedger(7, 40)
	f.expectLedger(internal, 0)
}

// payInAStorm needs alice with 10.00 USD and bob with nothing. Each round takes 0.12 from her, and gives him 0.10.
func payInAStorm(t *testing.T, options fineract.Options, prefix string, fees ams.Account, rounds int64) {
	var network amstest.Network
	options.HTTP = &http.Client{Transport: network.Around(options.HTTP.Transport, func(*http.Request) bool { return true })}
	system, err := fineract.New(options)
	must(t, err)
	alice, bob := ams.Account(prefix+"alice"), ams.Account(prefix+"bob")
	network.Storm(1, 0.4)
	for round := range rounds {
		start := func(name, counterparty string) *payment {
			return &payment{T: t, system: system, id: fmt.Sprint(prefix, name, round), counterparty: counterparty, since: time.Now()}
		}
		querying := round%2 == 0
		p := start("inside", fineract.Internal)
		p.insist(p.transfer(p.leg(alice, -7), p.leg(bob, 5), p.leg(fees, 2)), querying)
		p = start("paid", "switch")
		p.insist(p.next(ams.OperationBook, p.insist(p.leg(alice, -5), querying)), querying)
		p.insist(p.leg(bob, 5), querying)
		p = start("failed", "switch")
		p.insist(p.next(ams.OperationRelease, p.insist(p.leg(alice, -5), querying)), querying)
		p.insist(p.next(ams.OperationReverse, p.insist(p.leg(bob, 5), querying)), querying)
		network.Arrive()
	}
	expectBalanceOf(t, system, alice, 1000-12*rounds, 0)
	expectBalanceOf(t, system, bob, 10*rounds, 0)
}

func TestALegKeepsItsRouteWhenTheSettingsChange(t *testing.T) {
	for name, configure := range routes {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, configure)
			p := f.payment("t", "switch")
			held, credited := p.do(p.leg("alice", -300)), p.do(p.leg("bob", 300))
			changed := f.options
			changed.PaymentTypes, changed.ClearingAccounts = nil, nil
			if f.options.PaymentTypes == nil {
				withPaymentTypes(&changed)
			}
			var err error
			p.system, err = fineract.New(changed)
			must(t, err)
			p.do(held)
			p.do(credited)
			p.do(p.next(ams.OperationBook, held))
			f.expect("alice", 700, 0)
			f.expect("bob", 300, 0)
		})
	}
}

// After a restore the executor queries a hold first, and only then what may have followed it.
func TestAnEndedHoldIsTracedAndNeverTakenForAnOpenOne(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	p := f.payment("booked", "switch")
	held := p.do(p.leg("alice", -300))
	p.do(p.next(ams.OperationBook, held))
	hold, release := p.query(held).State, p.query(p.next(ams.OperationRelease, held)).State
	if hold != ams.StateHeld || release != ams.StateNone {
		t.Errorf("a booked hold is %s, and its release %s", hold, release)
	}
	p = f.payment("released", "switch")
	held = p.do(p.leg("alice", -300))
	p.do(p.next(ams.OperationRelease, held))
	expectRefusal(t, p.send(held), ams.CodeHoldReleased)
	f.expect("alice", 700, 0)
}

func TestAHoldBeyondTheOverdraftIsNotKept(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	f.open(fineractdouble.Account{ExternalID: "carol", Product: fineractdouble.Product{Overdraft: 1000}})
	p := f.payment("first", "switch")
	p.do(p.next(ams.OperationBook, p.do(p.leg("carol", -800))))
	p = f.payment("second", "switch")
	expectRefusal(t, p.send(p.leg("carol", -800)), ams.CodeInsufficientFunds)
	f.expect("carol", -800, -1000)
}

func TestAFeeReachesTheLedgerOnceAfterACrash(t *testing.T) {
	for _, posted := range []bool{false, true} {
		f := newFixture(t, withPaymentTypes)
		var dead string
		f.intercept(func(w http.ResponseWriter, r *http.Request) bool {
			key := r.Header.Get("Idempotency-Key")
			if dead == "" && key != "" {
				dead = key
				if posted {
					f.ServeHTTP(httptest.NewRecorder(), r)
				}
			}
			if key == "" || key != dead {
				return false
			}
			w.WriteHeader(http.StatusTooEarly)
			return true
		})
		p := f.payment("t", "switch")
		fee := p.leg(feeIncome, 25)
		for range 2 {
			if outcome := p.send(fee); outcome.Kind() != ams.KindUnknown {
				t.Fatalf("while the key is in process: %s", outcome)
			}
			f.advance(2 * time.Minute)
		}
		p.do(fee)
		f.expectLedger(7, 25)
		f.expectLedger(interbank, -25)

		refund := f.payment("refund", "switch")
		refund.do(refund.next(ams.OperationBook, refund.do(refund.leg(feeIncome, -25))))
		f.expectLedger(7, 0)
	}
}

func TestAFlowWithoutLegsCreditsAFeeAgainstTheDefaultClearingAccount(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	quote := ams.QuoteRequest{Reference: "t:fee:quote", Account: feeIncome, Direction: ams.DirectionCredit, Amount: usd(25)}
	must(t, f.system.Quote(t.Context(), quote).Err())
	must(t, f.system.Credit(t.Context(), ams.CreditRequest{Reference: "t:fee:credit", Account: feeIncome, Amount: usd(25)}).Err())
	f.expectLedger(7, 25)
	f.expectLedger(1, -25)
}

func TestAnAccountIsPaidByItsNumber(t *testing.T) {
	for name, configure := range routes {
		f := newFixture(t, configure)
		f.open(fineractdouble.Account{Holder: "Carol"})
		p := f.payment("t", "switch")
		found := f.system.LookupParty(p.call(), ams.PartyID{Type: "ACCOUNT_ID", Identifier: "000000003"})
		if f.options.PaymentTypes == nil {
			if codeOf(found) != ams.CodePartyNotFound {
				t.Errorf("%s: %s", name, found)
			}
			continue
		}
		carol, _ := found.Value()
		if carol.Name != "Carol" {
			t.Fatalf("%s: %s", name, found)
		}
		p.do(p.leg(carol.Account, 300))
		p.do(p.next(ams.OperationBook, p.do(p.leg(carol.Account, -100))))
		f.expect(carol.Account, 200, 0)
		for _, other := range []string{"bob", "00000000%", "4"} {
			if found := f.system.LookupParty(p.call(), ams.PartyID{Type: "ACCOUNT_ID", Identifier: other}); codeOf(found) != ams.CodePartyNotFound {
				t.Errorf("%s: %s", other, found)
			}
		}
	}
}

// A merchant has many equal transactions from earlier days.
func TestNoReadGrowsWithTheHistory(t *testing.T) {
	for name, configure := range routes {
		count := func(history int) []string {
			f := newFixture(t, configure)
			for range history {
				post(t, f, "/savingsaccounts/2/transactions?command=deposit", `{"transactionAmount":1}`)
			}
			f.advance(48 * time.Hour)
			p := f.payment("t", "switch")
			return f.during(func() {
				f.system.LookupParty(p.call(), ams.PartyID{Type: "MSISDN", Identifier: "27"})
				for _, op := range []admitted.Operation{p.leg("alice", -100), p.leg("bob", 100)} {
					p.query(op)
					p.do(op)
				}
			})
		}
		few, many := count(2), count(1100)
		loadsAll := func(request string) bool {
			return strings.Contains(request, "/interoperation/accounts") || strings.Contains(request, "associations=transactions")
		}
		if !slices.Equal(few, many) || slices.ContainsFunc(many, loadsAll) {
			t.Errorf("%s: with a short history\n%s\nand with a long one\n%s", name, strings.Join(few, "\n"), strings.Join(many, "\n"))
		}
	}
}

// receipted gives each credit a provider's receipt.
type receipted struct{ ams.System }

func (s receipted) Credit(ctx context.Context, r ams.CreditRequest) ams.Outcome[ams.Receipt] {
	return s.System.Credit(ams.WithProviderReceipt(ctx, contract.ProviderReceipt{Rail: "mpesa", Number: "SGR7RT61SV"}), r)
}

func TestADepositAndARepaymentHaveTheProvidersReceipt(t *testing.T) {
	for name, route := range routes {
		for _, account := range []ams.Account{"bob", ams.LoanAccount("7")} {
			f := newFixture(t, route)
			f.OpenLoan("green", "7", "Bob", usd(500))
			var sent bytes.Buffer
			f.intercept(func(_ http.ResponseWriter, r *http.Request) bool {
				r.Body = io.NopCloser(io.TeeReader(r.Body, &sent))
				return false
			})
			p := f.payment("in", "switch")
			p.system = receipted{p.system}
			credit := p.do(p.leg(account, 50))
			hasCheque := strings.Contains(sent.String(), "checkNumber")
			if !strings.Contains(sent.String(), "in:credit / SGR7RT61SV") || name == "savings API" && !hasCheque {
				t.Errorf("%s, %s: Fineract got %s", name, account, &sent)
			}
			if state := p.query(credit).State; state != ams.StateBooked {
				t.Errorf("%s, %s: the credit is %s", name, account, state)
			}
		}
	}
}
