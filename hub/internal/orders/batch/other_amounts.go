package batch

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// PartyKey is equal for the rows that name the same party.
type PartyKey struct{ kind, id, subID, institution, bankCode string }

func partyKey(p contract.Party) PartyKey {
	return PartyKey{kind: p.Type, id: partyid.Canonical(p).ID, subID: p.SubID}
}

// PayerKey returns the key of a row's payer.
func PayerKey(row contract.BatchRow) PartyKey { return partyKey(row.Payer) }

// PayeeKey returns the key of a row's payee, by the rules that find duplicates.
func PayeeKey(row contract.BatchRow) PartyKey {
	key := partyKey(row.Payee)
	if !slices.Contains(globalIdentifiers, row.Payee.Type) {
		key.institution, key.bankCode = row.PayeeTenant, row.BankCode
	}
	return key
}

// EarlierRow is a row of another batch.
type EarlierRow struct {
	Batch  string       `json:"batchId"`
	Amount money.Amount `json:"amount"`
}

// withoutAmount returns a row whose identities depend on its parties alone.
func withoutAmount(row contract.BatchRow) contract.BatchRow {
	row.Amount = contract.Amount{}
	return row
}

// OtherAmounts returns, for each row of a [Preview], a row with the same parties and another amount that a recent batch has paid or may
// still pay. That is the zero value if there is none, and for a duplicate.
func OtherAmounts(ctx context.Context, engine Engine, tenant, id string, rows []HeldRow, now time.Time) ([]EarlierRow, error) {
	held, err := readHeld(ctx, engine, tenant, id)
	if err != nil {
		return nil, err
	}
	others, err := readRecent(ctx, engine, tenant, held.Start.Batch, now)
	if err != nil {
		return nil, err
	}
	others = others.with(held.Unclaimed...)
	earlier := make([]EarlierRow, len(rows))
	if len(others) == 0 {
		return earlier, nil
	}
	search := duplicateSearch{engine: engine, tenant: tenant, approving: true, retry: held.Start.Batch.Retry, anyAmount: true}
	byParties := map[identity][]int{}
	for i, row := range rows {
		if !row.Duplicate {
			search.rows.add(withoutAmount(row.BatchRow))
			parties := identify(withoutAmount(row.BatchRow))
			byParties[parties] = append(byParties[parties], i)
		}
	}
	shared, err := search.compareAll(ctx, others)
	amounts := map[identity][]EarlierRow{}
	for i, standing := range slices.Backward(shared) {
		for _, row := range standing {
			// Of two different amounts, one differs from any row's.
			known := amounts[row.matches]
			if len(known) == 0 || len(known) == 1 && known[0].Amount != row.amount {
				amounts[row.matches] = append(known, EarlierRow{others[i].Batch, row.amount})
			}
		}
	}
	for parties, known := range amounts {
		for _, i := range byParties[parties] {
			own := AmountOf(rows[i].BatchRow)
			if at := slices.IndexFunc(known, func(other EarlierRow) bool { return other.Amount != own }); at >= 0 {
				earlier[i] = known[at]
			}
		}
	}
	return earlier, err
}

// AmountOf returns the amount of a valid row.
func AmountOf(row contract.BatchRow) money.Amount {
	amount, _ := money.Parse(row.Amount.Value, row.Amount.Currency) // rows are validated before they are stored
	return amount
}
