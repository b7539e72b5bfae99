package ops

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

var phoneLike = regexp.MustCompile(`^\(?\+?\d[\d\p{Zs}()./-]{5,22}\d$`)

// phoneSpellings returns the forms in which payments may have stored a phone number, or nil if the text is none. A national number
// does not name its country, so it gets every calling code.
func phoneSpellings(text string) []string {
	if !phoneLike.MatchString(text) {
		return nil
	}
	digits := strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return r
		}
		return -1
	}, strings.Replace(text, "(0)", "", 1))
	const shortestNumber, longestCode = 7, 3
	number := strings.TrimLeft(digits, "0")
	if len(number) < shortestNumber {
		return nil
	}
	spellings := []string{digits, number, "+" + number, "0" + number, "00" + number}
	if !strings.HasPrefix(digits, "0") || strings.HasPrefix(digits, "00") { // it may begin with a calling code
		for code := 1; code <= min(longestCode, len(number)-shortestNumber); code++ {
			spellings = append(spellings, "0"+number[code:])
		}
	}
	if strings.Contains(text, "+") || strings.HasPrefix(digits, "00") {
		return spellings
	}
	for code := 1; code < 1000; code++ {
		spellings = append(spellings, strconv.Itoa(code)+number, "+"+strconv.Itoa(code)+number)
	}
	return spellings
}

// holderName begins the names by which a payment is found for the name of a party. No id has a control character.
const holderName = "\x1fname "

// foldName returns the words of a name in lower case and without accents.
func foldName(name string) []string {
	plain := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) || r == '\'' || r == '’' {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(name))
	return strings.FieldsFunc(plain, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// holderNames lets a payment be found by a party's name, from each of its first few words on.
func holderNames(holders ...string) (names []string) {
	const mostWords = 4
	for _, holder := range holders {
		words := foldName(holder)
		for i := range min(len(words), mostWords) {
			names = append(names, holderName+strings.Join(words[i:], " "))
		}
	}
	return names
}

const shortestName = 3

// takeHolder returns the party of a filter as a folded name, and removes it there, if no payment has it as an identifier.
func (s *Store) takeHolder(ctx context.Context, f *TransferFilter) (string, error) {
	name := strings.Join(foldName(f.PartyID), " ")
	if !f.ByHolder || len(name) < shortestName || !strings.ContainsFunc(name, unicode.IsLetter) {
		return "", nil
	}
	if used, err := s.namesInUse(ctx, []string{f.PartyID}); err != nil || len(used) > 0 {
		return "", err
	}
	f.PartyID = ""
	return name, nil
}

// ofHolder requires a payer or payee whose name has words that begin with a folded name. A frequent name is tested in list order, because
// reading all of its payments takes longer as the history grows.
func (c *paymentCondition) ofHolder(ctx context.Context, s *Store, name string) error {
	const named = "SELECT instance_key FROM payment_names WHERE name >= ? AND name < ?"
	all := lookup{query: named + " ORDER BY name", args: []any{holderName + name, holderName + name + lastRune}}
	c.lookups = append(c.lookups, all)
	names, err := s.frequentHolders(ctx, all)
	if len(names) > 0 {
		hasName, args := hasOneOf(names)
		c.where(hasName, args...)
	} else {
		c.where("instance_key"+s.amongResults(named), all.args...)
	}
	return err
}

// frequentHolders returns the names in the range of a lookup, if testing the payments for each of them would soon fill a page.
func (s *Store) frequentHolders(ctx context.Context, all lookup) (names []string, err error) {
	const mostNames = 200
	if _, isSelective, err := all.keys(ctx, s); err != nil || isSelective {
		return nil, err
	}
	// Each step is one lookup in the index, however many payments a name has.
	const distinct = `WITH RECURSIVE found (holder) AS (SELECT min(name) FROM payment_names WHERE name >= ? AND name < ?
		UNION ALL SELECT (SELECT min(name) FROM payment_names WHERE name > holder AND name < ?) FROM found WHERE holder IS NOT NULL)
		SELECT holder FROM found WHERE holder IS NOT NULL`
	from, to := all.args[0], all.args[1]
	err = s.each(forAllTenants(ctx), distinct+limitClause(mostNames+1), []any{from, to, to}, func(r row) error {
		names = append(names, "")
		return r.Scan(&names[len(names)-1])
	})
	if err != nil || len(names) == 0 || len(names) > mostNames {
		return nil, err
	}
	if isFrequent, err := s.areFrequent(ctx, names, frequencySample/len(names)); err != nil || !isFrequent {
		return nil, err
	}
	return names, nil
}

// OfHolder returns the latest few payments of a payer or payee whose name has words that begin with a text. Names are personal data, so
// the caller checks who is searching.
func (p PaymentRecords) OfHolder(ctx context.Context, text string) ([]Transfer, error) {
	name := strings.Join(foldName(text), " ")
	if len(name) < shortestName {
		return nil, nil
	}
	var filter paymentCondition
	filter.where("kind = ?", kindTransfer)
	if err := filter.ofHolder(ctx, p.store, name); err != nil {
		return nil, err
	}
	filter.ofFewPayments(ctx)
	c, err := filter.plan(ctx, p.store, "")
	if err != nil {
		return nil, err
	}
	found, err := list(ctx, p.store, transferList, c, Page{Limit: mostNamed})
	visible := slices.DeleteFunc(found.Items, func(t Transfer) bool { return !t.isVisible(ctx) })
	return visible[:min(len(visible), mostFound)], err
}
