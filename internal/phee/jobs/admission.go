package jobs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
)

// admitting is an account system for one job whose payment has a journal. It sends only what that journal admits.
type admitting struct {
	ams.System
	observer.Admission
	systems Systems
}

// admit returns the system through which a job sends, and the key that its receipt must have. An engine that gives a job no journal,
// such as Zeebe, leaves both as they are.
func admit(ctx context.Context, systems Systems, system ams.System, carried json.RawMessage, op contract.Operation, key string) (
	context.Context, ams.System, string,
) {
	var journal observer.Carried
	if json.Unmarshal(carried, &journal) != nil {
		return ctx, system, key
	}
	admission, isPayment := observer.Admit(journal, op, key)
	if !isPayment {
		return ctx, system, key
	}
	if admission.Joins != "" {
		key = admission.Joins
	}
	acceptedAt := time.UnixMilli(journal.Entries[0].At)
	ctx = observer.WithJob(ctx, observer.Job{Owner: journal.Owner, AcceptedAt: acceptedAt, Payment: admission.Payment})
	return ctx, admitting{system, admission, systems}, key
}

// withPayment returns a context that has the payment of a job which only queries.
func withPayment(ctx context.Context, carried json.RawMessage) context.Context {
	ctx, _, _ = admit(ctx, nil, nil, carried, "", "")
	return ctx
}

// Credit sends a credit that is covered.
func (a admitting) Credit(ctx context.Context, request ams.CreditRequest) ams.Outcome[ams.Receipt] {
	for _, first := range a.Payment.Intents { // the verdict is about the first request under this key
		if first.Operation == contract.OpCredit && first.Key == string(request.Reference) &&
			!first.Matches(string(request.Account), request.Amount) {
			return ams.Rejected[ams.Receipt](ams.CodeReferenceConflict, "the payment has another credit with this key")
		}
	}
	if a.Refusal != "" {
		return a.refuse(ctx, request.Reference)
	}
	if a.Joins != "" {
		request.Reference = ams.Reference(a.Joins)
	}
	return a.System.Credit(ctx, request)
}

// Book books a hold unless the payee's credit has failed.
func (a admitting) Book(ctx context.Context, request ams.BookRequest) ams.Outcome[ams.Receipt] {
	if a.Refusal != "" {
		return a.refuse(ctx, request.Reference)
	}
	return a.System.Book(ctx, request)
}

// Reverse reverses an operation of a payment that is not final.
func (a admitting) Reverse(ctx context.Context, request ams.ReverseRequest) ams.Outcome[ams.Receipt] {
	if a.Refusal != "" {
		return a.refuse(ctx, request.Reference)
	}
	return a.System.Reverse(ctx, request)
}

// Release is NotSent for as long as a credit under a key of the flow's own stands or may still arrive. The credit under the standard
// key is left to package reaper, which can fence it.
func (a admitting) Release(ctx context.Context, request ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	for _, credit := range a.Standing {
		if credit.Key == contract.Key(a.Payment.Terms.TransactionID, contract.OpCredit) && a.Payment.Reported.PayeeLookup.Account != "" {
			continue
		}
		status, _ := askStatus(ctx, a.systems, contract.StatusRequest{Tenant: credit.Tenant, Operation: contract.OpCredit, Key: credit.Key})
		if status.Outcome != contract.Rejected {
			return ams.NotSent[ams.Receipt](fmt.Errorf("the hold is kept while the credit %s stands or may arrive", credit.Key))
		}
	}
	return a.System.Release(ctx, request)
}

// refuse rejects an operation that is not admitted, unless a worker of an earlier release has already executed it.
func (a admitting) refuse(ctx context.Context, reference ams.Reference) ams.Outcome[ams.Receipt] {
	outcome := a.Status(ctx, reference)
	status, known := outcome.Value()
	rejection, _ := outcome.Rejection()
	if !known && rejection.Code != ams.CodeUnsupported {
		return ams.NotSent[ams.Receipt](errors.Join(errors.New(a.Refusal), outcome.Err()))
	}
	if status.Receipt.Reference == reference {
		return ams.Done(status.Receipt)
	}
	return ams.Rejected[ams.Receipt](ams.Code(contract.CodeNotAdmitted), "%s", a.Refusal)
}
