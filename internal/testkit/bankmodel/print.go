package bankmodel

import (
	"cmp"
	"embed"
	"fmt"
	"strings"
	"time"
)

func decimal(cents int64, mark string) string {
	cents = max(cents, -cents)
	return fmt.Sprintf("%d%s%02d", cents/100, mark, cents%100)
}

func either(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

func (p Payroll) date(day int, layout string) string { return p.Day.AddDate(0, 0, day).Format(layout) }

// Camt prints pages as one camt.053.
func (p Payroll) Camt(pages []Page) string {
	const (
		balance = `<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp><Amt Ccy="USD">%s</Amt><CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>%s</Dt></Dt></Bal>`
		entry   = `<Ntry><Amt Ccy="USD">%s</Amt><CdtDbtInd>%s</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>%s</Dt></BookgDt>` +
			"<AcctSvcrRef>%s</AcctSvcrRef><BkTxCd><Domn><Fmly><SubFmlyCd>%s</SubFmlyCd></Fmly></Domn></BkTxCd><NtryDtls>%s</NtryDtls></Ntry>\n"
		transaction = "<TxDtls><Refs><EndToEndId>%s</EndToEndId></Refs><RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls>"
		batch       = "<Btch><PmtInfId>%s</PmtInfId><NbOfTxs>%d</NbOfTxs></Btch>"
	)
	var file strings.Builder
	for _, page := range pages {
		day := p.date(page.Day, time.DateOnly)
		fmt.Fprintf(&file, "<Stmt><Acct><Id><IBAN>%s</IBAN></Id></Acct>\n", p.Account)
		fmt.Fprintf(&file, balance, either(page.IsFirst, "OPBD", "ITBD"), decimal(page.Opening, "."), day)
		fmt.Fprintf(&file, balance, either(page.IsLast, "CLBD", "ITBD"), decimal(page.Closing, "."), day)
		for _, e := range page.Entries {
			details := either(e.Batch != "", fmt.Sprintf(batch, e.Batch, e.Count), fmt.Sprintf(transaction, e.Reference, e.Text))
			direction, family := either(e.Cents < 0, "DBIT", "CRDT"), either(e.IsCharge, "CHRG", "SALA")
			fmt.Fprintf(&file, entry, decimal(e.Cents, "."), direction, day, e.ID, family, details)
		}
		file.WriteString("</Stmt>")
	}
	return "<Document><BkToCstmrStmt>" + file.String() + "</BkToCstmrStmt></Document>"
}

// MT940 prints pages as one file.
func (p Payroll) MT940(pages []Page) string {
	var file strings.Builder
	for _, page := range pages {
		day := p.date(page.Day, "060102")
		fmt.Fprintf(&file, ":20:S\n:25:%s\n:60%s:C%sUSD%s\n", p.Account, either(page.IsFirst, "F", "M"), day, decimal(page.Opening, ","))
		for _, e := range page.Entries {
			mark, kind := either(e.Cents < 0, "D", "C"), either(e.IsCharge, "CHG", "TRF")
			text := either(e.Batch != "", "/PREF/"+e.Batch, either(e.Reference != "", "/EREF/"+e.Reference, e.Text))
			fmt.Fprintf(&file, ":61:%s%s%sN%sNONREF//%s\n:86:%s\n", day, mark, decimal(e.Cents, ","), kind, e.ID, text)
		}
		fmt.Fprintf(&file, ":62%s:C%sUSD%s\n-\n", either(page.IsLast, "F", "M"), day, decimal(page.Closing, ","))
	}
	return file.String()
}

// CSV prints pages as one table with a running balance.
func (p Payroll) CSV(pages []Page) string {
	var file strings.Builder
	file.WriteString("Date,Reference,Description,Type,Amount,Closing Balance\n")
	for _, page := range pages {
		balance := page.Opening
		for _, e := range page.Entries {
			balance += e.Cents
			fmt.Fprintf(&file, "%s,%s,%s,%s,%s%s,%s\n", p.date(e.Day, time.DateOnly), cmp.Or(e.Batch, e.Reference, e.ID), e.Text,
				either(e.IsCharge, "Bank charge", ""), either(e.Cents < 0, "-", ""), decimal(e.Cents, "."), decimal(balance, "."))
		}
	}
	return file.String()
}

//go:embed samples
var samples embed.FS

// Sample fills a file of the folder samples in. Those are written for wages of 100, 200 and 300.
func (p Payroll) Sample(name string) string {
	content, err := samples.ReadFile("samples/" + name)
	if err != nil {
		panic(err)
	}
	pairs := []string{
		"SUBMISSION", p.ID, "NL84MOCK0000000100", p.Account, "EUR", "USD",
		"2027-01-02", p.date(0, time.DateOnly), "270102", p.date(0, "060102"), "270103", p.date(1, "060102"),
	}
	for _, w := range p.Wages {
		units := fmt.Sprint(w.Cents / 100)
		pairs = append(pairs, "REF"+units, w.Reference, "UPPER"+units, strings.ToUpper(w.Reference), "CUT"+units, w.Reference[:CutLength])
	}
	return strings.NewReplacer(pairs...).Replace(string(content))
}
