package iso20022

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022/internal/message"
	"github.com/payhub/payhub/flows/contract/money"
)

// longestDay is that of a change from summer time.
const longestDay = 25 * time.Hour

// indexed has the pages of a file without their movements.
type indexed []message.Page

// Statement implements rail.StatementReader.
func (c *connected) Statement(ctx context.Context, from, to time.Time) (rail.Statement, error) {
	return c.FindStatement(ctx, c, from, to)
}

// FindStatement implements rail.StatementFinder. It returns the camt.053 of the bank's day that is in the middle of the period.
func (c *connected) FindStatement(ctx context.Context, files rail.Mailbox, from, to time.Time) (rail.Statement, error) {
	zone, err := time.LoadLocation(c.rules.Calendar.Zone)
	if err != nil || to.Sub(from) > longestDay {
		return rail.Statement{}, errors.Join(err, errors.New("the bank has statements only for single days"))
	}
	noon := from.Add(to.Sub(from) / 2).In(zone)
	day := noon.Format(time.DateOnly)
	pages, others, err := c.pagesOf(ctx, files, day)
	switch {
	case err != nil:
		return rail.Statement{}, err
	case len(pages) > 0:
		return joinPages(pages)
	case !c.rules.Calendar.IsBankingDay(noon), isUnchanged(others, day):
		return rail.Statement{}, nil
	}
	return rail.Statement{}, fmt.Errorf("the bank has delivered no readable camt.053 of %s for the rail's account", day)
}

// pagesOf returns the distinct pages of a day, and the balances of other days. It fetches each file of another day only once.
func (c *connected) pagesOf(ctx context.Context, files rail.Mailbox, day string) (pages, others []message.Page, _ error) {
	names, err := files.ListFiles(ctx)
	if err != nil {
		return nil, nil, err
	}
	c.indexing.Lock()
	defer c.indexing.Unlock()
	if c.index == nil {
		c.index = map[string]indexed{}
	}
	isOfDay := func(p message.Page) bool { return p.Day == day }
	for _, name := range names {
		if known, found := c.index[name]; found && !slices.ContainsFunc(known, isOfDay) {
			others = append(others, known...)
			continue
		}
		file, err := files.FetchFile(ctx, name)
		if err != nil {
			return nil, nil, err
		}
		content, _ := c.reader.Read(file.Content) // The mailbox shows operators an unreadable file.
		c.index[name] = nil
		for _, page := range content.Pages {
			if isOfDay(page) && !slices.ContainsFunc(pages, func(p message.Page) bool { return isSamePage(p, page) }) {
				pages = append(pages, page)
			}
			page.Movements = nil
			c.index[name] = append(c.index[name], page)
		}
		others = append(others, c.index[name]...)
	}
	return pages, others, nil
}

func isSamePage(a, b message.Page) bool {
	return a.Opening == b.Opening && a.Closing == b.Closing && slices.Equal(a.Movements, b.Movements)
}

// joinPages takes the balances that no other page continues. The reconciliation checks them against the movements.
func joinPages(pages []message.Page) (whole rail.Statement, _ error) {
	var openings, closings []money.Amount
	for _, page := range pages {
		whole.Movements = append(whole.Movements, page.Movements...)
		if page.Opening.Currency != "" && !slices.Contains(openings, page.Opening) {
			openings = append(openings, page.Opening)
		}
		if page.Closing.Currency != "" && !slices.Contains(closings, page.Closing) {
			closings = append(closings, page.Closing)
		}
	}
	first, last := without(openings, closings), without(closings, openings)
	switch {
	case len(first) == 1 && len(last) == 1:
		whole.Opening, whole.Closing = first[0], last[0]
	case len(first)+len(last) == 0 && len(openings) > 0: // The movements add up to nothing.
		whole.Opening, whole.Closing = openings[0], openings[0]
	default:
		return whole, errors.New("the day's camt.053 lacks a page or a balance, or the bank has delivered two different ones")
	}
	return whole, nil
}

func without(all, removed []money.Amount) []money.Amount {
	return slices.DeleteFunc(slices.Clone(all), func(a money.Amount) bool { return slices.Contains(removed, a) })
}

// isUnchanged reports whether the next statement opens with the closing balance of the last. Some banks skip a day without entries.
func isUnchanged(pages []message.Page, day string) bool {
	var before, after message.Page
	for _, p := range pages {
		if p.Day < day && p.Day >= before.Day && p.Closing.Currency != "" {
			before = p
		}
		if p.Day > day && (after.Day == "" || p.Day < after.Day) && p.Opening.Currency != "" {
			after = p
		}
	}
	return before.Day != "" && before.Closing == after.Opening
}
