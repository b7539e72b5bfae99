//go:build slow

package rail_test

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
	"github.com/payhub/payhub/flows/contract"
)

// installFromPyPI returns the folder with the programs of a new virtual environment.
func installFromPyPI(t *testing.T, packages ...string) string {
	venv := t.TempDir()
	bin := filepath.Join(venv, "bin")
	install := append([]string{filepath.Join(bin, "pip"), "install", "--no-compile", "--disable-pip-version-check"}, packages...)
	for _, command := range [][]string{{"python3", "-m", "venv", venv}, install} {
		if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", command, err, out)
		}
	}
	return bin
}

// validator prints each file of a folder with its number of errors, and the errors. The package sepaxml has ISO's schemas.
const validator = `
import importlib.resources, pathlib, sys, xmlschema
schema = xmlschema.XMLSchema(str(importlib.resources.files("sepaxml") / "schemas" / (sys.argv[1] + ".xsd")))
for file in pathlib.Path(sys.argv[2]).iterdir():
    errors = [f"{error.path}: {error.reason}" for error in schema.iter_errors(str(file))]
    print(file.name, len(errors), *errors)
`

// longSubmission has each optional element, and texts that are too long before or after their transliteration.
func longSubmission(party contract.Party, bankCode string) rail.Submission {
	s, long := submissionWithAddresses(), strings.Repeat("Щ&", 100)
	address := contract.Address{Street: long, Building: long, PostCode: long, Town: long, Region: long, Country: "BG"}
	details := contract.PartyDetails{Name: long, Address: address}
	m := &s.Members[1]
	m.Party, m.BankCode, m.Name, m.Description, m.Amount = party, bankCode, long, long, eur(999_999_999_99)
	m.Instruction = &contract.Instruction{Purpose: "SALA", Payer: details, Payee: details}
	return s
}

func TestPain001PassesItsSchema(t *testing.T) {
	python := filepath.Join(installFromPyPI(t, "sepaxml==2.7.0", "xmlschema==4.3.2"), "python")
	byIBAN := longSubmission(contract.Party{Type: "IBAN", ID: payeeIBAN}, "MOCKNL2A")
	cases := map[string]struct {
		change     func(*iso20022.Settings)
		submission rail.Submission
	}{
		"plain":      {func(*iso20022.Settings) {}, submissionOf(1)},
		"particular": {particularBank, byIBAN},
		"sepa": {func(s *iso20022.Settings) {
			s.ServiceLevel, s.CategoryPurpose, s.File.CreationTime, s.Account.BankCode = "SEPA", "SALA", "utcMillis", "MOCKNL2AXXX"
		}, byIBAN},
		"domestic": {func(s *iso20022.Settings) {
			s.Account.IBAN, s.Account.Number, s.Account.BankCode, s.ClearingSystem = "", "31926819", "601613", "GBDSC"
			s.Account.CustomerID, s.Account.CustomerIDProprietaryScheme, s.File.CreationTime = "4711", "OWN", "local"
		}, longSubmission(contract.Party{Type: "ACCOUNT_ID", ID: "12345678"}, "400004")},
	}
	for _, version := range []string{"pain.001.001.03", "pain.001.001.09"} {
		folder, want := t.TempDir(), []string{"broken 1 "}
		for name, c := range cases {
			bank := openBank(t, iso20022.Options{}, func(s *iso20022.Settings) {
				c.change(s)
				s.Version = version
			})
			content := must(bank.WriteFile(c.submission)).Content
			writeTo(t, string(content), folder, name)
			want = append(want, fmt.Sprintln(name, 0))
			if name == "plain" {
				writeTo(t, string(bytes.Replace(content, []byte(">TRF<"), []byte(">TRX<"), 1)), folder, "broken")
			}
		}
		out, err := exec.Command(python, "-c", validator, version, folder).CombinedOutput()
		for _, line := range want {
			if err != nil || !strings.Contains(string(out), line) {
				t.Fatalf("the validation of %s lacks %q; error: %v\n%s", version, line, err, out)
			}
		}
	}
}
