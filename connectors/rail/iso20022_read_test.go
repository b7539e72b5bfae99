package rail_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
)

func endToEnd(n int) string { return rail.ShortReference(payoutReference(n)) }

// statusOf writes a status such as "RJCT AC04" into an element.
func statusOf(element, status string) string {
	words := strings.Fields(status)
	if len(words) == 0 {
		return ""
	}
	text := fmt.Sprintf("<%s>%s</%[1]s>", element, words[0])
	for _, code := range words[1:] {
		text += "<StsRsnInf><Rsn><Cd>" + code + "</Cd></Rsn><AddtlInf>about " + payeeIBAN + "</AddtlInf></StsRsnInf>"
	}
	return text
}

func pain002(group, block string, rows ...string) string {
	text := "<Document><CstmrPmtStsRpt><OrgnlGrpInfAndSts><OrgnlMsgId>S1</OrgnlMsgId>" + statusOf("GrpSts", group) +
		"</OrgnlGrpInfAndSts><OrgnlPmtInfAndSts><OrgnlPmtInfId>S1</OrgnlPmtInfId>" + statusOf("PmtInfSts", block)
	for i, row := range rows {
		text += "<TxInfAndSts><OrgnlEndToEndId>" + endToEnd(i+1) + "</OrgnlEndToEndId>" + statusOf("TxSts", row) + "</TxInfAndSts>"
	}
	return text + "</OrgnlPmtInfAndSts></CstmrPmtStsRpt></Document>"
}

// unparsed is the rejection of a file whose id the bank could not read.
func unparsed(id, text string) string {
	return "<Document><CstmrPmtStsRpt><OrgnlGrpInfAndSts><OrgnlMsgId>" + id + "</OrgnlMsgId><GrpSts>RJCT</GrpSts><StsRsnInf>" +
		"<Rsn><Cd>FF01</Cd></Rsn><AddtlInf>" + text + "</AddtlInf></StsRsnInf></OrgnlGrpInfAndSts></CstmrPmtStsRpt></Document>"
}

func camtDetails(reference, more string) string {
	return "<TxDtls><Refs><EndToEndId>" + reference + "</EndToEndId></Refs>" + more + "</TxDtls>"
}

// camtEntry takes a description such as "10.50 DBIT BOOK B1".
func camtEntry(description string, details ...string) string {
	w := strings.Fields(description)
	const entry = `<Ntry><Amt Ccy="EUR">%s</Amt><CdtDbtInd>%s</CdtDbtInd><Sts><Cd>%s</Cd></Sts><AcctSvcrRef>%s</AcctSvcrRef>` +
		`<NtryDtls>%s</NtryDtls></Ntry>`
	return fmt.Sprintf(entry, w[0], w[1], w[2], w[3], strings.Join(details, ""))
}

func camt(element, account string, content ...string) string {
	const report = "<Document><X><%s><Acct><Id><IBAN>%s</IBAN></Id></Acct>%s</%[1]s></X></Document>"
	return fmt.Sprintf(report, element, account, strings.Join(content, ""))
}

const (
	returnInfo = "<RtrInf><Rsn><Cd>AC04</Cd></Rsn></RtrInf>"
	feeOf50    = `<Chrgs><Rcrd><Amt Ccy="EUR">0.50</Amt></Rcrd></Chrgs>`
)

func pacs004(transactions string) string {
	return "<Document><PmtRtr>" + transactions + "</PmtRtr></Document>"
}

var returnOf1 = "<TxInf><RtrId>R1</RtrId><OrgnlEndToEndId>" + strings.ToUpper(endToEnd(1)) + "</OrgnlEndToEndId>" +
	`<RtrdIntrBkSttlmAmt Ccy="EUR">4.00</RtrdIntrBkSttlmAmt><RtrRsnInf><Rsn><Cd>AC04</Cd></Rsn></RtrRsnInf></TxInf>`

func describeResult(r rail.Result) string {
	words := []string{r.State.String(), string(r.Code), r.ProviderReference}
	if r.Halted {
		words = append(words, "halted")
	}
	if r.Return != nil {
		words = append(words, r.Return.ID, r.Return.Amount.String(), r.Return.Code)
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

func describeResponses(responses []rail.Response) string {
	var parts []string
	for _, r := range responses {
		switch {
		case r.Duplicate:
			parts = append(parts, r.Submission+" duplicate")
		case r.Submission != "":
			parts = append(parts, r.Submission+" "+describeResult(r.Result))
		case r.Result.State == rail.Mismatch:
			parts = append(parts, "for an operator")
		}
		for _, m := range r.Members {
			part := strings.TrimSuffix(strings.TrimLeft(m.Reference[24:], "0"), ":payout") + " " + describeResult(m.Result)
			if m.Amount != nil {
				part += " " + m.Amount.String()
			}
			if m.Implied {
				part += " implied"
			}
			parts = append(parts, strings.TrimSpace(part+" "+m.Payee))
		}
		for _, m := range r.Movements {
			if m.Submission != "" {
				parts = append(parts, fmt.Sprint("sum of ", m.Submission, " ", m.ProviderReference, " ", m.Amount))
			}
		}
	}
	return strings.Join(parts, "; ")
}

func zipOf(t *testing.T, files ...string) string {
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for i, file := range files {
		w, err := archive.Create(fmt.Sprint(i, ".xml"))
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, file)
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.String()
}

func TestTheResponsesOfABankAreRead(t *testing.T) {
	const tenFifty = `<Amt Ccy="EUR">10.50</Amt>`
	const instructed = `<OrgnlTxRef><Amt><InstdAmt Ccy="EUR">9</InstdAmt></Amt></OrgnlTxRef>`
	const creditor = "<RltdPties><CdtrAcct><Id><Othr><Id>12 34</Id></Othr></Id></CdtrAcct></RltdPties>"
	paid := camtEntry("10.50 DBIT BOOK B1", camtDetails(endToEnd(1), ""))
	own := func(entries ...string) string { return camt("Ntfctn", ownIBAN, entries...) }
	batch := own(camtEntry("21.00 DBIT BOOK B1", camtDetails(endToEnd(1), tenFifty), camtDetails(endToEnd(2), tenFifty)))
	bank := openBank(t, iso20022.Options{}, func(s *iso20022.Settings) { s.RejectionCodes = []string{"X99"} })
	for _, c := range [][2]string{
		{pain002("ACCP", "", "ACSP"), "S1 pending"},
		{pain002("PART", "PART", "ACCP", "RJCT AC04", "ACSC"), "S1 pending; 2 rejected ACCOUNT_CLOSED; 3 done"},
		{pain002("", "", "RJCT AM04", "RJCT X99", "RJCT AM05"), "S1 pending; 1 rejected OTHER halted; 2 rejected OTHER; 3 mismatch"},
		{pain002("PART", "", "RJCT AC04", "RJCT NARR", "PAID"), "S1 pending; 1 rejected ACCOUNT_CLOSED; 2 mismatch; 3 mismatch"},
		{pain002("ACSC", "", "RJCT", "", "ACSC"), "S1 done; 1 mismatch; 3 done"},
		{strings.Replace(pain002("ACSC", "", "RJCT AC04"), "<TxSts>RJCT</TxSts>", "", 1), "S1 done; 1 mismatch"},
		{strings.Replace(pain002("PART", "", "RJCT AC04", "ACSC"), endToEnd(1), "", 1), "S1 mismatch; 2 done"},
		{pain002("RCVC", "", "RCVC"), "S1 pending"},
		{strings.Replace(pain002("RVCM", "", "RVNM", "RVMC NARR", "RVNA"), endToEnd(1), "", 1), "S1 pending; for an operator"},
		{unparsed("", "the file is invalid"), "for an operator"},
		{strings.ReplaceAll(pain002("PART", "", "RJCT AC04"), "S1", ""), "for an operator; 1 mismatch"},
		{pain002("RJCT AM05", "", "RJCT AM05"), "S1 mismatch; 1 mismatch"},
		{pain002("RJCT DUPL", "", "RJCT DUPL"), "S1 duplicate"},
		{pain002("ACSC", "", "PDNG"), "S1 done; 1 pending"},
		{pain002("RJCT FF01", ""), "S1 rejected OTHER"},
		{pain002("ACTC", "RJCT AM04"), "S1 rejected OTHER halted"},
		{pain002("RJCT", "", "RJCT AC01"), "S1 rejected OTHER; 1 rejected ACCOUNT_NOT_FOUND"},
		{pain002("RJCT DUPL", ""), "S1 duplicate"},
		{pain002("RJCT FF01", "RJCT DU02", "RJCT"), "S1 duplicate"},
		{pain002("RJCT", "", "RJCT AC01", "RJCT AM05"), "S1 mismatch; 1 rejected ACCOUNT_NOT_FOUND; 2 mismatch"},
		{own(paid), "1 done B1 10.50 EUR"},
		{camt("Rpt", ownIBAN, paid), "1 done B1 10.50 EUR"},
		{batch, "1 done 10.50 EUR; 2 done 10.50 EUR"},
		{own(camtEntry("11.00 DBIT BOOK B1", camtDetails(endToEnd(1), feeOf50))), "1 done B1 10.50 EUR"},
		{own(camtEntry("10.50 DBIT PDNG B1", camtDetails(endToEnd(1), ""))), ""},
		{own(camtEntry("21.00 DBIT BOOK B1"), camtEntry("1.00 DBIT BOOK B2", camtDetails("RENT", ""))), ""},
		{own(camtEntry("10.50 CRDT BOOK B1", camtDetails(endToEnd(1), ""))), ""},
		{camt("Stmt", payeeIBAN, camtEntry("10.50 CRDT BOOK B1", camtDetails(endToEnd(1), returnInfo))), ""},
		// The two reports of one partial return are equal, so that payhub books it once.
		{own(camtEntry("4.00 CRDT BOOK B9", camtDetails(endToEnd(1), returnInfo))), "1 returned 4.00 EUR AC04"},
		{strings.Replace(pain002("ACSC", "", "", ""), "</TxInfAndSts>", instructed+"</TxInfAndSts>", 1), "S1 done; 1 done 9.00 EUR implied"},
		{own(camtEntry("21.00 DBIT BOOK B1", "<Btch><MsgId>M7</MsgId><PmtInfId> S1 </PmtInfId></Btch>")), "sum of S1 B1 -21.00 EUR"},
		{own(camtEntry("21.50 DBIT BOOK B1", "<TxDtls><Refs><MsgId>S1</MsgId></Refs>"+feeOf50+"</TxDtls>")), "sum of S1 B1 -21.00 EUR"},
		{own(camtEntry("10.50 DBIT BOOK B1", "<Btch><MsgId>S1</MsgId></Btch>", camtDetails("CUT", ""))), ""},
		{own(camtEntry("10.50 DBIT BOOK B1", camtDetails(endToEnd(1), creditor))), "1 done B1 10.50 EUR 1234"},
		{pacs004(returnOf1), "1 returned 4.00 EUR AC04"},
		{zipOf(t, pain002("ACCP", ""), own(paid)), "S1 pending; 1 done B1 10.50 EUR"},
	} {
		responses, err := bank.ReadFile(rail.File{Content: []byte(c[0])})
		if got := describeResponses(responses); err != nil || got != c[1] || strings.Contains(fmt.Sprint(responses), payeeIBAN) {
			t.Errorf("%q\ngives %q, want %q; error: %v", c[0], got, c[1], err)
		}
	}
}

func TestAnUnclearStatusReportPutsItsSubmissionInDoubt(t *testing.T) {
	rejected := pain002("PART", "", "RJCT AC04")
	counted := "<NbOfTxsPerSts><DtldNbOfTxs>1</DtldNbOfTxs><DtldSts>RJCT</DtldSts></NbOfTxsPerSts></OrgnlGrpInfAndSts>"
	for _, c := range [][2]string{
		{pain002("CANC", ""), `the unlisted status "CANC"`},
		{pain002("RJCT NARR", "", "RJCT"), `reason "NARR", which may mean a duplicate: about …`},
		{pain002("RJCT", ""), "without a reason code"},
		{unparsed("", "Cannot parse in/S1.xml"), "Cannot parse"},
		{unparsed("S1.xml", "Payee Zoë van Dijk is unknown."), "OrgnlMsgId: Payee … is unknown."},
		{unparsed("NOTPROVIDED", "acme_S1.XML"), "RJCT FF01"},
		{unparsed("S1.xml", ""), "without its OrgnlMsgId"},
		{pain002("RJCT FF01", "", "ACSC"), "contradicts"},
		{pain002("RJCT FF01", "ACCP"), "contradicts"},
		{strings.Replace(pain002("ACSC", ""), "</OrgnlGrpInfAndSts>", counted, 1), "and names 0"},
		{strings.Replace(pain002("PART", ""), "</OrgnlGrpInfAndSts>", counted, 1), "and names 0"},
		{strings.Replace(pain002("ACSC", "RJCT AC04"), "InfId>S1", "InfId>other", 1), "names none of its rows"},
		{strings.Replace(rejected, endToEnd(1), "", 1), "no OrgnlEndToEndId"},
		{strings.TrimSuffix(rejected, "</Document>"), "unexpected EOF"},
		{rejected[:len(rejected)/2], "unexpected EOF"},
		{zipOf(t, "notes", rejected), `"0.xml": the file is not pain.002`},
		{zipOf(t, rejected, "notes"), `"1.xml": the file is not pain.002`},
	} {
		responses, err := openBank(t, iso20022.Options{}, nil).ReadFile(rail.File{Content: []byte(c[0])})
		if err != nil || describeResponses(responses) != "S1 mismatch" || !strings.Contains(responses[0].Result.Reason, c[1]) {
			t.Errorf("%q\ngives %v and the error %v, want %q", c[0], responses, err, c[1])
		}
	}
}

func TestADoubtfulResponseOfABankMovesNoMoney(t *testing.T) {
	part := camtDetails(endToEnd(1), `<Amt Ccy="EUR">10.50</Amt>`)
	for _, c := range [][2]string{
		{pacs004(""), "names no transaction"},
		{pacs004(strings.Replace(returnOf1, "4.00", "4,00", 1)), "not a number"},
		{camt("Stmt", ownIBAN, camtEntry("20.00 DBIT BOOK B1", part, part)), "add up to -21.00 EUR"},
		{camt("Stmt", "0000000001", camtEntry("10.50 DBIT BOOK B1", part)), "account.statementId"},
		{strings.Repeat("<a>", 200), "nested deeper"},
		{"", "is not pain.002"},
	} {
		responses, err := openBank(t, iso20022.Options{}, nil).ReadFile(rail.File{Content: []byte(c[0])})
		if err == nil || !strings.Contains(err.Error(), c[1]) || len(responses) > 0 {
			t.Errorf("%q\ngives %v and the error %v, want %q", c[0], responses, err, c[1])
		}
	}
}

func TestASmallArchiveOfEmptyElementsIsRejectedWithinACapOnMemory(t *testing.T) {
	const maxAllocated = 256 << 20
	entry := "<Ntry><NtryDtls>" + strings.Repeat("<TxDtls/>", 100_000) + "</NtryDtls></Ntry>"
	file := rail.File{Content: []byte(zipOf(t, camt("Stmt", ownIBAN, strings.Repeat(entry, 30))))}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := openBank(t, iso20022.Options{}, nil).ReadFile(file)
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; !strings.Contains(fmt.Sprint(err), "500000 records") || allocated > maxAllocated {
		t.Errorf("got the error %v with %d MiB", err, allocated>>20)
	}
}

func TestThePayoutsOfAFileCountTowardsItsLimit(t *testing.T) {
	const records = 500_000
	paid := camtEntry("10.50 DBIT BOOK B1", camtDetails(endToEnd(1), ""))
	file := camt("Stmt", payeeIBAN, "<X>"+strings.Repeat("<Stmt/>", records/10-3)+"</X>") + camt("Ntfctn", ownIBAN, strings.Repeat(paid, 3))
	_, err := openBank(t, iso20022.Options{}, nil).ReadFile(rail.File{Content: []byte(file)})
	if !strings.Contains(fmt.Sprint(err), "records") {
		t.Errorf("got the error %v", err)
	}
}
