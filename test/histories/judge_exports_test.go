//go:build integration || slow

package histories

import (
	"encoding/csv"
	"maps"
	"slices"
	"strings"
	"time"
)

// readTable returns the rows of a CSV export, each by its headings.
func (w *world) readTable(path string) (rows []map[string]string) {
	got := w.hub.get(operator, path)
	lines, err := csv.NewReader(strings.NewReader(got.body)).ReadAll()
	if !got.ok() || err != nil {
		w.fail(books, "an export cannot be read", nil, "%s: %s", path, got)
		return nil
	}
	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, heading := range lines[0] {
			row[heading] = line[i]
		}
		rows = append(rows, row)
	}
	return rows
}

func signedCents(text, currency string) cents {
	size, isNegative := strings.CutPrefix(text, "-")
	switch {
	case size == "":
		return 0
	case isNegative:
		return -inDollars(parseCents(size), currency)
	}
	return inDollars(parseCents(size), currency)
}

// judgeExportedFees compares the export of payments with the journals' income.
func (w *world) judgeExportedFees(income cents) {
	var exported cents
	for _, row := range w.readTable("/api/v1/transfers.csv?anyTenant=greenbank") {
		exported += signedCents(row["feeIncome"], row["feeIncomeCurrency"])
	}
	if exported != income {
		w.fail(books, "the exported fees differ from the journal", nil, "they are %s, and it has %s", exported, income)
	}
}

// sign signs a day, and waits for a reconciliation that the hub has started by itself.
func (w *world) sign(day string) (problem string) {
	within(time.Minute, func() bool {
		problem = w.hub.act("/day-closes/greenbank/"+day+"/sign", object{})
		return !strings.Contains(problem, "is still running")
	})
	return problem
}

// judgeReports signs the days in their order, as far as none is missing, and compares the reports of each with the journals up to it.
func (w *world) judgeReports() {
	journal := map[string]cents{}
	for _, day := range w.days {
		path := "/api/v1/day-closes/greenbank/" + day
		var shown struct{ State, Obstacle string }
		if w.hub.get(operator, path).into(&shown); strings.HasSuffix(shown.Obstacle, "is not reconciled") {
			return
		}
		if shown.State != "SIGNED" {
			if problem := w.sign(day); problem != "" {
				w.fail(books, "a day cannot be signed", nil, "%s: %s", day, problem)
				return
			}
		}
		within(time.Minute, func() bool { return w.hub.get(operator, path+"/positions.csv?report=ages").ok() })
		for _, line := range w.readTable(path + "/journal.csv") {
			journal[line["account"]] += signedCents(line["debit"], line["currency"]) - signedCents(line["credit"], line["currency"])
		}
		balances := map[string]cents{}
		for _, row := range w.readTable(path + "/positions.csv?report=trial-balance") {
			amount := func(column string) cents { return signedCents(row[column], row["currency"]) }
			balances[row["account"]] += amount("debit") - amount("credit")
			journal[row["account"]] += amount("openingFloat")
		}
		if !maps.Equal(balances, journal) {
			w.fail(books, "the trial balance differs from the journals", nil, "on %s it has %v, and they have %v", day, balances, journal)
		}
		items := w.readTable(path + "/positions.csv?report=ages")
		if slices.ContainsFunc(items, func(row map[string]string) bool { return row["transactionId"] == "not itemised" }) {
			w.fail(books, "the aged items differ from the journals", nil, "on %s they are %v", day, items)
		}
	}
}
