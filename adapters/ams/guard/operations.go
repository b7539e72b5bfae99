package guard

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
)

// Hold reserves an amount.
func (g *Guard) Hold(ctx context.Context, request ams.HoldRequest) ams.Outcome[ams.Receipt] {
	move := Move{
		Operation: ams.OperationHold, Reference: request.Reference, Account: request.Account, Amount: request.Amount, Expires: request.Expires,
	}
	return g.once(ctx, move, true, func(o *operation) ams.Outcome[ams.Receipt] { return g.carryOut(ctx, o) })
}

// Credit adds an amount.
func (g *Guard) Credit(ctx context.Context, request ams.CreditRequest) ams.Outcome[ams.Receipt] {
	move := Move{Operation: ams.OperationCredit, Reference: request.Reference, Account: request.Account, Amount: request.Amount}
	return g.once(ctx, move, true, func(o *operation) ams.Outcome[ams.Receipt] { return g.carryOut(ctx, o) })
}

// Book debits a hold.
func (g *Guard) Book(ctx context.Context, request ams.BookRequest) ams.Outcome[ams.Receipt] {
	if err := request.Hold.Check(); err != nil {
		return ams.Rejected[ams.Receipt](ams.CodeInvalidRequest, "book: hold: %s", err)
	}
	move := Move{Operation: ams.OperationBook, Reference: request.Reference, Target: request.Hold, TargetOperation: ams.OperationHold, Amount: request.Amount}
	return g.once(ctx, move, true, func(o *operation) ams.Outcome[ams.Receipt] { return g.book(ctx, o) })
}

func (g *Guard) book(ctx context.Context, o *operation) ams.Outcome[ams.Receipt] {
	hold, err := g.intention(ctx, o.Target)
	if err != nil {
		return ams.NotSent[ams.Receipt](err)
	}
	end, err := g.end(ctx, o.Target)
	switch {
	case err != nil:
		return ams.NotSent[ams.Receipt](err)
	case end != nil && end.By != o.Reference:
		return g.afterEnd(ctx, o, end)
	case hold == nil || hold.Operation != ams.OperationHold:
		return g.refuse(ctx, o, no(ams.CodeHoldNotFound, "there is no hold %s", o.Target))
	case hold.Amount.Currency != o.Amount.Currency:
		return g.refuse(ctx, o, no(ams.CodeCurrencyMismatch, "hold %s is in %s, not %s", o.Target, hold.Amount.Currency, o.Amount.Currency))
	case o.Amount.Minor > hold.Amount.Minor:
		return g.refuse(ctx, o, no(ams.CodeAmountOverHold, "hold %s reserves %s, %s cannot be booked", o.Target, hold.Amount, o.Amount))
	case o.Amount != hold.Amount && !g.core.Can().PartialBook:
		return g.refuse(ctx, o, no(ams.CodeUnsupported, "the account system books whole holds only: %s of %s", o.Amount, hold.Amount))
	}
	return then(g.settle(ctx, hold), func(held *effect) ams.Outcome[ams.Receipt] {
		if held.Rejected() {
			return g.refuse(ctx, o, no(ams.CodeHoldNotFound, "there is no hold %s: %s", o.Target, held.Code))
		}
		end, err := g.takeEnd(ctx, o)
		switch {
		case err != nil:
			return ams.NotSent[ams.Receipt](err)
		case end.By != o.Reference:
			return g.afterEnd(ctx, o, end)
		}
		o.Account = hold.Account
		return g.carryOut(ctx, o)
	})
}

// Release ends a hold, or keeps it from ever coming.
func (g *Guard) Release(ctx context.Context, request ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	if err := request.Hold.Check(); err != nil {
		return ams.Rejected[ams.Receipt](ams.CodeInvalidRequest, "release: hold: %s", err)
	}
	move := Move{Operation: ams.OperationRelease, Reference: request.Reference, Target: request.Hold, TargetOperation: ams.OperationHold}
	return g.once(ctx, move, false, func(o *operation) ams.Outcome[ams.Receipt] {
		by, err := g.reversal(ctx, o.Target)
		if err != nil {
			return ams.NotSent[ams.Receipt](err)
		}
		hold, err := g.intention(ctx, o.Target)
		switch {
		case err != nil:
			return ams.NotSent[ams.Receipt](err)
		case by != "" || hold != nil && hold.Operation != ams.OperationHold:
			return g.refuse(ctx, o, no(ams.CodeHoldNotFound, "%s is not a hold", o.Target))
		}
		if idle := g.idle(ctx, o); idle != nil {
			return *idle
		}
		end, err := g.takeEnd(ctx, o)
		switch {
		case err != nil:
			return ams.NotSent[ams.Receipt](err)
		case end.By != o.Reference:
			return g.afterEnd(ctx, o, end)
		}
		hold, err = g.intention(ctx, o.Target)
		switch {
		case err != nil:
			return ams.NotSent[ams.Receipt](err)
		case hold == nil:
			return g.answer(ctx, o, effect{At: g.now()}) // fenced: whoever asks for the hold from now on reads the register
		case hold.Operation != ams.OperationHold:
			return g.refuse(ctx, o, no(ams.CodeHoldNotFound, "%s is not a hold", o.Target))
		}
		return then(g.settle(ctx, hold), func(held *effect) ams.Outcome[ams.Receipt] {
			if held.Rejected() {
				return g.answer(ctx, o, effect{At: g.now()}) // it was refused: there is nothing to give back
			}
			o.Account, o.Amount = hold.Account, hold.Amount
			return g.carryOut(ctx, o)
		})
	})
}

// afterEnd answers a booking or release of a hold that another operation ends. That the hold has been released is said only when it is
// so: the first release may have been refused or lost, and is carried out first.
func (g *Guard) afterEnd(ctx context.Context, o *operation, end *ending) ams.Outcome[ams.Receipt] {
	if end.Operation == ams.OperationRelease {
		if first := g.Release(ctx, ams.ReleaseRequest{Reference: end.By, Hold: o.Target}); first.Kind() != ams.KindDone {
			return first
		}
	}
	return g.refuse(ctx, o, end.rejection(o.Target))
}

// Reverse undoes a booking or credit, or keeps it from ever coming.
func (g *Guard) Reverse(ctx context.Context, request ams.ReverseRequest) ams.Outcome[ams.Receipt] {
	if err := request.Original.Check(); err != nil {
		return ams.Rejected[ams.Receipt](ams.CodeInvalidRequest, "reverse: original: %s", err)
	}
	if !g.core.Can().Reverse {
		return ams.Rejected[ams.Receipt](ams.CodeUnsupported, "the account system cannot reverse")
	}
	move := Move{Operation: ams.OperationReverse, Reference: request.Reference, Target: request.Original, Reason: request.Reason}
	return g.once(ctx, move, false, func(o *operation) ams.Outcome[ams.Receipt] { return g.reverse(ctx, o) })
}

func (g *Guard) reverse(ctx context.Context, o *operation) ams.Outcome[ams.Receipt] {
	end, err := g.end(ctx, o.Target)
	if err != nil {
		return ams.NotSent[ams.Receipt](err)
	}
	original, err := g.intention(ctx, o.Target)
	switch {
	case err != nil:
		return ams.NotSent[ams.Receipt](err)
	case end != nil || original != nil && original.Operation != ams.OperationBook && original.Operation != ams.OperationCredit:
		return g.refuse(ctx, o, no(ams.CodeNotReversible, "%s is neither a booking nor a credit", o.Target))
	}
	if idle := g.idle(ctx, o); idle != nil {
		return *idle
	}
	by, err := g.takeReversal(ctx, o)
	switch {
	case err != nil:
		return ams.NotSent[ams.Receipt](err)
	case by != o.Reference:
		return g.refuse(ctx, o, no(ams.CodeAlreadyReversed, "%s has been reversed by %s", o.Target, by))
	}
	original, err = g.intention(ctx, o.Target)
	switch {
	case err != nil:
		return ams.NotSent[ams.Receipt](err)
	case original == nil:
		return g.answer(ctx, o, effect{At: g.now()}) // fenced: whoever asks for the original from now on reads the register
	case original.Operation != ams.OperationBook && original.Operation != ams.OperationCredit:
		return g.refuse(ctx, o, no(ams.CodeNotReversible, "%s is neither a booking nor a credit", o.Target))
	}
	return then(g.settle(ctx, original), func(moved *effect) ams.Outcome[ams.Receipt] {
		if moved.Rejected() {
			return g.answer(ctx, o, effect{At: g.now()}) // it was refused: there is nothing to undo
		}
		o.Account, o.Amount, o.TargetOperation = moved.Account, original.Amount, original.Operation
		return g.carryOut(ctx, o)
	})
}

// idle is the answer to a release or reversal of what is known to have been refused: there is nothing to give back or undo, and
// never will be. Nil when that is not known.
func (g *Guard) idle(ctx context.Context, o *operation) *ams.Outcome[ams.Receipt] {
	known, err := read[effect](ctx, g.notes, effectName(o.Target))
	if err == nil && (known == nil || !known.Rejected()) {
		return nil
	}
	answer := ams.NotSent[ams.Receipt](err)
	if err == nil {
		answer = g.answer(ctx, o, effect{At: g.now()})
	}
	return &answer
}
