package amskit

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/ams"
	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/admitted"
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
			if err := runOnAccount(t, account, validates, steps); err != nil {
				return Result{name, Failed, err.Error(), hint}
			}
			return Result{Check: name, State: Passed}
		}}
	}
	return []Check{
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
				if err := system.Validate(ctx, r).Err(); err != nil { // A system may take only a credit that it has validated.
					return err
				}
				name := "KIT" + rand.Text()[:7]
				ctx = ams.WithProviderReceipt(ctx, contract.ProviderReceipt{Rail: "kit", Number: name})
				return system.Credit(ctx, ams.CreditRequest{Reference: ams.Reference(name + ":credit"), Account: r.Account, Amount: r.Amount}).Err()
			}),
	}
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
