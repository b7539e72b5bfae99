package batch

import (
	"context"
	"errors"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// apiPayers is the namespace of the records that have the payers' accounts for each part of a scheduled batch.
const apiPayers = "batch.payers"

// payerRetrySeconds is the pause before the payers are looked up again, if their account system has not responded.
const payerRetrySeconds = 15

// payerFinder is a [Payments] that finds the account of a payer. The account is empty if the party has none, and the
// result is nil if its account system does not say.
type payerFinder interface {
	FindPayer(ctx context.Context, tenant string, party contract.Party) (*contract.BatchPayer, error)
}

// partPayers has the payer of each row of a part, in the order of the rows.
type partPayers struct {
	Payers []*contract.BatchPayer `json:"payersAtAcceptance"`
}

func payersKey(s contract.BatchStep, part int) sdk.OnceKey {
	return sdk.OnceKey{Tenant: s.Tenant, API: apiPayers, Key: s.Batch.ID + "/" + strconv.Itoa(part)}
}

// pinPayers stores the accounts that the payers of a scheduled batch have now. An alias such as a phone number may belong to another
// customer on the batch's date. It may be repeated, and the first record of each part stands.
func (p payer) pinPayers(ctx context.Context, s contract.BatchStep) error {
	if p.finder == nil {
		return nil
	}
	known := map[contract.Party]*contract.BatchPayer{}
	for part := 0; part*contract.BatchPart < s.Batch.Payments; part++ {
		stored, err := read(ctx, p.engine, payersKey(s, part), &partPayers{})
		if err == nil && !stored {
			err = p.pinPart(ctx, s, part, known)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (p payer) pinPart(ctx context.Context, s contract.BatchStep, part int, known map[contract.Party]*contract.BatchPayer) error {
	rows, err := Part(ctx, p.engine, s.Tenant, s.Batch, part)
	if err != nil {
		return err
	}
	var record partPayers
	for _, row := range rows {
		if _, found := known[row.Payer]; !found {
			if known[row.Payer], err = p.finder.FindPayer(ctx, s.Tenant, row.Payer); err != nil {
				return err
			}
		}
		record.Payers = append(record.Payers, known[row.Payer])
	}
	_, err = store(ctx, p.engine, payersKey(s, part), []byte(apiPayers), record)
	return err
}

// addPayers gives the rows of a part the accounts that their payers had at acceptance, if those are known.
func (p payer) addPayers(ctx context.Context, s contract.BatchStep, part int, rows []contract.BatchRow) error {
	if s.Batch.Retry != nil {
		return p.addEarlierPayers(ctx, s, rows)
	}
	if s.Batch.ExecuteAt == 0 {
		return nil
	}
	var record partPayers
	if stored, err := read(ctx, p.engine, payersKey(s, part), &record); err != nil || !stored {
		return err
	}
	if len(record.Payers) != len(rows) {
		return errors.New("the stored payers do not fit the rows of the batch")
	}
	for i := range rows {
		rows[i].PayerAtAcceptance = record.Payers[i]
	}
	return nil
}

// addEarlierPayers lets a retry debit the account that the row's first attempt has found.
func (p payer) addEarlierPayers(ctx context.Context, s contract.BatchStep, rows []contract.BatchRow) error {
	return each(ctx, paymentsAtOnce, len(rows), func(ctx context.Context, i int) error {
		for _, attempt := range s.Batch.Retry.Of {
			earlier, err := load(ctx, p.engine, PaymentKey(s.Tenant, attempt, rows[i].Row))
			if err != nil {
				return err
			}
			if earlier == nil {
				continue
			}
			if leg := earlier.Leg(payment.PayerLeg); leg != nil && leg.Account != "" {
				rows[i].PayerAtAcceptance = &contract.BatchPayer{Account: leg.Account, Name: leg.Name}
				break
			}
		}
		return nil
	})
}
