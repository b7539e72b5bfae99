package bankmodel

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// Payment is a deposit or a single payout of the first day. Its cents are negative for a payout.
type Payment struct {
	Receipt string
	Cents   int64
}

// Manners say how a bank books single payments.
type Manners struct {
	// Prefix and Suffix surround each receipt. With InText that is in the description, beside the bank's own id.
	Prefix, Suffix string
	InText         bool
	// Mistake is what it first books of one payout: none, twice, more or less. A later entry corrects that, and may name the payout.
	Mistake         string
	NamesCorrection bool
	// Settlement is none if each deposit has a row. Otherwise one row has them all less a [SettlementFee], and is listed or bare.
	Settlement string
}

// SettlementFee is what a bank keeps of a net settlement, in cents. Its statements do not say so.
const SettlementFee = 1_50

// DrawManners returns any combination.
func DrawManners(random *rand.Rand) Manners {
	return Manners{
		Prefix: Pick(random, "", "IMPS-", "FT"), Suffix: Pick(random, "", `\HQB`, "/001"), InText: Pick(random, false, false, true),
		Mistake: Pick(random, "none", "twice", "more", "less"), NamesCorrection: Pick(random, false, true),
		Settlement: Pick(random, "none", "listed", "bare"),
	}
}

// DrawPayments returns three payouts and three deposits, whose amounts differ.
func DrawPayments(random *rand.Rand) (all []Payment) {
	for i := range int64(6) {
		cents := (i+1)*100_00 + random.Int64N(50_00)
		if i < 3 {
			cents = -cents
		}
		all = append(all, Payment{fmt.Sprint(400_412_345_600 + i), cents})
	}
	return all
}

// Template is that of a layout which finds the receipts in the bank's references; empty if they need none.
func (m Manners) Template() string {
	if m.InText || m.Prefix+m.Suffix == "" {
		return ""
	}
	return m.Prefix + "{ref}" + m.Suffix
}

func (m Manners) entryOf(p Payment, cents int64) Entry {
	printed := m.Prefix + p.Receipt + m.Suffix
	if m.InText {
		return Entry{Text: "Transfer " + printed, Cents: cents}
	}
	return Entry{Reference: printed, Cents: cents}
}

// Book returns the entries of all days, oldest first. The first payment must be a payout.
func (m Manners) Book(payments []Payment, random *rand.Rand) (entries []Entry) {
	settlement := Entry{Day: 1, Cents: -SettlementFee, Text: "Settlement"}
	for _, p := range payments {
		if p.Cents < 0 || m.Settlement == "none" {
			entries = append(entries, m.entryOf(p, p.Cents))
			continue
		}
		if settlement.Cents += p.Cents; m.Settlement == "listed" {
			settlement.Text = strings.Join([]string{settlement.Text, p.Receipt}, " ")
		}
	}
	if m.Settlement != "none" {
		entries = append(entries, settlement)
	}
	payout := payments[0]
	excess := map[string]int64{"twice": payout.Cents, "more": -9_00, "less": 9_00}[m.Mistake]
	if m.Mistake == "twice" {
		entries = append(entries, entries[0])
	} else {
		entries[0].Cents += excess
	}
	correction := Entry{Text: "Correction", Cents: -excess}
	if m.NamesCorrection {
		correction = m.entryOf(payout, -excess)
	}
	if correction.Day = random.IntN(Days); excess != 0 {
		entries = append(entries, correction)
	}
	return withCharges(entries)
}

// withCharges gives each day a charge, so that no day can be missing unnoticed. It then orders and numbers the entries.
func withCharges(entries []Entry) []Entry {
	for day := range Days {
		entries = append(entries, Entry{Day: day, Cents: -7, IsCharge: true})
	}
	slices.SortStableFunc(entries, func(a, b Entry) int { return a.Day - b.Day })
	for i := range entries {
		entries[i].ID = fmt.Sprintf("BK%06d", i)
	}
	return entries
}
