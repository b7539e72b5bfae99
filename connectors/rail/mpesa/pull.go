package mpesa

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
	"github.com/payhub/payhub/connectors/sdk/limit"
)

// Received implements rail.Recoverer. A row that is missing or cannot be read is an error, and the other rows are returned with it.
func (r *Rail) Received(ctx context.Context, from, to time.Time) ([]rail.Incoming, error) {
	if r.pullFrom.IsZero() || !to.After(r.pullFrom) {
		return nil, nil
	}
	if from.Before(r.pullFrom) { // another system has credited the earlier payments
		from = r.pullFrom
	}
	list := listing{seen: map[pulledRow]bool{}, pull: func(offset int) (page, error) { return r.pull(ctx, from, to, offset) }}
	errs := []error{list.fetchAll()}
	var payments []rail.Incoming
	receipts := map[scalar.Text]bool{}
	for _, row := range list.rows {
		if receipts[row.TransactionID] {
			continue
		}
		receipts[row.TransactionID] = true
		payment, err := incoming(row.TransactionID, row.MSISDN, row.BillReference, row.Amount)
		if err == nil {
			// The time ends with Z, although the periods of pulls are local. If it is really UTC, the money only looks older.
			payment.PaidAt = inNairobi("2006-01-02T15:04:05", strings.TrimSuffix(string(row.TrxDate), "Z"))
			payments = append(payments, payment)
		}
		errs = append(errs, err)
	}
	return payments, errors.Join(errs...)
}

type pulledRow struct{ TransactionID, MSISDN, BillReference, Amount, TrxDate scalar.Text }

// page is the response to one pull. total counts the rows of the whole period, and is 0 if Daraja has left it out.
type page struct {
	rows  []pulledRow
	total int
}

func (r *Rail) pull(ctx context.Context, from, to time.Time, offset int) (page, error) {
	var response struct {
		ResponseCode, ResponseMessage, TotalRecords scalar.Text
		Response                                    [][]pulledRow
	}
	err := r.client.Post(limit.Patient(ctx), "/pulltransactions/v1/query", map[string]string{
		"ShortCode": r.settings.Shortcode, "OffSetValue": strconv.Itoa(offset),
		"StartDate": from.In(nairobi).Format(time.DateTime), "EndDate": to.In(nairobi).Format(time.DateTime),
	}, &response)
	if err != nil {
		return page{}, errors.New(failure(err).Reason)
	}
	if response.ResponseCode != "1000" && response.ResponseCode != "1001" { // 1001 has no rows
		return page{}, unlistedResponse(response.ResponseCode, response.ResponseMessage)
	}
	total, _ := strconv.Atoi(string(response.TotalRecords)) // It is optional.
	return page{rows: slices.Concat(response.Response...), total: total}, nil
}

// listing collects the distinct rows of one period.
type listing struct {
	pull func(offset int) (page, error)
	rows []pulledRow
	seen map[pulledRow]bool
	// total and pageSize are the largest that a response has had.
	total, pageSize int
}

// fetchAll returns an error unless it has every row. Daraja documents that the offset counts rows, and in production it has been seen
// to count pages. So the pages are fetched by their numbers if rows are missing.
func (l *listing) fetchAll() error {
	err := l.fetchByRows()
	if len(l.rows) > 0 && len(l.rows) < l.total {
		err = l.fetchByPages()
	}
	if err == nil && len(l.rows) < l.total {
		return fmt.Errorf("M-PESA counts %d payments in the period, and has listed only %d", l.total, len(l.rows))
	}
	return err
}

func (l *listing) fetchByRows() error {
	for offset := 0; !l.isComplete(); {
		before := len(l.rows)
		count, err := l.fetch(offset)
		if err != nil || len(l.rows) == before {
			return err
		}
		offset += count
	}
	return nil
}

func (l *listing) fetchByPages() error {
	for number := 1; !l.isComplete() && number*l.pageSize < l.total; number++ {
		if count, err := l.fetch(number); err != nil || count == 0 {
			return err
		}
	}
	return nil
}

func (l *listing) isComplete() bool { return l.total > 0 && len(l.rows) >= l.total }

// fetch adds the new rows of one page, and returns how many rows the page has.
func (l *listing) fetch(offset int) (count int, _ error) {
	p, err := l.pull(offset)
	l.total, l.pageSize = max(l.total, p.total), max(l.pageSize, len(p.rows))
	for _, row := range p.rows {
		if !l.seen[row] {
			l.seen[row] = true
			l.rows = append(l.rows, row)
		}
	}
	return len(p.rows), err
}
