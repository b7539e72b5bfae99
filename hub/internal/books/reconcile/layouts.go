package reconcile

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

func layoutOf(o ops.StatementOptions) statement.Layout {
	return statement.Layout{
		Name: cmp.Or(o.SaveAs, o.Layout), Columns: o.Columns, Currency: o.Currency,
		Directions: o.Directions, DateOrder: statement.DateOrder(o.DateOrder),
		Reference: o.Reference, Ignore: o.Ignore, End: o.End, Headings: o.Headings, Notation: statement.Notation(o.TableNotation),
	}
}

// withNamedLayout returns options with the saved layout that they name. Their own fields come first.
func (s *Service) withNamedLayout(ctx context.Context, tenant string, o ops.StatementOptions) (ops.StatementOptions, error) {
	if o.Layout == "" {
		return o, nil
	}
	saved, err := ops.NewStatements(s.store).Layout(ctx, tenant, o.Layout)
	if errors.Is(err, ops.ErrNotFound) {
		return o, InvalidError{fmt.Errorf("the tenant has no saved layout %.64q: see payhub statement layout list", o.Layout)}
	}
	saved.SaveAs, saved.Headings = "", nil
	return statement.Overlay(saved, o), err
}

// checkHeldLayout fails if the saved layout that an approver has seen was changed or deleted since.
func (s *Service) checkHeldLayout(ctx context.Context, held ops.Reconciliation) error {
	if held.Held.Statement == nil || len(held.Held.Statement.Layout) == 0 {
		return nil
	}
	var seen ops.StatementOptions
	if err := json.Unmarshal(held.Held.Statement.Layout, &seen); err != nil {
		return err
	}
	saved, err := ops.NewStatements(s.store).Layout(ctx, held.Tenant, seen.SaveAs)
	if err != nil && !errors.Is(err, ops.ErrNotFound) {
		return err
	}
	before, _ := json.Marshal(seen) // Options have only strings, numbers and booleans.
	if now, _ := json.Marshal(saved); !bytes.Equal(before, now) {
		return InvalidError{fmt.Errorf("the layout %q has changed since the statement was held: send the file again", seen.SaveAs)}
	}
	return nil
}

// checkLayoutIsUsed rejects a layout to be saved if another one of its rail would be chosen for the very file.
func (r *intake) checkLayoutIsUsed(content []byte, saved []ops.StatementOptions, headings []string) error {
	own := r.options.AsLayout()
	if own.SaveAs == "" || len(saved) == 0 {
		return nil
	}
	own.Headings = headings
	var layouts []statement.Layout
	rivals := slices.DeleteFunc(slices.Clone(saved), func(o ops.StatementOptions) bool { return o.Rail != own.Rail || o.SaveAs == own.SaveAs })
	byName := func(a, b ops.StatementOptions) int { return cmp.Compare(a.SaveAs, b.SaveAs) }
	for _, o := range slices.SortedFunc(slices.Values(append(rivals, own)), byName) {
		layouts = append(layouts, layoutOf(o))
	}
	if name := statement.LayoutFor(content, layouts); name != "" && name != own.SaveAs {
		return fmt.Errorf("the saved layout %q fits this file, so %q would never be used: save it under that name, or delete that layout",
			name, own.SaveAs)
	}
	return nil
}

// earlierClosings returns the closing balances of the statements of earlier days.
func (r *intake) earlierClosings() (closings []money.Amount) {
	for _, s := range r.statements {
		if s.Date >= r.date || r.options.Rail != "" && placeOf(&s) != ops.PlaceRailPrefix+r.options.Rail {
			continue
		}
		for _, b := range s.Summary.Balances {
			if closing, err := money.ParseSigned(b.Closing, b.Currency); err == nil {
				closings = append(closings, closing)
			}
		}
	}
	return closings
}
