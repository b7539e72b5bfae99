package payroll

import (
	"cmp"
	"context"
	"errors"
	"path"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
)

// Draft validates an operator's file and holds it for approval. order has the request's CorrelationID, FileName, CreatedBy and ExecuteAt.
// An invalid file gives a [batch.InvalidError].
func (s *Service) Draft(
	ctx context.Context, tenantID string, order contract.BatchOrder, content []byte,
) (id string, warnings []string, err error) {
	id, warnings, err = s.DraftUpload(ctx, Upload{Tenant: tenantID, Order: order, Content: content})
	if columns, ok := errors.AsType[*ColumnsError](err); ok {
		err = columns.InvalidError
	}
	return id, warnings, err
}

// DraftUpload is [Service.Draft] for a file that may have a layout. If a layout could correct the file, the error is a [*ColumnsError].
func (s *Service) DraftUpload(ctx context.Context, upload Upload) (id string, warnings []string, err error) {
	owner, known := s.deps.Tenants.Get(upload.Tenant)
	if !known {
		return "", nil, batch.InvalidError{"tenantId names no tenant of this hub"}
	}
	if !s.deps.Slots.Acquire(ctx) {
		return "", nil, ctx.Err()
	}
	file, err := s.fileOf(ctx, upload)
	s.deps.Slots.Release()
	if err != nil {
		return "", nil, err
	}
	upload.Order.Draft = true
	order := s.completeOrder(owner.ID, upload.Order, file)
	request := Request{Tenant: owner, Order: order, File: file}
	if s.hasBeneficiaries(owner.ID, order) { // A repeat must not depend on the directory.
		if first, err := s.repeatOr(ctx, request, errNotRepeated); !errors.Is(err, errNotRepeated) {
			return first.ID, nil, err
		}
	}
	resolved, err := s.resolve(ctx, request)
	if err != nil {
		return "", nil, err
	}
	if !s.deps.Slots.Acquire(ctx) {
		return "", nil, ctx.Err()
	}
	defer s.deps.Slots.Release()
	rows := s.newRows(ctx, owner, order, "")
	rows.skipZero, rows.resolution = upload.SkipZeroRows, resolved
	if err := s.validate(order, file, rows); err != nil {
		if file.format == formatSheet && rows.errorCount > 0 && !rows.columnsKnown {
			return "", nil, withCells(s.describeSheet(ctx, owner.ID, file.content, forOperator(err)), err)
		}
		return "", nil, withCells(forOperator(err), err)
	}
	accepted, err := s.store(ctx, order, rows)
	if err == nil && file.own != nil {
		if err := s.layouts(owner.ID).Remember(ctx, file.own.headings, file.own.layout); err != nil {
			s.deps.Log.Warn("the layout of a sheet could not be stored", "batchId", accepted.ID, "error", err)
		}
	}
	return accepted.ID, rows.warnings, err
}

func (s *Service) fileOf(ctx context.Context, upload Upload) (file File, err error) {
	file = File{format: formatSheet, content: upload.Content}
	if strings.EqualFold(path.Ext(upload.Order.FileName), ".json") {
		file.format = formatJSON
	}
	if upload.Layout == nil {
		return file, nil
	}
	if file.format != formatSheet {
		return File{}, batch.InvalidError{"a layout is for a CSV file or a workbook, and not for JSON"}
	}
	file.own, err = s.ownSheet(ctx, upload.Tenant, file.content, *upload.Layout)
	return file, err
}

func (s *Service) layouts(tenantID string) Layouts {
	return Layouts{Engine: s.deps.Engine, Tenant: tenantID}
}

// ownSheet finds the headings of a file, and gives a layout without columns those of the last upload. A payer, a currency and a rail are
// never taken from that, because two employers may have the same headings.
func (s *Service) ownSheet(ctx context.Context, tenantID string, content []byte, layout Layout) (*ownSheet, error) {
	headings, problem := Headings(content)
	if problem != nil {
		return nil, batch.InvalidError{problem.Error()}
	}
	if len(layout.Columns) > 0 {
		return &ownSheet{headings, layout}, nil
	}
	last, err := s.layouts(tenantID).Find(ctx, headings)
	layout.Columns, layout.PayeeType = last.Columns, cmp.Or(layout.PayeeType, last.PayeeType)
	return &ownSheet{headings, layout}, err
}

// describeSheet adds the columns of a file to its errors, so that an operator can give their layout.
func (s *Service) describeSheet(ctx context.Context, tenantID string, content []byte, invalid batch.InvalidError) error {
	headings, problem := Headings(content)
	if problem != nil {
		return invalid
	}
	last, err := s.layouts(tenantID).Find(ctx, headings)
	if err != nil {
		return err
	}
	described := Sheet{Layout: last, Remembered: len(last.Columns) > 0, Examples: Examples(content, headings)}
	described.Layout.Columns = nil
	for _, heading := range headings {
		if heading != "" {
			column := Column{Heading: heading, Field: cmp.Or(last.FieldOf(heading), standardField(heading))}
			described.Layout.Columns = append(described.Layout.Columns, column)
		}
	}
	return &ColumnsError{InvalidError: invalid, Sheet: described}
}
