package reconcile

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/payhub/payhub/hub/internal/books/setmatch"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// categorySuggestedSet is that of the items in which a run stores its day's suggested sets. The text of each item numbers its set. An item
// has a break, or the id of a payment, or else the charge that the rows state.
const categorySuggestedSet ops.Category = "suggested-set"

// maxCandidates bounds what a run keeps in memory for these suggestions. Beyond it no amount is known to be unique, so there are none.
const maxCandidates = 10_000

// candidate is a break with rows, or a payment that lacks its row.
type candidate struct {
	setmatch.Item
	at position
	// breakID and day are those of its rows. texts has their references and descriptions, and payee the account that they have paid.
	breakID, day, texts, payee string
	// payment is nil for a row without one.
	payment *candidatePayment
}

type candidatePayment struct {
	id, payee string
	instance  int64
}

type candidates struct {
	all        []candidate
	overflowed bool
}

func (c *candidates) add(r *rules, g *group, v *verdict) {
	if c.overflowed || v.inFlight || len(v.findings) == 0 && !v.lacksRow {
		return
	}
	p := r.principal(g)
	hasRows := false
	for _, f := range v.findings {
		rows := f.open
		if l := f.stray; l != nil && l.Directed && l.booked == 0 && l.Member == "" && !isSubmission(g.key) {
			rows = []line{*l}
		}
		if len(rows) > 0 {
			c.all, hasRows = append(c.all, r.candidateOfRows(g, p, f, rows)), hasRows || f.stray == nil
		}
	}
	if v.lacksRow && !hasRows && p.moved().Minor != 0 {
		day, _ := time.Parse(time.DateOnly, r.day.dateOf(p.Started)) // It has that form.
		c.all = append(c.all, candidate{
			Item: setmatch.Item{Name: g.key, NamesPayment: true, Payment: p.moved().Minor, Day: day},
			at:   position{p.Transit.Place, p.moved().Currency}, payment: &candidatePayment{p.ID, p.Transit.Payee, p.Instance},
		})
	}
	if len(c.all) > maxCandidates {
		*c = candidates{overflowed: true}
	}
}

// candidateOfRows describes a break. p may be nil.
func (r *rules) candidateOfRows(g *group, p *payment, f finding, rows []line) candidate {
	c := candidate{at: position{f.Item.Place, rows[0].Amount.Currency}, breakID: fingerprint(r.tenant, f), day: f.Item.Day}
	c.HasRows, c.NamesPayment = true, p != nil
	if p != nil || !isFiller(g.key) && strings.ContainsFunc(g.key, unicode.IsDigit) && !strings.Contains(g.key, " ") {
		c.Name = g.key
	}
	if f.Item.LacksRow {
		c.Payment, c.payment = p.moved().Minor, &candidatePayment{p.ID, p.Transit.Payee, p.Instance}
	}
	for _, l := range rows {
		c.Rows, c.Fee, c.payee = c.Rows+l.Amount.Minor, c.Fee+l.Fee, l.Payee
		c.texts += " " + l.Key + " " + l.Receipt + " " + l.Linked + " " + l.Text
		c.Day, _ = time.Parse(time.DateOnly, cmp.Or(l.Day, r.statementOf(l).Date)) // Both were validated.
	}
	return c
}

// A bank may set a reference off by punctuation, or join a number to its own letters.
var (
	alphanumerics = regexp.MustCompile(`[A-Za-z0-9]{6,}`)
	longNumbers   = regexp.MustCompile(`[0-9]{8,}`)
)

// findMentions adds the payments, and the other rows, that the words of a candidate name.
func (r *run) findMentions(c *candidate, isRow map[string]bool) {
	words := slices.Concat(
		wordWithDigit.FindAllString(c.texts, -1), alphanumerics.FindAllString(c.texts, -1), longNumbers.FindAllString(c.texts, -1),
	)
	for _, word := range slices.Compact(slices.Sorted(slices.Values(words))) {
		if len(word) < minQuotedName || !strings.ContainsFunc(word, unicode.IsDigit) {
			continue
		}
		if key := r.scratch.resolve(word).Key; key != "" {
			c.Mentions, c.NamesPayment = append(c.Mentions, key), true
		} else if isRow[word] {
			c.Mentions = append(c.Mentions, word)
		}
	}
}

// suggestSets lists the sets among the candidates that no other suggestion has.
func (r *run) suggestSets(all []candidate, list *suggestionList) {
	isRow, byPosition := map[string]bool{}, map[position][]candidate{}
	for _, c := range all {
		isRow[c.Name] = true
	}
	for _, c := range all {
		if !list.isTaken[c.breakID] && (c.payment == nil || !list.isTaken[c.payment.id]) {
			r.findMentions(&c, isRow)
			byPosition[c.at] = append(byPosition[c.at], c)
		}
	}
	for _, open := range byPosition {
		items := make([]setmatch.Item, len(open))
		for i, c := range open {
			items[i] = c.Item
		}
		for number, set := range setmatch.Suggest(items) {
			var rows, payments []candidate
			for _, i := range set.Items {
				if open[i].HasRows {
					rows = append(rows, open[i])
				} else {
					payments = append(payments, open[i])
				}
			}
			list.addSet(strconv.Itoa(number), set, rows, payments)
		}
	}
}

func (l *suggestionList) addSet(number string, set setmatch.Set, rows, payments []candidate) {
	first := rows[0]
	if len(rows) == 1 && len(payments) == 1 && first.payment == nil { // One row of one payment needs no set.
		if p := payments[0].payment; !isoxml.AreOtherAccounts(first.payee, p.payee) {
			l.add(first.breakID, first.day, move{Place: first.at.place, Amount: amount{first.Rows, first.at.currency}}, p.id, p.instance)
		}
		return
	}
	isOfDay := false
	for _, row := range rows {
		isOfDay = l.count(row.day) || isOfDay
	}
	if !isOfDay {
		return
	}
	store := func(minor int64, item ops.DayItem) {
		item.Text = number
		l.into.list(move{first.at.place, categorySuggestedSet, amount{minor, first.at.currency}}, item)
	}
	for _, row := range rows {
		store(row.Rows, ops.DayItem{Break: row.breakID})
	}
	for _, c := range payments {
		store(c.Payment, ops.DayItem{Reference: c.payment.id, InstanceKey: c.payment.instance})
	}
	if !set.IsChargeGuessed {
		store(set.Charge, ops.DayItem{})
	}
}

// SuggestedSets returns the sets of a break's day, rail and currency whose breaks are all open, up to a number of breaks. That of the
// break itself comes first. The charge of a set is empty if an operator must name it. The break must have an item.
func SuggestedSets(ctx context.Context, store *ops.Store, of ops.BreakCase, limit int) (sets []SetRequest, _ error) {
	items, err := suggestedItems(ctx, ops.NewDays(store), of, categorySuggestedSet)
	if err != nil {
		return nil, err
	}
	var numbers []string
	byNumber := map[string][]ops.DayItem{}
	for _, item := range items {
		if item.Break == of.ID {
			numbers = slices.Insert(numbers, 0, item.Text)
		} else if byNumber[item.Text] == nil {
			numbers = append(numbers, item.Text)
		}
		byNumber[item.Text] = append(byNumber[item.Text], item)
	}
	for _, number := range numbers {
		set, ids := setOfItems(byNumber[number])
		delete(byNumber, number)
		if len(ids) == 0 || len(ids) > limit {
			continue
		}
		if set.Breaks, err = ops.NewBreakCases(store).Find(ctx, ids); err != nil {
			return nil, err
		}
		isClosed := func(c ops.BreakCase) bool { return c.State != ops.BreakOpen || c.Break.Item == nil }
		if len(set.Breaks) == len(ids) && !slices.ContainsFunc(set.Breaks, isClosed) {
			sets, limit = append(sets, set), limit-len(ids)
		}
	}
	return sets, nil
}

func setOfItems(items []ops.DayItem) (set SetRequest, breakIDs []string) {
	for _, item := range items {
		switch {
		case item.Break != "":
			breakIDs = append(breakIDs, item.Break)
		case item.Reference != "":
			set.Payments = append(set.Payments, item.Reference)
		default:
			set.Charge = item.Amount
		}
	}
	return set, breakIDs
}
