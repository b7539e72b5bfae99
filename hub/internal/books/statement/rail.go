package statement

import (
	"fmt"

	"github.com/payhub/payhub/connectors/rail"
)

var movementKinds = map[rail.MovementKind]Kind{
	rail.MovementPayment: Payment, rail.MovementReversal: Reversal, rail.MovementCharge: Charge, rail.MovementInterest: Interest,
	rail.MovementTransfer: Sweep,
}

// ReadRail is [Read] for the statement that a rail has returned for a date. The line of a row is its number among the movements.
func ReadRail(s rail.Statement, date string, visit func(Row) error) (Summary, error) {
	summary := Summary{Format: Rail}
	computed, balanced := s.Opening, s.Opening.Currency != ""
	if s.Opening.Currency != s.Closing.Currency {
		return summary, fmt.Errorf("statement: its balances are in %q and %q", s.Opening.Currency, s.Closing.Currency)
	}
	for i, m := range s.Movements {
		kind, listed := movementKinds[m.Kind]
		if !listed || !isCurrency(string(m.Amount.Currency)) {
			return summary, fmt.Errorf("statement: movement %d has the unlisted kind %.32q, or no amount", i+1, m.Kind)
		}
		if balanced {
			var err error
			if computed, err = computed.Add(m.Amount); err != nil {
				return summary, fmt.Errorf("statement: movement %d: %w", i+1, err)
			}
		}
		row := Row{Line: i + 1, Amount: m.Amount, Directed: true, Kind: kind, Date: date, Parties: Parties{Payee: m.Payee}}
		row.Receipt, row.EntryID = firstReference(m.ProviderReference, m.Reference, m.Original), m.ProviderReference
		row.addReferences(m.Original, m.ProviderReference, m.Reference, m.Submission)
		row.Text, row.Count = m.Text, m.Count
		if row.movesNothing() {
			summary.Skipped++
			continue
		}
		if err := visit(row); err != nil {
			return summary, err
		}
	}
	if balanced {
		summary.Balances = []Balance{{Opening: s.Opening, Closing: s.Closing}}
		summary.check(len(s.Movements)+1, "closing balance", s.Closing, computed)
	}
	return summary, nil
}
