package reconcile

import (
	"archive/zip"
	"encoding/csv"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
)

const chargeLimit = 5_00

// withoutRows are payouts of 10.00 that have no row on a statement which agrees.
var withoutRows = map[string]contract.State{
	"FT26REJECTED1": contract.Aborted, "FT26DOUBT1": contract.InDoubt, "FT26OPEN1": contract.Reserved,
}

// agreeing returns two payouts and a collection with their rows, and the payouts of withoutRows.
func agreeing(random *rand.Rand) (*world, []providerRow) {
	w := &world{rail: releasedScheme, limits: typeLimits{"charge": {"USD": usd(chargeLimit).Decimal()}}}
	var rows []providerRow
	for i, sign := range []int64{-1, 1, -1} {
		row := providerRow{reference: fmt.Sprint("FT26AAA00", i), cents: sign * (2*chargeLimit + random.Int64N(900_00))}
		p := w.pay(row.reference, contract.Committed, "1h", "1h")
		p.Amount, rows = usd(sign*row.cents).Decimal(), append(rows, row)
		if sign < 0 {
			p.PayeeTenant, p.Details.Payee = "", ops.TransferParty{}
			w.post(row.reference+":book", "a", row.cents, "1h")
			continue
		}
		p.PayeeTenant, p.Details = "green", ops.TransferDetails{Payee: ops.TransferParty{Account: "a"}, Movements: []ops.Movement{{
			Operation: contract.OpBook, Key: row.reference + ":book", Result: contract.Result{Outcome: contract.Done, Source: contract.SourceScheme},
		}}}
		w.post(row.reference+":credit", "a", row.cents, "1h")
	}
	for reference, state := range withoutRows {
		p := w.pay(reference, state, "1h", "1h")
		p.PayeeTenant, p.Details.Payee = "", ops.TransferParty{}
	}
	return w, rows
}

// changesOf returns the rows after each single change of their money. None is a charge within the limit.
func changesOf(rows []providerRow, random *rand.Rand) map[string][]providerRow {
	all := map[string][]providerRow{}
	add := func(name string, more ...providerRow) { all[name] = slices.Concat(rows, more) }
	i := random.IntN(len(rows))
	change := func(name string, cents int64, kind string) {
		all[name] = slices.Clone(rows)
		all[name][i].cents, all[name][i].kind = cents, kind
	}
	row, large := rows[i], chargeLimit+1+random.Int64N(3)*random.Int64N(90_000_00)
	all["a missing row"] = slices.Delete(slices.Clone(rows), i, i+1)
	change("a cent more", row.cents+1, "")
	for _, kind := range []string{"", "charge", "sweep", "reversal"} {
		change("another amount as "+kind, row.cents*10, kind)
		change("the other direction as "+kind, -row.cents, kind)
		add("a second row as "+kind, providerRow{row.reference, row.cents, kind})
		add("a return as "+kind, providerRow{row.reference, -row.cents, kind})
		add("a further amount as "+kind, providerRow{row.reference, -large, kind})
		add("unknown money out as "+kind, providerRow{"UNKNOWN77", -large, kind})
		add("unknown money in as "+kind, providerRow{"UNKNOWN77", large, kind})
		for reference, state := range withoutRows {
			add(fmt.Sprint("money out for ", state, " as ", kind), providerRow{reference, -10_00 - large, kind})
			add(fmt.Sprint("a credit for ", state, " as ", kind), providerRow{reference, 10_00, kind})
		}
	}
	add("the debit of a rejected payout", providerRow{"FT26REJECTED1", -10_00, ""})
	add("the debit of a payout in doubt", providerRow{"FT26DOUBT1", -10_00, ""})
	add("two debits of an open payout", providerRow{"FT26OPEN1", -10_00, ""}, providerRow{"FT26OPEN1", -10_00, ""})
	for _, reference := range []string{"000000", "UNKNOWN77", row.reference} {
		add("a pair under "+reference, providerRow{reference, -large, ""}, providerRow{reference, large, ""})
	}
	return all
}

// fileWriters returns a writer for each format. The balances of its files follow from their rows, as on a real statement.
func fileWriters(t *testing.T, offered *rail.Statement) map[string]func([]providerRow) string {
	const opening = 9_000_000_00
	writers := map[string]func([]providerRow) string{}
	for name := range statementFormats {
		writers[name] = func(rows []providerRow) string { return (&provider{opening, rows}).statement(name, 0) }
	}
	for _, name := range []string{"camt.053", "mt940"} {
		writers["a zip of "+name+" pages"] = func(rows []providerRow) string {
			var content strings.Builder
			archive, bank := zip.NewWriter(&content), &provider{balance: opening}
			for i := range rows {
				member, err := archive.Create(fmt.Sprint(i))
				must(t, err)
				bank.rows = rows[i : i+1]
				fmt.Fprint(member, bank.statement(name, 0))
			}
			must(t, archive.Close())
			return content.String()
		}
	}
	writers["camt.052"] = func(rows []providerRow) string {
		return strings.NewReplacer("BkToCstmrStmt", "BkToCstmrAcctRpt", "Stmt", "Rpt").Replace(writers["camt.053"](rows))
	}
	writers["a rail's"] = func(rows []providerRow) string {
		kinds := map[string]rail.MovementKind{"": "payment", "charge": "charge", "sweep": "transfer", "reversal": "reversal"}
		*offered = rail.Statement{Opening: usd(opening), Closing: usd(opening)}
		for _, r := range rows {
			offered.Movements = append(offered.Movements, rail.Movement{Kind: kinds[r.kind], Reference: r.reference, Amount: usd(r.cents)})
			offered.Closing.Minor += r.cents
		}
		return fromRail
	}
	writers["xlsx"] = func(rows []providerRow) string {
		records, err := csv.NewReader(strings.NewReader(writers["debit and credit"](rows))).ReadAll()
		must(t, err)
		book := excelize.NewFile()
		defer book.Close()
		for i := range records {
			must(t, book.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &records[i]))
		}
		content, err := book.WriteToBuffer()
		must(t, err)
		return content.String()
	}
	return writers
}

func TestAStatementWithChangedMoneyIsNeverClean(t *testing.T) { changeMoney(t, 0) }

func changeMoney(t *testing.T, round uint64) {
	var offered rail.Statement
	random, writers := rand.New(rand.NewPCG(testkit.Seed(t), round)), fileWriters(t, &offered)
	for _, format := range slices.Sorted(maps.Keys(writers)) {
		w, rows := agreeing(random)
		expectClean := func(want bool, change, content string) {
			w.offered = offered
			r, err := w.try(t, content)
			if clean := err == nil && r.result.Breaks == 0; clean != want {
				t.Errorf("%s with %s has the breaks %q and the error %v:\n%.2000q", format, change, w.found, err, content)
			}
		}
		write := writers[format]
		expectClean(true, "no change", write(rows))
		expectClean(true, "a payout in transit", write(append(slices.Clone(rows), providerRow{"FT26OPEN1", -10_00, ""})))
		expectClean(true, "a rejected payout that is credited back",
			write(slices.Concat(rows, []providerRow{{"FT26REJECTED1", -10_00, ""}, {"FT26REJECTED1", 10_00, "reversal"}})))
		if !strings.HasPrefix(format, "mojaloop") { // a switch takes no charges
			charges := []providerRow{{rows[0].reference, -chargeLimit, "charge"}, {"CH001", -1, "charge"}}
			expectClean(true, "charges within the limit", write(slices.Concat(rows, charges)))
		}
		for change, changed := range changesOf(rows, random) {
			expectClean(false, change, write(changed))
		}
		if write, isText := statementFormats[format]; isText {
			content := (&provider{9_000_000_00, rows}).statement(format, 0)
			expectClean(false, "another currency", strings.ReplaceAll(content, "USD", "EUR"))
			slipped := (&provider{9_000_000_00, rows}).statement(format, 1)
			expectClean(slipped == content, "another closing balance", slipped)
			expectClean(write.head("1", "2") == write.head("3", "2"), "another opening balance",
				strings.Replace(strings.Replace(content, "9000000.00", "9000001.00", 1), "9000000,00", "9000001,00", 1))
		}
	}
}

func TestAFeeColumnIsAChargeWithALimit(t *testing.T) {
	w := traded()
	w.limits = typeLimits{"charge": {"USD": "0.50"}}
	for fee, want := range map[string]string{"0.50": "[]", "0.51": "[out different-amount]"} {
		w.run(t, "id,amount,fee\nin,10,\nout,10,"+fee+"\n")
		expect(t, fmt.Sprint(w.found), want)
	}
}
