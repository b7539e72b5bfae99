package payroll

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

// isRejection reports whether an error is final. After any other, the client repeats the request.
func isRejection(err error) bool {
	switch {
	case errors.As(err, new(*RowsError)), errors.As(err, new(*RequestError)), errors.As(err, new(*intake.UnsupportedError)):
		return true
	case errors.As(err, new(*ForbiddenError)), errors.Is(err, sdk.ErrKeyReused):
		return true
	}
	return false
}

// repeatOr returns the batch of a request that was accepted before, even if today's settings reject it. Otherwise it returns the rejection.
func (s *Service) repeatOr(ctx context.Context, r Request, rejection error) (Accepted, error) {
	first, receipt, err := s.keyOf(r.Tenant.ID, r.Order).Submitted(ctx)
	repeated := false
	if err == nil {
		repeated, err = s.repeats(ctx, r, first)
	} else {
		err = cmp.Or(s.deps.Orders.CheckRecovered(ctx), err)
	}
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return Accepted{}, rejection
	case err != nil:
		return Accepted{}, &RepeatCheckError{Cause: err}
	case !repeated:
		return Accepted{}, rejection
	}
	return Accepted{ID: first.ID, Receipt: receipt}, nil
}

func (s *Service) repeats(ctx context.Context, r Request, first contract.BatchOrder) (bool, error) {
	headers := func(o contract.BatchOrder) [4]string {
		return [4]string{o.CallbackURL, o.Institution, o.Program, o.Purpose}
	}
	if headers(first) != headers(r.Order) || first.ExecuteAt != r.Order.ExecuteAt {
		return false, nil
	}
	if first.Checksum != r.Order.Checksum && r.File.format == formatOrders && first.Checksum != "" {
		respelt, err := s.withAmountsOf(ctx, r, first.AsSubmitted())
		return first.Checksum == respelt.checksum(), err
	}
	if first.Checksum != "" {
		return first.Checksum == r.Order.Checksum, nil
	}
	// An earlier release kept no checksum, so the file is read again with the routes that its rows took then.
	rows := newRowList(s.deps.Tenants, r.Tenant, r.File.payee)
	rows.stored = storedRows{}
	for part := 0; part*contract.BatchPart < first.Payments; part++ {
		stored, err := batch.Part(ctx, s.deps.Engine, r.Tenant.ID, first, part)
		if err != nil {
			return false, err
		}
		for _, row := range stored {
			rows.stored[row.RequestID] = row
		}
	}
	r.File.read(rows)
	return rows.err() == nil && rows.rows.Hash() == first.File, nil
}

// withAmountsOf returns the payments of a request to /v1 with each amount written as in an earlier batch, if it has the same value there.
func (s *Service) withAmountsOf(ctx context.Context, r Request, first contract.BatchOrder) (File, error) {
	file, amounts := r.File, map[string]string{}
	if first.Payments != len(file.orders) {
		return file, nil
	}
	for part := 0; part*contract.BatchPart < first.Payments; part++ {
		stored, err := batch.Part(ctx, s.deps.Engine, r.Tenant.ID, first, part)
		if err != nil {
			return file, err
		}
		for i, row := range stored {
			n := part*contract.BatchPart + i
			given := contract.Amount{Value: file.orders[n].Amount, Currency: file.orders[n].Currency}
			if slices.Contains(intake.Spellings(given), row.Amount.Value) {
				amounts[fmt.Sprintf("/payments/%d/amount", n)] = row.Amount.Value
			}
		}
	}
	file.content = intake.ReplaceAmounts(file.content, amounts)
	return file, nil
}

// storedRows are the rows of a batch by their request ids.
type storedRows map[string]contract.BatchRow

// route is [rowList.route] for a repeated row. It keeps its stored route unless it names another one.
func (s storedRows) route(f rowFields, defaultPayee string) (institution, rail string) {
	first, named := s[f.RequestID], f.PayeeFSP
	if named == "" && !isSchemeMode(f.Mode) {
		named = f.Mode
	}
	if named == "" {
		named = defaultPayee
	}
	if named != "" && !strings.EqualFold(named, first.PayeeTenant) {
		return named, ""
	}
	return first.PayeeTenant, first.Payee.FSP
}
