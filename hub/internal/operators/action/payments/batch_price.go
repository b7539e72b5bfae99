package payments

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// priceBatch adds the fees to the movements of a batch. Both include a duplicate that would be skipped now, because it is paid if its
// twin fails first. The notes say what would be paid now.
func (k *Kinds) priceBatch(ctx context.Context, a contract.OperatorAction, e *action.Effect) error {
	t := a.Targets[0]
	if e.Obstacle != "" || k.Intake == nil || k.Client == nil {
		return nil
	}
	order, _, err := batch.Submitted(ctx, k.Engine, t.Tenant, t.Batch)
	if err != nil {
		return err
	}
	rows, err := batch.Preview(ctx, k.Engine, t.Tenant, t.Batch, k.Intake.Now())
	if err != nil {
		return err
	}
	reviewer := payroll.Reviewer{Tenant: t.Tenant, Engine: k.Engine, Orders: k.Intake}
	if system, known := k.Systems(t.Tenant); known {
		reviewer.System = system
	}
	costs, err := reviewer.Costs(ctx, hooks.EvaluateAt(k.Client), order, rows)
	if err != nil {
		return err
	}
	decision := decisionOf(a).On(order)
	for _, total := range order.Amounts {
		isOther := func(c payroll.Cost) bool { return c.Amount.Currency != string(total.Currency) }
		addCosts(e, t.Tenant, decision, slices.DeleteFunc(slices.Clone(costs), isOther))
	}
	if order.ExecuteAt != 0 {
		e.Note(contract.Fact{Code: "priced-when-due"})
	}
	return nil
}

// rowSum adds up some rows of one currency. fee is what their payers pay on top.
type rowSum struct {
	count       int
	amount, fee money.Amount
}

func (s *rowSum) add(c payroll.Cost) {
	amount := batch.AmountOf(c.BatchRow)
	s.count++
	s.amount = money.Amount{Minor: s.amount.Minor + amount.Minor, Currency: amount.Currency} // The file's totals did not overflow.
	s.fee = money.Amount{Minor: s.fee.Minor + c.OnTop().Minor, Currency: amount.Currency}
}

// addCosts adds the fees and the notes of a batch's rows in one currency.
func addCosts(e *action.Effect, tenant string, decision batch.Decision, costs []payroll.Cost) {
	var most, leftOut, skipped, bound rowSum
	var fromPayees money.Amount
	var paid []payroll.Cost
	for _, c := range costs {
		if decision.LeavesOut(c.Row) {
			leftOut.add(c)
			continue
		}
		if most.add(c); c.IsBound {
			bound.add(c)
		}
		if !decision.Pays(c.HeldRow) {
			skipped.add(c)
			continue
		}
		paid = append(paid, c)
		if fee := c.Deducted(); fee.IsPositive() {
			fromPayees = money.Amount{Minor: fromPayees.Minor + fee.Minor, Currency: fee.Currency}
		}
	}
	notePayers(e, paid)
	if most.fee.IsPositive() {
		payer := contract.EffectParty{Role: string(payment.RolePayer), Tenant: tenant}
		e.Charge(payer, contract.EffectParty{Role: string(payment.RoleFee), Tenant: tenant}, most.fee)
	}
	if bound.fee.IsPositive() {
		e.Note(contract.Fact{Code: "fees-at-most", Count: bound.count, Fee: payment.Wire(bound.fee)})
	}
	if fromPayees.IsPositive() {
		e.Note(contract.Fact{Code: "payees-charged", Fee: payment.Wire(fromPayees)})
	}
	if leftOut.count > 0 {
		e.Note(contract.Fact{Code: "rows-left-out", Count: leftOut.count, Amount: payment.Wire(leftOut.amount)})
	}
	if skipped.count > 0 {
		e.Note(contract.Fact{Code: "duplicates-skipped", Count: skipped.count, Amount: payment.Wire(skipped.amount)})
	}
}

// notePayers says what each account is debited. The payers whose accounts are not known count as one.
func notePayers(e *action.Effect, paid []payroll.Cost) {
	var sources []*payroll.Source
	sums := map[string]*rowSum{}
	for _, c := range paid {
		if sums[c.From.Account] == nil {
			sources, sums[c.From.Account] = append(sources, c.From), &rowSum{}
		}
		sums[c.From.Account].add(c)
	}
	for _, from := range sources {
		sum := sums[from.Account]
		debit := money.Amount{Minor: sum.amount.Minor + sum.fee.Minor, Currency: sum.amount.Currency}
		e.Note(contract.Fact{
			Code: "payer-debited", Account: from.Account, Holder: from.Name, Count: sum.count, Amount: payment.Wire(debit), Fee: unlessZero(sum.fee),
		})
		if from.Available.Currency != "" && from.Available.Minor < debit.Minor {
			balance := contract.FactBalance{Before: payment.Wire(from.Available)}
			e.Note(contract.Fact{Code: "payer-short", Account: from.Account, Holder: from.Name, Balance: balance})
		}
	}
}

func unlessZero(amount money.Amount) contract.Amount {
	if !amount.IsPositive() {
		return contract.Amount{}
	}
	return payment.Wire(amount)
}
