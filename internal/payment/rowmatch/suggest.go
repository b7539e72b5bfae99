package rowmatch

import (
	"cmp"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
)

// Expected is a movement that no row has: the debit of a payout, or the credit of one that was rejected and debited.
type Expected struct {
	// Operation is the payout's reference.
	Operation string
	// Amount is negative for a debit.
	Amount money.Amount
}

// Suggest returns, for each unmatched row of an account, the operation that it resembles, or "". The amounts are always equal, and each
// movement is suggested once. A debit needs the beginning of the reference. A credit needs the reference in its text, or else there
// must be as many credits of its amount as are expected.
func Suggest(rows []Row, expected []Expected) []string {
	byBeginning, isOpen := map[string][]Expected{}, map[Expected]bool{}
	for _, e := range expected {
		beginning := Cut(e.Operation, MinCutLength)
		byBeginning[beginning], isOpen[e] = append(byBeginning[beginning], e), true
	}
	suggested, credits := make([]string, len(rows)), map[money.Amount][]int{}
	for i, row := range rows {
		e := Expected{cmp.Or(Identify(row).Operation, completeCut(row, byBeginning)), row.Amount}
		switch {
		case isOpen[e]:
			suggested[i], isOpen[e] = e.Operation, false
		case e.Operation == "" && row.Amount.IsPositive():
			credits[row.Amount] = append(credits[row.Amount], i)
		}
	}
	byAmount := map[money.Amount][]string{}
	for _, e := range expected {
		if isOpen[e] {
			byAmount[e.Amount] = append(byAmount[e.Amount], e.Operation)
		}
	}
	for amount, indexes := range credits {
		if len(indexes) != len(byAmount[amount]) {
			continue
		}
		for n, i := range indexes {
			suggested[i] = byAmount[amount][n]
		}
	}
	return suggested
}

// completeCut returns the only operation whose short reference begins with one of a row's references, or "".
func completeCut(row Row, byBeginning map[string][]Expected) (operation string) {
	for _, reference := range row.References {
		if !MayBeCut(reference) {
			continue
		}
		cut := strings.ToLower(reference)
		for _, e := range byBeginning[cut[:MinCutLength]] {
			if Cut(e.Operation, len(cut)) != cut {
				continue
			}
			if operation != "" && operation != e.Operation {
				return ""
			}
			operation = e.Operation
		}
	}
	return operation
}
