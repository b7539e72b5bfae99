package ops

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
)

const (
	// mostNamed bounds the payments that one lookup reads, before those that the viewer may not find that way are dropped.
	mostNamed = 100
	// lastRune sorts after every text that begins with the same characters.
	lastRune = "\U0010FFFF"
)

// searchPayments looks for payments and requests by an id or its beginning, by a phone number, by a receipt in a longer text, and by
// their amount.
func (s *Store) searchPayments(ctx context.Context, text string, found *Found) error {
	if _, id, typed := strings.Cut(text, ":"); typed && partyLike(text) {
		text = id
	}
	if key := operationKey.FindStringSubmatch(text); key != nil {
		text = key[1]
	}
	all, err := searchNames(ctx, s, strings.TrimSpace(text))
	if err != nil {
		return err
	}
	quoted, err := searchReceipts(ctx, s, receiptsIn(text))
	if err != nil {
		return err
	}
	all = append(all, quoted...)
	for _, amount := range amountsOf(text) {
		for _, requests := range []bool{false, true} {
			filter := TransferFilter{Requests: requests, Amount: amount.Value, Currency: amount.Currency}
			page, err := s.Transfers(ctx, filter, Page{Limit: mostFound})
			if err != nil {
				return err
			}
			all = append(all, page.Items...)
		}
	}
	slices.SortFunc(all, func(a, b Transfer) int {
		return cmp.Or(cmp.Compare(b.StartedAt, a.StartedAt), cmp.Compare(b.InstanceKey, a.InstanceKey))
	})
	for _, t := range slices.CompactFunc(all, func(a, b Transfer) bool { return a.InstanceKey == b.InstanceKey }) {
		into := &found.Transfers
		if t.Request {
			into = &found.Requests
		}
		if len(*into) < mostFound {
			*into = append(*into, t)
		}
	}
	return nil
}

var operationKey = regexp.MustCompile(`^([0-9a-f-]{36}):`)

// partyLike reports whether a text is a party as lists write it: type:id.
func partyLike(text string) bool {
	kind, _, _ := strings.Cut(text, ":")
	return kind != "" && strings.Trim(kind, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") == ""
}

// searchNames finds the payments with a name that is a text, begins with it, or is the same phone number.
func searchNames(ctx context.Context, s *Store, text string) ([]Transfer, error) {
	lower, spellings := lowerASCII(text), phoneSpellings(text)
	var keys nameLookups
	keys.anyCase("% = ? ORDER BY instance_key DESC", mostNamed, lower)
	if len(text) >= shortest {
		keys.anyCase("% > ? AND % < ? ORDER BY %", mostNamed, lower, lower+lastRune)
	}
	if spellings != nil {
		var phone condition
		phone.among("name", spellings)
		keys.add(phone.text[0]+" ORDER BY instance_key DESC", mostNamed, phone.args...)
	}
	matches := func(name string) bool {
		begins := len(text) >= shortest && strings.HasPrefix(lowerASCII(name), lower)
		return begins || lowerASCII(name) == lower || slices.Contains(spellings, name)
	}
	found, err := keys.payments(ctx, s)
	return slices.DeleteFunc(found, func(t Transfer) bool { return !t.mayBeFoundBy(ctx, matches) }), err
}

// searchReceipts finds the payments that have one of some receipts, which are in lower case. An SMS also has phone numbers and accounts,
// which must not find the other payments of the same customer.
func searchReceipts(ctx context.Context, s *Store, receipts []string) ([]Transfer, error) {
	if len(receipts) == 0 {
		return nil, nil
	}
	var keys nameLookups
	for _, receipt := range receipts {
		keys.anyCase("% = ? ORDER BY instance_key DESC", mostFound, receipt)
	}
	matches := func(name string) bool { return slices.Contains(receipts, lowerASCII(name)) }
	found, err := keys.payments(ctx, s)
	return slices.DeleteFunc(found, func(t Transfer) bool {
		known := append(t.receipts(), providerReferences(t.Payment)...)
		return !slices.ContainsFunc(known, matches) || !t.mayBeFoundBy(ctx, matches)
	}), err
}

// nameLookups are bounded index lookups in payment_names.
type nameLookups struct {
	queries []string
	args    []any
}

func (l *nameLookups) add(where string, limit int, args ...any) {
	l.queries = append(l.queries, "SELECT instance_key FROM (SELECT instance_key FROM payment_names WHERE "+where+" LIMIT ?) AS named")
	l.args = append(append(l.args, args...), limit)
}

// anyCase adds a lookup in which % stands for the name in lower case. It reads the primary key and the index payment_names_lower.
func (l *nameLookups) anyCase(where string, limit int, args ...any) {
	l.add(strings.ReplaceAll(where, "%", "name"), limit, args...)
	l.add("name <> lower(name) AND "+strings.ReplaceAll(where, "%", "lower(name)"), limit, args...)
}

func (l *nameLookups) condition() (c condition) {
	c.where("instance_key IN ("+strings.Join(l.queries, " UNION ")+")", l.args...)
	return c
}

func (l *nameLookups) payments(ctx context.Context, s *Store) ([]Transfer, error) {
	found, err := list(ctx, s, transferList, l.condition(), Page{Limit: mostNamed})
	return found.Items, err
}

// lowerASCII is lower() as both databases apply it to names.
func lowerASCII(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'A' && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, text)
}
