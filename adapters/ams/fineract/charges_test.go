package fineract_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

var twoCharges = fineractdouble.Product{FlatFee: 100, FeeBasisPoints: 150}

func TestTheReversalOfACreditIsNotCharged(t *testing.T) {
	system := withProduct(t, 0, twoCharges).System()
	must(t, system.Credit(t.Context(), ams.CreditRequest{Reference: "in:credit", Account: "alice", Amount: usd(200)}).Err())
	must(t, system.Reverse(t.Context(), ams.ReverseRequest{Reference: "in:reverse", Original: "in:credit"}).Err())
	expectBalance(t, system, 0, 0)
}

func TestASpentCreditIsNotReversedOnAChargedAccount(t *testing.T) {
	system := withProduct(t, 0, twoCharges).System()
	must(t, system.Credit(t.Context(), ams.CreditRequest{Reference: "in:credit", Account: "alice", Amount: usd(1000)}).Err())
	must(t, holdOf(t, system, "t", 200).Err())
	expectRefusal(t, system.Reverse(t.Context(), ams.ReverseRequest{Reference: "in:reverse", Original: "in:credit"}), ams.CodeInsufficientFunds)
	expectBalance(t, system, 1000, 303)
}

func TestReversalsReturnChargesOnceInAStorm(t *testing.T) {
	subject := withProduct(t, 100_000, twoCharges)
	reverseInAStorm(t, subject.System(), subject.Network())
}

// reverseInAStorm keeps one booking in each round, and reverses another and a credit. Only the charges on the first may stay.
func reverseInAStorm(t *testing.T, system ams.System, network *amstest.Network) {
	network.Storm(1, 0.4)
	type outcome = ams.Outcome[ams.Receipt]
	const rounds = 8
	for round := range rounds {
		name := func(id string) ams.Reference { return ams.Reference(fmt.Sprint(round, id)) }
		for _, id := range []string{"undone", "kept"} {
			insist(t, func(ctx context.Context) outcome {
				return system.Hold(ctx, ams.HoldRequest{Reference: name(id + ":hold"), Account: "alice", Amount: usd(1000)})
			})
			insist(t, func(ctx context.Context) outcome {
				return system.Book(ctx, ams.BookRequest{Reference: name(id + ":book"), Hold: name(id + ":hold"), Amount: usd(1000)})
			})
		}
		insist(t, func(ctx context.Context) outcome {
			return system.Credit(ctx, ams.CreditRequest{Reference: name("in:credit"), Account: "alice", Amount: usd(500)})
		})
		for _, original := range []ams.Reference{name("undone:book"), name("in:credit")} {
			insist(t, func(ctx context.Context) outcome {
				if status, _ := system.Status(ctx, original+"-reverse").Value(); round%2 == 0 && status.State == ams.StateReversed {
					return ams.Done(status.Receipt) // found in the books, and not sent again
				}
				return system.Reverse(ctx, ams.ReverseRequest{Reference: original + "-reverse", Original: original})
			})
		}
		network.Arrive()
		if status, _ := system.Status(t.Context(), name("kept:book")).Value(); status.Receipt.Charge != usd(115) {
			t.Fatalf("the booking is %+v", status)
		}
	}
	expectBalance(t, system, 100_000-rounds*1115, 0)
}
