package payment

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
)

// The ids of the legs by which a returned payout undoes an exchange.
const (
	returnBoughtLeg = "returnbought"
	returnSoldLeg   = "returnsold"
)

// BackToPayer returns the credit that gives the payer of a payout money back, without an amount.
func BackToPayer(p *Payment) Leg {
	payer := p.Leg(PayerLeg)
	to := Leg{ID: PayeeLeg, Side: Credit, Role: RolePayee, Place: payer.Place, Party: payer.Party, Account: payer.Account}
	to.Disbursement = payer.Disbursement
	if payer.Debtor != "" { // The receivable stands, and its collection takes the money from there.
		to.Place, to.Account = payer.DebtorLeg().Place, payer.Debtor
	}
	if payer.Role == RoleSuspense {
		to.Role = RoleSuspense
	}
	return to
}

// ReturnedPayoutTerms returns the terms of the payment that credits the payer of a payout with what came back. Fees stay where they are.
func ReturnedPayoutTerms(p *Payment, r Return, id string) Terms {
	at := p.PlaceOf(p.Operation(r.Operation))
	payer, payee := p.Leg(PayerLeg), p.Leg(PayeeLeg)
	from := Leg{ID: PayerLeg, Side: Debit, Role: RolePayer, Amount: r.Amount, Place: at, Party: payee.Party, Name: payee.Name}
	to := BackToPayer(p)
	to.Amount = r.Amount
	legs := []Leg{from, to}
	if exchange := undoExchange(p, r.Amount); exchange != nil {
		legs[1].Amount = exchange[1].Amount
		legs = append(legs, exchange...)
	}
	var mentions []string // A statement may name the return by its payout alone.
	if payout := p.Operation(r.Operation).ProviderReference; payout != "" && payout != r.name() {
		mentions = []string{payout}
	}
	if r.Receipt != "" && !slices.Contains(mentions, r.Receipt) {
		mentions = append(mentions, r.Receipt)
	}
	instruction := returnInstruction(p, r, at)
	instruction.RefundReturned = p.Terms.RefundOf != ""
	return Terms{
		TransactionID: id, PayeeTenant: payer.Tenant, Payer: p.Terms.Payee, Payee: p.Terms.Payer, Amount: Wire(r.Amount),
		PayerRail: at.Rail, Received: r.name(), Legs: legs, Instruction: instruction,
		Controls: Controls{Evidence: Evidence{Mentions: mentions}, Parent: parentOfSequel(p)},
	}
}

// ReversedCollectionTerms returns the terms of the payment that debits those who got a collection. It is a refund whose payout is done.
func ReversedCollectionTerms(p *Payment, r Return, reserved Refund) Terms {
	t := RefundTerms(p, reserved)
	t.CorrelationID, t.PaidOut, t.Instruction = "", r.name(), returnInstruction(p, r, p.Leg(PayerLeg).Place)
	if reserved.Parts[PayeeLeg] <= 0 {
		t.Amount = Wire(r.Amount)
	}
	return t
}

// undoExchange returns the legs that change what came back of a payout into the payer's currency, through the position accounts and at
// the original rate: a credit and a debit. It returns nil if the payout had no exchange, or if the amount is too small to change.
func undoExchange(p *Payment, back money.Amount) []Leg {
	sold, bought, exchanged := exchangeOf(p)
	if !exchanged || bought.Amount.Currency != back.Currency {
		return nil
	}
	// Rounding applies to the sum of all returns, so returns that add up to the payout undo the exchange exactly.
	changed := func(minor int64) int64 { return scale(sold.Amount.Minor, minor, bought.Amount.Minor) }
	earlier := Returned(p).Minor
	parts := Refund{Parts: map[string]int64{bought.ID: back.Minor, sold.ID: changed(earlier+back.Minor) - changed(earlier)}}
	if parts.Parts[sold.ID] <= 0 {
		return nil
	}
	return []Leg{bought.reversed(returnBoughtLeg, parts), sold.reversed(returnSoldLeg, parts)}
}

// exchangeOf returns the credit and the debit of the position accounts through which a payment changes its payer's currency. A refund or
// a return that undoes an exchange makes the opposite one.
func exchangeOf(p *Payment) (sold, bought *Leg, exchanged bool) {
	sold, bought = p.Leg(soldLeg), p.Leg(boughtLeg)
	if sold != nil && bought != nil { // A leg that went to suspense has lost its role.
		return sold, bought, bought.Side == Debit
	}
	withRole := func(side Side) *Leg {
		legs := p.side(side)
		if i := slices.IndexFunc(legs, func(l *Leg) bool { return l.Role == RoleExchange }); i >= 0 {
			return legs[i]
		}
		return nil
	}
	sold, bought = withRole(Credit), withRole(Debit)
	return sold, bought, sold != nil && bought != nil
}

// UndoesExchange reports whether a payment is a returned payout that is changed back into its payer's currency.
func UndoesExchange(t Terms) bool { return t.ReturnOf != "" && findLeg(t.Legs, returnSoldLeg) != nil }

func returnInstruction(p *Payment, r Return, at Place) Instruction {
	description := "Return"
	if p.Terms.Description != "" {
		description += " of " + p.Terms.Description
	}
	return Instruction{
		Kind: KindReturn, ReturnOf: p.Terms.TransactionID, From: p.Terms.To, To: p.Terms.From,
		Description: description, CreatedBy: cmp.Or(r.By, CreatedByRail(at.Rail)),
	}
}
