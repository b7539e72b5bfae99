package payment

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

func TestAFailedStartIsMetOnlyByLaterOnesOfItsAmount(t *testing.T) {
	usd := func(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "USD"} }
	paid := func(minor int64) StartAttempt {
		return StartAttempt{Leg: PayeeLeg, Amount: usd(minor), MaxDebit: usd(minor)}
	}
	failed := func(minor int64) StartAttempt {
		return StartAttempt{Leg: PayeeLeg, Amount: usd(minor), Failure: contract.PaymentFailure{Code: contract.CodeOther}}
	}
	for name, c := range map[string]struct {
		attempts []StartAttempt
		isUnmet  bool
	}{
		"no failure":                  {[]StartAttempt{paid(40)}, false},
		"a second way":                {[]StartAttempt{failed(100), paid(100)}, false},
		"a second way in parts":       {[]StartAttempt{failed(100), paid(60), paid(40)}, false},
		"only a commission":           {[]StartAttempt{failed(99), paid(1)}, true},
		"a success before":            {[]StartAttempt{paid(50), failed(50)}, true},
		"more than the leg, then all": {[]StartAttempt{failed(101), paid(100)}, false},
		"no valid amount":             {[]StartAttempt{failed(0), paid(99)}, true},
	} {
		if got := UnmetStart(c.attempts, &Leg{ID: PayeeLeg, Amount: usd(100)}); (got != nil) != c.isUnmet {
			t.Errorf("%s: the unmet start is %+v", name, got)
		}
	}
}

func TestARecoveryBringsBackTheStartsThatAPaymentLacks(t *testing.T) {
	rejected := func(name string) StartAttempt {
		return StartAttempt{Name: name, Failure: contract.PaymentFailure{Code: contract.CodeLimitExceeded}}
	}
	paidSince := StartAttempt{Name: "cashback", TransactionID: "1"}
	recorded := &Payment{Flow: Flow{Starts: Starts{Attempts: []StartAttempt{rejected("cashback"), rejected("bonus")}}}}
	for rules, want := range map[RulesVersion][]StartAttempt{FourthRules: {paidSince}, CurrentRules: {paidSince, rejected("bonus")}} {
		p := &Payment{Terms: Terms{Rules: rules}, Flow: Flow{Starts: Starts{Attempts: []StartAttempt{paidSince}}}}
		if p.recoverStarts(recorded); !slices.Equal(p.Flow.Starts.Attempts, want) {
			t.Errorf("under the rules %d the starts are %+v", rules, p.Flow.Starts.Attempts)
		}
	}
}
