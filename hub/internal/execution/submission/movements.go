package submission

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// handleMovements takes the sums of submissions and the credits of members. It returns the debits of members as pushes. Any other
// movement is left to the reconciliation.
func (q *Queue) handleMovements(ctx context.Context, movements []rail.Movement, h *handling) ([]rail.Push, error) {
	if len(movements) == 0 {
		return nil, nil
	}
	uncut, err := q.cutReferences(ctx)
	if err != nil {
		return nil, err
	}
	sums := map[string][]bookedSum{}
	var ofMembers []rail.Movement
	for _, m := range movements {
		row := rowmatch.Row{Text: m.Text, Amount: m.Amount}
		row.References = []string{uncut[strings.ToLower(cmp.Or(m.Reference, m.Original))], m.Reference, m.Submission}
		isCredit := m.Amount.IsPositive()
		isPayment := m.Kind == "" || m.Kind == rail.MovementPayment || m.Kind == rail.MovementReversal && isCredit
		switch name := rowmatch.Identify(row); {
		case isCredit && strings.Contains(m.Reference, ":"): // The rail has given the operation's own reference.
			ofMembers = append(ofMembers, m)
		case !isPayment, m.Amount.Minor == 0, name.Evidence == rowmatch.CreditText:
		case name.Operation != "":
			m.Reference = name.Operation
			ofMembers = append(ofMembers, m)
		case name.Submission != "":
			sums[name.Submission] = append(sums[name.Submission], bookedSum{shorten(m.ProviderReference), sizeOf(m.Amount), m.Count, isCredit})
		}
	}
	debits := make([]rail.Push, len(ofMembers))
	err = each(ctx, ofMembers, func(ctx context.Context, i int, m rail.Movement) (err error) {
		debits[i], err = q.handleMemberMovement(ctx, m, h)
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(sums)) {
		if err := q.handleSums(ctx, id, sums[id], h); err != nil {
			return nil, err
		}
	}
	return slices.DeleteFunc(debits, func(p rail.Push) bool { return !hasOutcome(p) }), nil
}

func sizeOf(a money.Amount) money.Amount {
	return money.Amount{Minor: max(a.Minor, -a.Minor), Currency: a.Currency}
}

// handleMemberMovement ignores another amount than the payout's, such as that of a charge which quotes the reference.
func (q *Queue) handleMemberMovement(ctx context.Context, m rail.Movement, h *handling) (debit rail.Push, _ error) {
	to, err := q.find(ctx, m.Reference, h)
	if err != nil || !to.hasAmount(m.Amount) {
		return debit, err
	}
	if m.Amount.IsPositive() {
		return debit, q.creditBack(ctx, to, m.ProviderReference, h)
	}
	done := rail.Result{State: rail.Done, ProviderReference: m.ProviderReference}
	return rail.Push{Reference: m.Reference, Payee: m.Payee, Result: done}, nil
}

func (p payout) hasAmount(a money.Amount) bool {
	return p.operation != nil && p.payment.Leg(p.operation.Leg).Amount == sizeOf(a)
}

// cutReferences returns the short references of the last month's members by what the provider keeps of them, if the rail declares that
// length. A beginning that two share leads to neither.
func (q *Queue) cutReferences(ctx context.Context) (map[string]string, error) {
	if q.on.Rows.ReferenceLength == 0 {
		return nil, nil
	}
	all, err := q.listings(ctx)
	if err != nil {
		return nil, err
	}
	uncut := map[string]string{}
	for _, l := range all {
		if q.on.Now().Sub(q.catalog.since(l)) > 31*day {
			continue
		}
		s, err := q.read(ctx, l.ID)
		if errors.Is(err, ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if s.sealed == nil {
			continue
		}
		members, err := q.members(ctx, s)
		if err != nil {
			return nil, err
		}
		for _, m := range members {
			cut, short := rowmatch.Cut(m.Reference, q.on.Rows.ReferenceLength), rail.ShortReference(m.Reference)
			if other, isTaken := uncut[cut]; isTaken && other != short {
				short = ""
			}
			uncut[cut] = short
		}
	}
	return uncut, nil
}
