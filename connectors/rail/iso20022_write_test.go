package rail_test

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

const (
	ownIBAN   = "NL41MOCK0000000001"
	payeeIBAN = "NL30MOCK0000000005"
)

var fridayNoon = time.Date(2027, 1, 8, 12, 0, 0, 0, time.UTC)

func eur(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "EUR"} }

func payoutReference(n int) string { return fmt.Sprintf("00000000-0000-5000-8000-%012d:payout", n) }

func bankSettings(change func(*iso20022.Settings)) iso20022.Settings {
	s := iso20022.Settings{Account: iso20022.Account{Name: "Green Bank", IBAN: ownIBAN, Currency: "EUR"}, Portal: true}
	if change != nil {
		change(&s)
	}
	return s
}

type fileRail interface {
	rail.Rail
	rail.Submitter
	rail.FileExchanger
	rail.PartyFinder
	rail.RuleDeclarer
}

func openBank(t *testing.T, o iso20022.Options, change func(*iso20022.Settings)) fileRail {
	t.Helper()
	if o.Now == nil {
		o.Now = func() time.Time { return fridayNoon }
	}
	opened, err := iso20022.New(bankSettings(change), o)
	if err != nil {
		t.Fatal(err)
	}
	if closer, ok := opened.(io.Closer); ok {
		t.Cleanup(func() { _ = closer.Close() })
	}
	return opened.(fileRail)
}

func submissionOf(size int) rail.Submission {
	s := rail.Submission{ID: "S1", SealedAt: fridayNoon, ExecutionDate: "2027-01-08"}
	for n := 1; n <= size; n++ {
		s.Members = append(s.Members, rail.Operation{
			Reference: payoutReference(n), Kind: rail.Payout, Party: contract.Party{Type: "IBAN", ID: payeeIBAN}, Amount: eur(1050), Name: "Ann",
		})
	}
	return s
}

var indentation = regexp.MustCompile(`>\s+<`)

func TestPain001HasTheElementsOfItsVersion(t *testing.T) {
	s := submissionOf(2)
	s.Members[0].BankCode, s.Members[0].Description = "MOCKNL2A", "January"
	s.Members[0].Instruction = &contract.Instruction{Purpose: "SALA", Payer: contract.PartyDetails{Name: "Acme"}}
	const want = `<?xml version="1.0" encoding="UTF-8"?><Document xmlns="urn:iso:std:iso:20022:tech:xsd:%s"><CstmrCdtTrfInitn>` +
		`<GrpHdr><MsgId>S1</MsgId><CreDtTm>2027-01-08T12:00:00Z</CreDtTm><NbOfTxs>2</NbOfTxs><CtrlSum>21.00</CtrlSum>` +
		`<InitgPty><Nm>Green Bank</Nm></InitgPty></GrpHdr><PmtInf><PmtInfId>S1</PmtInfId><PmtMtd>TRF</PmtMtd><BtchBookg>false</BtchBookg>` +
		`<NbOfTxs>2</NbOfTxs><CtrlSum>21.00</CtrlSum><PmtTpInf><SvcLvl><Cd>SEPA</Cd></SvcLvl></PmtTpInf><ReqdExctnDt>%s</ReqdExctnDt>` +
		`<Dbtr><Nm>Green Bank</Nm></Dbtr><DbtrAcct><Id><IBAN>NL41MOCK0000000001</IBAN></Id></DbtrAcct>` +
		`<DbtrAgt><FinInstnId><Othr><Id>NOTPROVIDED</Id></Othr></FinInstnId></DbtrAgt><ChrgBr>SLEV</ChrgBr>` +
		`<CdtTrfTxInf><PmtId><InstrId>%[4]s</InstrId><EndToEndId>%[4]s</EndToEndId></PmtId><Amt><InstdAmt Ccy="EUR">10.50</InstdAmt></Amt>` +
		`<UltmtDbtr><Nm>Acme</Nm></UltmtDbtr><CdtrAgt><FinInstnId><%[3]s>MOCKNL2A</%[3]s></FinInstnId></CdtrAgt><Cdtr><Nm>Ann</Nm></Cdtr>` +
		`<CdtrAcct><Id><IBAN>NL30MOCK0000000005</IBAN></Id></CdtrAcct><Purp><Cd>SALA</Cd></Purp><RmtInf><Ustrd>January</Ustrd></RmtInf>` +
		`</CdtTrfTxInf><CdtTrfTxInf><PmtId><InstrId>%[5]s</InstrId><EndToEndId>%[5]s</EndToEndId></PmtId>` +
		`<Amt><InstdAmt Ccy="EUR">10.50</InstdAmt></Amt><Cdtr><Nm>Ann</Nm></Cdtr><CdtrAcct><Id><IBAN>NL30MOCK0000000005</IBAN></Id></CdtrAcct>` +
		"</CdtTrfTxInf></PmtInf></CstmrCdtTrfInitn></Document>\n"
	for _, v := range [][3]string{{"pain.001.001.03", "2027-01-08", "BIC"}, {"pain.001.001.09", "<Dt>2027-01-08</Dt>", "BICFI"}} {
		bank := openBank(t, iso20022.Options{}, func(s *iso20022.Settings) { s.Version, s.ServiceLevel = v[0], "SEPA" })
		file, err := bank.WriteFile(s)
		expected := fmt.Sprintf(want, v[0], v[1], v[2], endToEnd(1), endToEnd(2))
		if got := indentation.ReplaceAllString(string(file.Content), "><"); err != nil || got != expected || file.Name != "S1.xml" {
			t.Errorf("%s is\n%s\nwant\n%s\nerror: %v", file.Name, got, expected, err)
		}
		moved := s
		moved.SealedAt = s.SealedAt.In(time.FixedZone("", 3600))
		if again, _ := bank.WriteFile(moved); !bytes.Equal(again.Content, file.Content) {
			t.Error("the bytes depend on the time zone of the node")
		}
	}
}

func TestNamesInPain001StayText(t *testing.T) {
	for _, c := range []struct{ set, name, want string }{
		{"unicode", `</Nm><x a="1">&amp; ]]>`, `</Nm><x a="1">&amp; ]]>`},
		{"unicode", "Zoe\u0308\x00\t李\uffff\n", "Zoë 李"},
		{"unicode", strings.Repeat("é", 200), strings.Repeat("é", 140)},
		{"unicode", "\x01", "NOTPROVIDED"},
		{"sepa", "Søren Weiß & O’Née <李>", "Soren Weiss + O'Nee ..."},
		{"sepa", strings.Repeat("ß", 50), strings.Repeat("s", 70)},
	} {
		s := submissionOf(1)
		s.Members[0].Name = c.name
		file, err := openBank(t, iso20022.Options{}, func(s *iso20022.Settings) { s.CharacterSet = c.set }).WriteFile(s)
		var read struct {
			Name string `xml:"CstmrCdtTrfInitn>PmtInf>CdtTrfTxInf>Cdtr>Nm"`
		}
		if err != nil || xml.Unmarshal(file.Content, &read) != nil || read.Name != c.want {
			t.Errorf("%q in %s is written as %q, want %q; error: %v", c.name, c.set, read.Name, c.want, err)
		}
	}
}

func TestAnAccountThatAFileCannotNameIsRejectedBeforeMoneyMoves(t *testing.T) {
	sepa := func(s *iso20022.Settings) { s.ServiceLevel = "SEPA" }
	sortCodes := func(s *iso20022.Settings) { s.ClearingSystem = "GBDSC" }
	for _, c := range []struct {
		settings             func(*iso20022.Settings)
		kind, id, bank, want string
		previewed            bool
	}{
		{nil, "IBAN", payeeIBAN, "", "", false},
		{sortCodes, "ACCOUNT_ID", "12345678", "200000", "", false},
		{nil, "IBAN", "NL31MOCK0000000005", "", "check digits", false},
		{nil, "IBAN", "nl30 mock", "", "capitals", true},
		{nil, "IBAN", payeeIBAN, "200000", "BIC", false},
		{nil, "MSISDN", "254700000001", "", "IBAN or an ACCOUNT_ID", true},
		{nil, "ACCOUNT_ID", "12345678", "", "needs a bank code", false},
		{nil, "ACCOUNT_ID", strings.Repeat("1", 35), "MOCKNL2A", "at most 34", true},
		{sepa, "ACCOUNT_ID", "12345678", "MOCKNL2A", "SEPA", true},
	} {
		bank, party := openBank(t, iso20022.Options{}, c.settings), contract.Party{Type: c.kind, ID: c.id}
		_, found := bank.FindParty(rail.WithBankCode(t.Context(), c.bank), party)
		if (found.State == rail.Rejected) != (c.want != "") || !strings.Contains(found.Reason, c.want) {
			t.Errorf("%v at %q gives %+v, want %q", party, c.bank, found, c.want)
		}
		rules, _ := bank.Rules(t.Context())
		if breaches, err := rules[rail.Payout].Check(party, eur(100)); err != nil || (len(breaches) > 0) != c.previewed {
			t.Errorf("%v has the breaches %v; error: %v", party, breaches, err)
		}
		s := submissionOf(1)
		s.Members[0].Party, s.Members[0].BankCode = party, c.bank
		if _, err := bank.WriteFile(s); (err != nil) != (c.want != "") {
			t.Errorf("writing %v at %q gives the error %v", party, c.bank, err)
		}
	}
}

func TestInvalidSettingsOfABankAreNamed(t *testing.T) {
	overSFTP := func(key string) func(*iso20022.Settings) {
		return func(s *iso20022.Settings) {
			s.Portal, s.SFTP = false, iso20022.SFTP{Address: "127.0.0.1:1", User: "u", Password: "hunter2", HostKeys: strings.Fields(key)}
		}
	}
	for want, change := range map[string]func(*iso20022.Settings){
		"exactly one of":         func(s *iso20022.Settings) { s.Portal = false },
		"check digits":           func(s *iso20022.Settings) { s.Account.IBAN = "NL42MOCK0000000001" },
		"version must be":        func(s *iso20022.Settings) { s.Version = "9" },
		"characterSet":           func(s *iso20022.Settings) { s.CharacterSet = "latin" },
		"calendar.weekend":       func(s *iso20022.Settings) { s.Calendar.Weekend = []string{"Sat"} },
		"the cut-off":            func(s *iso20022.Settings) { s.Calendar.CutOffs = []string{"3pm"} },
		"statement needs":        func(s *iso20022.Settings) { s.Statement = true },
		"must begin with https:": func(s *iso20022.Settings) { s.Portal, s.HTTPS.URL = false, "http://bank.example" },
		"hostKeys is required":   overSFTP(""),
		"not a fingerprint":      overSFTP("SHA256:abc"),
	} {
		if _, err := iso20022.New(bankSettings(change), iso20022.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}
