package amskit

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/ams"
	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

var sampleInstruction = contract.Instruction{
	Kind: "collection", Description: "payhub ams test",
	Payer: contract.PartyDetails{Party: contract.Party{Type: "MSISDN", ID: "254700000000"}, Name: "Test Payer"},
}

// CreditChecks returns the checks of a credit-only adapter. They need no sandbox, and credit an existing account with one unit of its
// currency. validates is the setting validate.
func CreditChecks(account string, validates bool) []Check {
	check := func(name, hint string, steps func(context.Context, ams.System, ams.ValidateRequest) error) Check {
		return Check{name, func(t Target) Result {
			return resultOf(name, hint, runOnAccount(t, account, validates, steps))
		}}
	}
	proxied := func(name, hint string, steps func(Target, func() ams.Outcome[ams.Receipt], money.Amount) error) Check {
		return Check{name, func(t Target) Result {
			return check(name, hint, func(ctx context.Context, system ams.System, r ams.ValidateRequest) error {
				r.Amount.Minor *= 37 // It stands out in a request.
				return steps(t, func() ams.Outcome[ams.Receipt] { return creditWithReceipt(ctx, system, r) }, r.Amount)
			}).Run(t)
		}}
	}
	return []Check{
		proxied("a failure after the core has posted is not a rejection", providerChecks[0].hint, failedCredit),
		proxied(stallName, stallHint, func(t Target, credit func() ams.Outcome[ams.Receipt], amount money.Amount) error {
			return t.stalled(soughtAmount(amount), func() bool { return isDenied(credit()) })
		}),
		proxied("the core gets the amount in its unit", unitHint,
			func(t Target, credit func() ams.Outcome[ams.Receipt], amount money.Amount) error {
				return t.checkUnit(soughtAmount(amount), string(amount.Currency), func() error { return credit().Err() })
			}),
		check("a credit is validated", "return the account from GET /accounts/{account}, and with validate from POST /validations",
			func(ctx context.Context, system ams.System, r ams.ValidateRequest) error {
				return system.Validate(ctx, r).Err()
			}),
		check("an unknown account is found or rejected", "return 404 or, from POST /validations, 422 with the code ACCOUNT_NOT_FOUND",
			func(ctx context.Context, system ams.System, r ams.ValidateRequest) error {
				r.Account = ams.Account("kit" + rand.Text()[:8])
				if outcome := system.Validate(ctx, r); outcome.Kind() == ams.KindNotSent {
					return outcome.Err()
				}
				return nil // A system without validation accepts any account.
			}),
		check("a credit with a receipt is confirmed", "repeat the reference, account, amount and currency in the response of POST /postings",
			func(ctx context.Context, system ams.System, r ams.ValidateRequest) error {
				return creditWithReceipt(ctx, system, r).Err()
			}),
	}
}

func creditWithReceipt(ctx context.Context, system ams.System, r ams.ValidateRequest) ams.Outcome[ams.Receipt] {
	if err := system.Validate(ctx, r).Err(); err != nil { // A system may take only a credit that it has validated.
		return ams.Unknown[ams.Receipt](err)
	}
	name := "KIT" + rand.Text()[:7]
	ctx = ams.WithProviderReceipt(ctx, contract.ProviderReceipt{Rail: "kit", Number: name})
	return system.Credit(ctx, ams.CreditRequest{Reference: ams.Reference(name + ":credit"), Account: r.Account, Amount: r.Amount})
}

func soughtAmount(amount money.Amount) faultproxy.Amount {
	places, _ := amount.Currency.Scale()
	return faultproxy.Amount{Minor: amount.Minor, Places: places}
}

// failedCredit has no balance to judge by. Only what the core has received counts.
func failedCredit(t Target, credit func() ams.Outcome[ams.Receipt], amount money.Amount) error {
	sought := soughtAmount(amount)
	pattern, err := t.learn(sought, func() { credit() })
	if err != nil {
		return err
	}
	var outcome ams.Outcome[ams.Receipt]
	call := func() { outcome = credit() }
	judge := func(exchanges []faultproxy.Exchange) error {
		if isDenied(outcome) && pattern.Accepted(exchanges, sought) {
			return fmt.Errorf("the core has accepted the credit, and the adapter denies that: %w", outcome.Err())
		}
		if orders := slices.DeleteFunc(pattern.Orders(exchanges, sought), faultproxy.Exchange.Refused); len(orders) > 1 {
			return fmt.Errorf("the core has got %s %d times for one credit", orders[0].Route(), len(orders))
		}
		return nil
	}
	return cmp.Or(t.sweep(faultproxy.WriteFaults, false, call, judge), t.sweep(faultproxy.WriteFaults, true, call, judge))
}

func isDenied(outcome ams.Outcome[ams.Receipt]) bool {
	return outcome.Kind() == ams.KindRejected || outcome.Kind() == ams.KindNotSent
}

// runOnAccount looks an account up, and runs the steps of a check with a credit of one unit.
func runOnAccount(t Target, account string, validates bool, steps func(context.Context, ams.System, ams.ValidateRequest) error) error {
	s, err := t.subject()
	if err != nil {
		return err
	}
	system, err := amshttp.NewCreditOnly(amshttp.Options{
		URL: t.URL, HTTP: &http.Client{Transport: s.Transport}, Timeout: t.Timeout, Validate: validates, SendInstruction: t.SendInstruction,
	})
	if err != nil {
		return err
	}
	ctx := ams.WithInstruction(context.Background(), sampleInstruction)
	ctx = admitted.WithPayment(ctx, admitted.Payment{TransactionID: uuid.NewString()})
	found := system.LookupParty(ctx, ams.PartyID{Type: "ACCOUNT_ID", Identifier: account})
	party, ok := found.Value()
	if !ok {
		return fmt.Errorf("GET /parties must find the account by the type ACCOUNT_ID: %w", found.Err())
	}
	amount, err := money.Parse("1", string(party.Currency))
	if err != nil {
		return err
	}
	return steps(ctx, system, ams.ValidateRequest{Account: party.Account, Direction: ams.DirectionCredit, Amount: amount})
}

// repeatWithInstruction sends a credit, and repeats it with an instruction and a provider's receipt. An adapter whose tenant does not
// set sendInstruction never sees an instruction, so it may fail.
func repeatWithInstruction(s *subject) error {
	if err := s.credit("c", "1.00").succeeded(); err != nil {
		return err
	}
	s.header = http.Header{"Payhub-Rail": {"kit"}, "Payhub-Receipt": {"R-1"}}
	if err := s.credit("c", "1.00").succeeded(); err != nil {
		return err
	}
	err := s.write("/postings", "credit", "c", "1.00", object{"direction": "CREDIT", "instruction": sampleInstruction}).succeeded()
	if err != nil && !s.SendInstruction {
		return fmt.Errorf("do not set sendInstruction: %w: %w", err, errors.ErrUnsupported)
	}
	return errors.Join(err, s.available(600))
}

// validateCredit checks POST /validations.
func validateCredit(s *subject) error {
	validate := func(account ams.Account) exchange {
		body := object{"account": s.Account(account), "amount": "1.00", "currency": "USD", "instruction": sampleInstruction}
		return s.call(http.MethodPost, "/validations", body)
	}
	return errors.Join(validate("alice").succeeded(), validate("unknown").rejected(422, "ACCOUNT_NOT_FOUND"), s.available(500))
}

// ValidationCheck is for an adapter with the setting validate.
func ValidationCheck() Check {
	c := wireCheck{"a credit is validated", "return the account from POST /validations, or 422 with a code; post nothing", validateCredit}
	return Check{c.name, c.run}
}
