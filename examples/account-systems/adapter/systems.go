package adapter

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
)

const (
	notFound  Rejection = "ACCOUNT_NOT_FOUND"
	overLimit Rejection = "LIMIT_EXCEEDED"
)

// All serves the three adapters below /loans, /solar and /shop. base is the address of the systems.
func All(base string) http.Handler {
	mux := http.NewServeMux()
	for name, system := range map[string]System{"loans": loans(base), "solar": solar(base), "shop": shop(base)} {
		mux.Handle("/"+name+"/", http.StripPrefix("/"+name, Handler(system, "KES")))
	}
	return mux
}

// checkHealth calls a system. The rejection of an account proves that it works too.
func checkHealth(ctx context.Context, system System) error {
	if checker, checks := system.(HealthChecker); checks {
		return checker.Health(ctx)
	}
	_, err := system.Validate(ctx, Payment{Account: "health"})
	if _, rejected := errors.AsType[Rejection](err); rejected {
		return nil
	}
	return err
}

// loans is a lender's system. It validates the amount against what is due, and matches a confirmation to its verification by their id.
type loans string

// request returns what a verification and a confirmation share. The caller may name one of the account's loans.
func (loans) request(p Payment) object {
	request := object{"id": p.TransactionID, "account": p.Account, "amount": p.Amount}
	if p.CustomData == nil {
		return request
	}
	for _, datum := range *p.CustomData {
		if datum.Key == "loanId" {
			request["loanId"] = datum.Value
		}
	}
	return request
}

// Validate implements System.
func (base loans) Validate(ctx context.Context, p Payment) (Holder, error) {
	var found struct{ Name, AmountDue, Officer string }
	request := base.request(p)
	request["phone"] = p.Instruction.Payer.PartyIdentifier
	err := post(ctx, string(base)+"/loans/verification", request, &found)
	return Holder{Name: found.Name, Attributes: map[string]string{"amountDue": found.AmountDue, "officer": found.Officer}}, err
}

// Confirm implements System.
func (base loans) Confirm(ctx context.Context, p Payment) error {
	request := base.request(p)
	request["receiptId"] = p.Receipt
	return post(ctx, string(base)+"/loans/confirmation", request, nil)
}

// solar is a pay-as-you-go platform. It validates only the account.
type solar string

// Validate implements System.
func (base solar) Validate(ctx context.Context, p Payment) (Holder, error) {
	var found struct{ Name string }
	err := post(ctx, string(base)+"/solar/validate", object{"account": p.Account}, &found)
	return Holder{Name: found.Name}, err
}

// Confirm implements System.
func (base solar) Confirm(ctx context.Context, p Payment) error {
	return post(ctx, string(base)+"/solar/payments", object{"account": p.Account, "amount": p.Amount, "transactionId": p.Receipt}, nil)
}

// shop is an order system that has no validation.
type shop string

// Health implements HealthChecker.
func (base shop) Health(ctx context.Context) error {
	return post(ctx, string(base)+"/shop/ping", object{}, nil)
}

// Validate implements System.
func (shop) Validate(context.Context, Payment) (Holder, error) { return Holder{}, nil }

// Confirm implements System.
func (base shop) Confirm(ctx context.Context, p Payment) error {
	return post(ctx, string(base)+"/shop/payments", object{"account": p.Account, "amount": p.Amount, "mpesaCode": p.Receipt}, nil)
}

// post sends one request. Only a code in the system's own error body is a rejection, because a bare status may come from a proxy.
func post(ctx context.Context, address string, body object, into any) error {
	text, _ := json.Marshal(body) // its values were read from JSON
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(text))
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	if response.StatusCode == http.StatusOK && into == nil {
		return nil
	}
	if response.StatusCode == http.StatusOK {
		return json.NewDecoder(response.Body).Decode(into)
	}
	var problem struct{ Error string }
	_ = json.NewDecoder(response.Body).Decode(&problem) // any other body has no code
	switch problem.Error {
	case "unknown account":
		return notFound
	case "more than is due":
		return overLimit
	}
	return fmt.Errorf("HTTP %d with the error %q", response.StatusCode, problem.Error)
}
