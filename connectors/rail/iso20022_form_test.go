package rail_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
	"github.com/payhub/payhub/flows/contract"
)

const swissIBAN = "CH9300762011623852957"

var zurich = contract.Address{Street: "Bahnhofstraße", Building: "1a", PostCode: "8001", Town: "Zürich", Region: "ZH", Country: "CH"}

// particularBank uses every setting of a file.
func particularBank(s *iso20022.Settings) {
	s.CharacterSet, s.Calendar.Zone = "sepa", "Europe/Amsterdam"
	s.Account.Address = iso20022.Address{Town: "Utrecht", Country: "NL"}
	s.Account.CustomerID, s.Account.CustomerIDScheme, s.Account.CustomerIDIssuer = "4711", "BANK", "KBO-BCE"
	s.File = iso20022.File{Name: "ACME_{date}{time}_{id}.pain", CreationTime: "offset", BatchBooking: true}
}

func submissionWithAddresses() rail.Submission {
	s := submissionOf(2)
	s.Members[0].Name = "Иван Петров"
	s.Members[0].Instruction = &contract.Instruction{
		Payer: contract.PartyDetails{Name: "Acme", Address: contract.Address{Town: "Αθήνα", Country: "GR"}},
		Payee: contract.PartyDetails{Address: zurich},
	}
	return s
}

func expectInFile(t *testing.T, file rail.File, parts ...string) {
	t.Helper()
	text := indentation.ReplaceAllString(string(file.Content), "><")
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s is missing from\n%s", part, text)
		}
	}
}

func TestTheSettingsOfAFileReachIt(t *testing.T) {
	file := must(openBank(t, iso20022.Options{}, particularBank).WriteFile(submissionWithAddresses()))
	expectInFile(t, file, "<CreDtTm>2027-01-08T13:00:00+01:00</CreDtTm>", "<BtchBookg>true</BtchBookg>",
		"<Id><OrgId><Othr><Id>4711</Id><SchmeNm><Cd>BANK</Cd></SchmeNm><Issr>KBO-BCE</Issr></Othr></OrgId></Id>",
		"<Dbtr><Nm>Green Bank</Nm><PstlAdr><TwnNm>Utrecht</TwnNm><Ctry>NL</Ctry></PstlAdr></Dbtr>",
		"<UltmtDbtr><Nm>Acme</Nm><PstlAdr><TwnNm>Athina</TwnNm><Ctry>GR</Ctry></PstlAdr></UltmtDbtr>",
		"<Cdtr><Nm>Ivan Petrov</Nm><PstlAdr><StrtNm>Bahnhofstrasse</StrtNm><BldgNb>1a</BldgNb><PstCd>8001</PstCd><TwnNm>Zurich</TwnNm>"+
			"<CtrySubDvsn>ZH</CtrySubDvsn><Ctry>CH</Ctry></PstlAdr></Cdtr>", "<Cdtr><Nm>Ann</Nm></Cdtr>")
	if file.Name != "ACME_20270108130000_S1.pain" {
		t.Errorf("the name is %s", file.Name)
	}
	for form, want := range map[string]string{"local": "13:00:00<", "utcMillis": "12:00:00.000Z<", "utc": "12:00:00Z<"} {
		bank := openBank(t, iso20022.Options{}, func(s *iso20022.Settings) {
			s.Calendar.Zone, s.File.CreationTime, s.Account.CustomerID = "Europe/Amsterdam", form, "4711"
		})
		expectInFile(t, must(bank.WriteFile(submissionOf(1))), want, "<Id><OrgId><Othr><Id>4711</Id></Othr></OrgId></Id>")
	}
}

func TestAFileThatAnEarlierReleaseHasSentKeepsItsSpelling(t *testing.T) {
	s := submissionOf(1)
	s.Members[0].Name, s.Unstored = "Иван Ли", true
	bank := openBank(t, iso20022.Options{}, func(s *iso20022.Settings) { s.CharacterSet = "sepa" })
	expectInFile(t, must(bank.WriteFile(s)), "<Nm>.... ..</Nm>")
}

func TestARejectionFindsItsSubmissionByAnyFileName(t *testing.T) {
	const id = "S270108ABCDEFGH234567"
	for _, name := range []string{"ACME" + id + ".xml", id + "_20270108.xml", "ACME." + id + ".pgp"} {
		report := "<Document><CstmrPmtStsRpt><OrgnlGrpInfAndSts><GrpSts>RJCT</GrpSts><StsRsnInf><AddtlInf>cannot parse " + name +
			"</AddtlInf></StsRsnInf></OrgnlGrpInfAndSts></CstmrPmtStsRpt></Document>"
		got := must(openBank(t, iso20022.Options{}, nil).ReadFile(rail.File{Content: []byte(report)}))
		if len(got) != 1 || got[0].Submission != id {
			t.Errorf("the rejection of %s gives %+v", name, got)
		}
	}
}

func TestAPreviewWarnsOfWhatABankMayReject(t *testing.T) {
	sepa := func(s *iso20022.Settings) { particularBank(s); s.ServiceLevel = "SEPA" }
	sortCodes := func(s *iso20022.Settings) { s.ClearingSystem = "GBDSC" }
	always := func(s *iso20022.Settings) { particularBank(s); s.File.RequiresAddresses = true }
	for _, c := range []struct {
		settings                      func(*iso20022.Settings)
		kind, id, bank, name, warning string
		lacksAddress                  bool
	}{
		{sepa, "IBAN", "DE89370400440532013000", "", "Иван", "", false},
		{sepa, "IBAN", swissIBAN, "", "Ann", "", true},
		{sepa, "IBAN", "TR330006100519786457841326", "", "Ann", "SEPA does not reach an IBAN of TR", true},
		{sepa, "IBAN", payeeIBAN, "", "李", "cannot spell", false},
		{always, "IBAN", payeeIBAN, "", "Ann", "", true},
		{nil, "ACCOUNT_ID", "12345678", "MOCKUS33", "Ann", "account.address", true},
		{sortCodes, "ACCOUNT_ID", "12345678", "040004", "Ann", "", false},
		{sortCodes, "ACCOUNT_ID", "12345678", "40004", "Ann", "has 6 digits", false},
		{sortCodes, "ACCOUNT_ID", "12345678", "60-16-13", "Ann", "has 6 digits", false},
	} {
		bank, s := openBank(t, iso20022.Options{}, c.settings), submissionOf(1)
		payout := &s.Members[0]
		payout.Party, payout.BankCode, payout.Name = contract.Party{Type: c.kind, ID: c.id}, c.bank, c.name
		got := bank.(rail.Previewer).Preview(*payout)
		warnings := strings.Join(got.Warnings, "; ")
		if got.LacksAddress != c.lacksAddress || !strings.Contains(warnings, c.warning) || (warnings == "") != (c.warning == "") {
			t.Errorf("%s at %q has the preview %+v", c.id, c.bank, got)
		}
		expectInFile(t, must(bank.WriteFile(s)), "<Cdtr><Nm>"+got.Name+"</Nm>", c.id)
	}
}

func TestInvalidSettingsOfAFileAreNamed(t *testing.T) {
	for want, change := range map[string]func(*iso20022.Settings){
		"must have {id}":              func(s *iso20022.Settings) { s.File.Name = "{date}.xml" },
		"only {date}":                 func(s *iso20022.Settings) { s.File.Name = "../{id}.xml" },
		"file.creationTime":           func(s *iso20022.Settings) { s.File.CreationTime = "iso" },
		"address.town is missing":     func(s *iso20022.Settings) { s.Account.Address.Country = "NL" },
		"address.country must be":     func(s *iso20022.Settings) { s.Account.Address = iso20022.Address{Town: "Leeds", Country: "UK"} },
		"need account.customerId":     func(s *iso20022.Settings) { s.Account.CustomerIDIssuer = "CBI" },
		"sign needs privateKey":       func(s *iso20022.Settings) { s.PGP.Sign = true },
		"need bankKeys":               func(s *iso20022.Settings) { s.PGP.Encrypt = true },
		"bankKeys[0] must be":         func(s *iso20022.Settings) { s.PGP.BankKeys = []string{"0xABCD"} },
		"privateKey must be a privat": func(s *iso20022.Settings) { s.PGP.PrivateKey = "key.asc" },
		"keyExchanges has": func(s *iso20022.Settings) {
			s.Portal, s.SFTP = false, iso20022.SFTP{Address: "127.0.0.1:1", User: "u", Password: "p", KeyExchanges: []string{"dh"}}
		},
	} {
		if _, err := iso20022.New(bankSettings(change), iso20022.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}
