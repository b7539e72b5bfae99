package fineract

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/wire"
)

// The attributes of an active loan.
const (
	attributeAmountDue = "amountDue"
	attributeDueDate   = "dueDate"
)

func checkAttributes(names []string) error {
	for _, name := range names {
		if name != attributeAmountDue && name != attributeDueDate {
			return fmt.Errorf("fineract: a loan has the attributes %s and %s, and not %q", attributeAmountDue, attributeDueDate, name)
		}
	}
	return nil
}

// schedule is a loan with its instalments, in the order of their dates.
type schedule struct {
	Schedule struct {
		Periods []struct {
			// Number is zero for a disbursement.
			Number      int         `json:"period"`
			Due         day         `json:"dueDate"`
			Outstanding json.Number `json:"totalOutstandingForPeriod"`
		} `json:"periods"`
	} `json:"repaymentSchedule"`
}

// due returns what is unpaid of the instalments up to the first that is due today or later, and the date of the last of them.
func (s schedule) due(today time.Time, currency money.Currency) (sum money.Amount, date time.Time, err error) {
	sum.Currency = currency
	for _, period := range s.Schedule.Periods {
		if period.Number == 0 {
			continue
		}
		unpaid, err := wire.Amount(period.Outstanding, string(currency))
		if err == nil {
			sum, err = sum.Add(unpaid)
		}
		if err != nil {
			return sum, date, fmt.Errorf("instalment %d: %w", period.Number, err)
		}
		if date = period.Due.Time; !date.Before(today) {
			break
		}
	}
	return sum, date, nil
}

// loanAttributes returns nil unless the options name attributes, and the loan is active and has instalments.
func (c *core) loanAttributes(ctx context.Context, l loan) ams.Outcome[*ams.PartyDetails] {
	if len(c.options.Attributes) == 0 || !l.Status.Active {
		return ams.Done[*ams.PartyDetails](nil)
	}
	today, err := c.postingDate(ctx, loanTemplate(l.ID))
	if err != nil {
		return ams.NotSent[*ams.PartyDetails](err)
	}
	path := l.path() + "?associations=repaymentSchedule"
	read := cached(ctx, ams.Account(path), func() ams.Outcome[schedule] { return ask[schedule](ctx, c, path) })
	return then(read, func(s schedule) ams.Outcome[*ams.PartyDetails] {
		amount, date, err := s.due(today, l.Currency.Code)
		switch {
		case err != nil:
			return ams.NotSent[*ams.PartyDetails](fmt.Errorf("the schedule of loan %s: %w", l.Number, err))
		case date.IsZero():
			return ams.Done[*ams.PartyDetails](nil)
		}
		shown := map[string]string{attributeAmountDue: amount.Decimal(), attributeDueDate: date.Format(time.DateOnly)}
		maps.DeleteFunc(shown, func(name, _ string) bool { return !slices.Contains(c.options.Attributes, name) })
		return ams.Done(&ams.PartyDetails{Attributes: shown})
	})
}
