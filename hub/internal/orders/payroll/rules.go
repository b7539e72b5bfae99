package payroll

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

const (
	// rulesTimeout bounds the check of all rows. It matters if a decision routes them, because each then costs a call to the engine.
	rulesTimeout = 10 * time.Second
	rulesWorkers = 4
)

// checkRules gives each row that is paid on a rail to the entrance's check.
func (r Reviewer) checkRules(ctx context.Context, order contract.BatchOrder, rows []Row) {
	ctx, cancel := context.WithTimeout(ctx, rulesTimeout)
	defer cancel()
	var workers sync.WaitGroup
	for worker := range rulesWorkers {
		workers.Go(func() {
			down := map[string]bool{} // A rail that does not respond must not use up the time of the others.
			for i := worker; i < len(rows); i += rulesWorkers {
				r.checkRow(ctx, order, &rows[i], down)
			}
		})
	}
	workers.Wait()
}

func (r Reviewer) checkRow(ctx context.Context, order contract.BatchOrder, row *Row, down map[string]bool) {
	if r.Orders == nil || down[row.PayeeTenant] {
		row.Marks.RulesUnchecked = true
		return
	}
	err := r.Orders.CheckRow(ctx, r.Tenant, order, row.BatchRow)
	if invalid, ok := errors.AsType[*intake.InvalidError](err); ok {
		row.Marks.Rejection = describe(invalid.Violations)
		return
	}
	row.Marks.RulesUnchecked = err != nil
	if _, unavailable := errors.AsType[*intake.UnavailableError](err); unavailable {
		down[row.PayeeTenant] = true
	}
}

var fieldNames = map[intake.Field]string{
	intake.FieldPayeeID:          "the payee",
	intake.FieldPayeeType:        "the payee's type",
	intake.FieldPayeeName:        "the payee's name",
	intake.FieldPayeeBankCode:    "the bank code",
	intake.FieldPayeeInstitution: "the route",
}

func fieldName(field intake.Field) string {
	if name, listed := fieldNames[field]; listed {
		return name
	}
	return "the " + string(field)
}

func describe(violations intake.Violations) string {
	var sentences []string
	for _, v := range violations {
		sentences = append(sentences, fieldName(v.Field)+" "+v.Problem(fieldName))
	}
	return strings.Join(sentences, "; ")
}
