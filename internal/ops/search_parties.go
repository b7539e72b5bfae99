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
func (s *Store) takeHolder(ctx context.Context, f *PaymentFilter) (string, error) {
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

// ofHolder requires a payer or payee whose name has words that begin with a folded name.
func (c *paymentCondition) ofHolder(s *Store, name string) {
	const named = "SELECT instance_key FROM payment_names WHERE name >= ? AND name < ?"
	bounds := []any{holderName + name, holderName + name + lastRune}
	c.where("instance_key"+s.amongResults(named), bounds...)
	c.lookups = append(c.lookups, lookup{query: named + " ORDER BY name", args: bounds})
}

// OfHolder returns the latest few payments of a payer or payee whose name has words that begin with a text. Names are personal data, so
// the caller checks who is searching.
func (p PaymentRecords) OfHolder(ctx context.Context, text string) ([]Transfer, error) {
	name := strings.Join(foldName(text), " ")
	if len(name) < shortestName {
		return nil, nil
	}
	const newest = "SELECT instance_key FROM payment_names WHERE name >= ? AND name < ? ORDER BY instance_key DESC LIMIT 1000"
	var c paymentCondition
	c.where("kind = ?", kindTransfer)
	c.leadByKeys(p.store.amongResults(newest), holderName+name, holderName+name+lastRune)
	found, err := list(ctx, p.store, transferList, c.condition, Page{Limit: mostNamed})
	visible := slices.DeleteFunc(found.Items, func(t Transfer) bool { return !t.isVisible(ctx) })
	return visible[:min(len(visible), mostFound)], err
}
