package ops

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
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
	all, err := s.searchNames(ctx, strings.TrimSpace(text))
	if err != nil {
		return err
	}
	quoted, err := s.searchReceipts(ctx, receiptsIn(text))
	if err != nil {
		return err
	}
	all = append(all, quoted...)
	for _, amount := range amountsOf(text) {
		equal, err := s.searchAmount(ctx, amount)
		if err != nil {
			return err
		}
		all = append(all, equal...)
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

// searchAmount reads the index payments_amount, unless the currency or the viewer's tenants have few payments.
func (s *Store) searchAmount(ctx context.Context, amount contract.Amount) (all []Transfer, err error) {
	for _, kind := range []string{kindTransfer, kindRequest} {
		var filter paymentCondition
		filter.where("kind = ? AND amount_sorted = ?", kind, sortedAmount(amount.Value))
		filter.indexed(amount.Currency, "currency")
		filter.ofFewPayments(ctx)
		c, err := filter.plan(ctx, s, "amount")
		if err != nil {
			return nil, err
		}
		found, err := list(ctx, s, transferList, c, Page{Limit: mostNamed, Sort: "amount"})
		if err != nil {
			return nil, err
		}
		all = append(all, found.Items...)
	}
	return all, nil
}

// searchNames finds the payments with a name that is a text, begins with it, or is the same phone number.
func (s *Store) searchNames(ctx context.Context, text string) ([]Transfer, error) {
	lower, spellings := lowerASCII(text), phoneSpellings(text)
	var cased, keys nameLookups
	cased.add(equalInAnyCase, mostNamed, lower)
	if len(text) >= shortest {
		cased.add(beginsInAnyCase, mostNamed, lower, lower+lastRune)
		// The names of other tenants may fill that lookup, so the usual cases are also looked up among the viewer's own.
		for _, prefix := range slices.Compact([]string{lower, text, strings.ToUpper(text)}) {
			keys.add("name > ? AND name < ? ORDER BY name", mostNamed, prefix, prefix+lastRune)
		}
	}
	names, err := cased.names(ctx, s)
	if err != nil {
		return nil, err
	}
	own, err := s.ownPayments(ctx)
	if err != nil {
		return nil, err
	}
	keys.addEqual(own, mostNamed, lower)
	phones, err := s.namesInUse(ctx, slices.Compact(slices.Sorted(slices.Values(spellings))))
	if err != nil {
		return nil, err
	}
	// A lookup for one name ends after its newest payments, and one for several sorts them all. SQLite limits the lookups of a query.
	const mostLookups = 20
	for _, phone := range phones[:min(len(phones), mostLookups)] {
		keys.addEqual(own, mostNamed, phone)
	}
	if names = append(names, phones[min(len(phones), mostLookups):]...); len(names) > 0 {
		keys.addEqual(own, mostNamed, names...)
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
func (s *Store) searchReceipts(ctx context.Context, receipts []string) ([]Transfer, error) {
	if len(receipts) == 0 {
		return nil, nil
	}
	var cased, keys nameLookups
	for _, receipt := range receipts {
		cased.add(equalInAnyCase, mostFound, receipt)
	}
	names, err := cased.names(ctx, s)
	if err != nil {
		return nil, err
	}
	own, err := s.ownPayments(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range append(names, receipts...) {
		keys.addEqual(own, mostFound, name)
	}
	matches := func(name string) bool { return slices.Contains(receipts, lowerASCII(name)) }
	found, err := keys.payments(ctx, s)
	return slices.DeleteFunc(found, func(t Transfer) bool {
		known := append(t.receipts(), providerReferences(t.Payment)...)
		return !slices.ContainsFunc(known, matches) || !t.mayBeFoundBy(ctx, matches)
	}), err
}

// The conditions of lookups that read the index payment_names_lower, which has only the names with a capital.
const (
	equalInAnyCase  = "name <> lower(name) AND lower(name) = ? ORDER BY instance_key DESC"
	beginsInAnyCase = "name <> lower(name) AND lower(name) > ? AND lower(name) < ? ORDER BY lower(name)"
)

// nameLookups are bounded index lookups in payment_names. Their results are read before they are used. PostgreSQL overestimates them,
// and would read all payments for a join.
type nameLookups struct {
	queries []string
	args    []any
}

func (l *nameLookups) add(where string, limit int, args ...any) {
	l.queries = append(l.queries, "SELECT * FROM (SELECT name, instance_key FROM payment_names WHERE "+where+" LIMIT ?) AS named")
	l.args = append(append(l.args, args...), limit)
}

// addEqual looks for the newest payments with one of some names. own is the result of [Store.ownPayments], without which a small tenant
// would read all of another one's payments with that name.
func (l *nameLookups) addEqual(own fewPayments, limit int, names ...string) {
	const newestFirst = " ORDER BY instance_key DESC"
	var named condition
	named.among("name", names)
	if own.keys == "" {
		l.add(named.text[0]+newestFirst, limit, named.args...)
		return
	}
	l.queries = append(l.queries, "SELECT * FROM ("+own.namesOfKeys(named.text[0])+newestFirst+" LIMIT ?) AS named")
	l.args = slices.Concat(l.args, []any{own.keys}, named.args, []any{limit})
}

func (l *nameLookups) sql() string { return strings.Join(l.queries, " UNION ALL ") }

// names returns the names as they are stored, of any tenant. They serve only for a further lookup, which is limited to the viewer's.
func (l *nameLookups) names(ctx context.Context, s *Store) (names []string, err error) {
	err = s.each(context.WithValue(ctx, tenantsKey{}, nil), l.sql(), l.args, func(r row) error {
		var name string
		err := r.Scan(&name, new(int64))
		names = append(names, name)
		return err
	})
	slices.Sort(names)
	return slices.Compact(names), err
}

func (l *nameLookups) payments(ctx context.Context, s *Store) ([]Transfer, error) {
	var keys []any
	err := s.each(ctx, l.sql(), l.args, func(r row) error {
		var key int64
		err := r.Scan(new(string), &key)
		keys = append(keys, key)
		return err
	})
	if err != nil || len(keys) == 0 {
		return nil, err
	}
	var c condition
	c.where("instance_key IN (?"+strings.Repeat(", ?", len(keys)-1)+")", keys...)
	found, err := list(ctx, s, transferList, c, Page{Limit: mostNamed})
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
