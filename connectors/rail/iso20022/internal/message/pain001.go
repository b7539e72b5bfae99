// Package message writes pain.001, and reads the bank's responses: pain.002, pacs.004, camt.052, camt.053 and camt.054.
// It writes strictly, reads any version, and does no I/O.
package message

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// The versions of pain.001.
const (
	Version03 = "pain.001.001.03"
	Version09 = "pain.001.001.09"
)

// The bounds of the schemas, and SEPA's bound on names.
const (
	maxText     = 140
	maxSEPAName = 70
	maxID       = 35
	maxTotal    = 1e18 - 1
)

const notProvided = "NOTPROVIDED"

// codeForm is that of ISO's external codes, such as SALA.
var codeForm = regexp.MustCompile(`^[A-Z0-9]{4}$`)

// IsCode reports whether a text has the form of an external code.
func IsCode(text string) bool { return codeForm.MatchString(text) }

// The fields of these types are in the order of the schemas. An optional parent is a pointer, because encoding/xml would write it empty.

type document struct {
	XMLName   xml.Name `xml:"Document"`
	Namespace string   `xml:"xmlns,attr"`
	Header    header   `xml:"CstmrCdtTrfInitn>GrpHdr"`
	Block     block    `xml:"CstmrCdtTrfInitn>PmtInf"`
}

type header struct {
	ID        string `xml:"MsgId"`
	Created   string `xml:"CreDtTm"`
	Count     int    `xml:"NbOfTxs"`
	Sum       string `xml:"CtrlSum"`
	Initiator party  `xml:"InitgPty"`
}

type block struct {
	ID           string       `xml:"PmtInfId"`
	Method       string       `xml:"PmtMtd"`
	BatchBooking bool         `xml:"BtchBookg"`
	Count        int          `xml:"NbOfTxs"`
	Sum          string       `xml:"CtrlSum"`
	Type         *paymentType `xml:"PmtTpInf"`
	Date         date         `xml:"ReqdExctnDt"`
	Debtor       party        `xml:"Dbtr"`
	Account      account      `xml:"DbtrAcct>Id"`
	Agent        *agent       `xml:"DbtrAgt"`
	ChargeBearer string       `xml:"ChrgBr,omitempty"`
	Transfers    []transfer   `xml:"CdtTrfTxInf"`
}

type paymentType struct {
	ServiceLevel    *string `xml:"SvcLvl>Cd"`
	CategoryPurpose *string `xml:"CtgyPurp>Cd"`
}

type date struct {
	Of03 string `xml:",chardata"`
	Of09 string `xml:"Dt,omitempty"`
}

type party struct {
	Name    string         `xml:"Nm,omitempty"`
	Address *postalAddress `xml:"PstlAdr"`
	ID      *organisation  `xml:"Id>OrgId>Othr"`
}

type organisation struct {
	ID                string  `xml:"Id"`
	Scheme            *string `xml:"SchmeNm>Cd"`
	ProprietaryScheme *string `xml:"SchmeNm>Prtry"`
	Issuer            string  `xml:"Issr,omitempty"`
}

type account struct {
	IBAN  string  `xml:"IBAN,omitempty"`
	Other *string `xml:"Othr>Id"`
}

type agent struct {
	BICOf03 *string `xml:"FinInstnId>BIC"`
	BICOf09 *string `xml:"FinInstnId>BICFI"`
	System  *string `xml:"FinInstnId>ClrSysMmbId>ClrSysId>Cd"`
	Member  *string `xml:"FinInstnId>ClrSysMmbId>MmbId"`
	Other   *string `xml:"FinInstnId>Othr>Id"`
}

type transfer struct {
	InstructionID string `xml:"PmtId>InstrId"`
	EndToEndID    string `xml:"PmtId>EndToEndId"`
	Amount        struct {
		Currency money.Currency `xml:"Ccy,attr"`
		Value    string         `xml:",chardata"`
	} `xml:"Amt>InstdAmt"`
	Payer    *party  `xml:"UltmtDbtr"`
	Agent    *agent  `xml:"CdtrAgt"`
	Creditor party   `xml:"Cdtr"`
	Account  account `xml:"CdtrAcct>Id"`
	Purpose  *string `xml:"Purp>Cd"`
	Text     *string `xml:"RmtInf>Ustrd"`
}

// Write returns the pain.001 of a submission. It has one payment block, whose id is the submission's, like that of the message.
func (d Debtor) Write(s rail.Submission) ([]byte, error) {
	if s.ID == "" || len(s.ID) > maxID || len(s.Members) == 0 {
		return nil, errors.New("a submission needs members, and an id of at most 35 characters")
	}
	d.keepsScripts = s.Unstored
	b := d.block(s)
	total := money.Amount{Currency: d.Currency}
	for i, member := range s.Members {
		t, err := d.transfer(member)
		if err != nil {
			return nil, fmt.Errorf("payout %d of the submission: %w", i+1, err)
		}
		if total, err = total.Add(member.Amount); err != nil || total.Minor > maxTotal {
			return nil, errors.New("the total of the submission has more than 18 digits")
		}
		b.Transfers = append(b.Transfers, t)
	}
	b.Sum = total.Decimal()
	h := header{ID: s.ID, Created: s.SealedAt.In(d.Created.Zone).Format(d.Created.Layout), Count: b.Count, Sum: b.Sum}
	h.Initiator = party{Name: b.Debtor.Name, ID: d.organisation()}
	body, err := xml.MarshalIndent(document{Namespace: "urn:iso:std:iso:20022:tech:xsd:" + d.Version, Header: h, Block: b}, "", " ")
	return slices.Concat([]byte(xml.Header), body, []byte("\n")), err
}

func (d Debtor) organisation() *organisation {
	c := d.Customer
	id := d.text(c.ID, maxID)
	if id == "" {
		return nil
	}
	return &organisation{id, optional(c.Scheme), optional(d.text(c.ProprietaryScheme, maxID)), d.text(c.Issuer, maxID)}
}

func (d Debtor) block(s rail.Submission) block {
	b := block{
		ID: s.ID, Method: "TRF", BatchBooking: d.BatchBooking, Count: len(s.Members), Date: date{Of09: s.ExecutionDate},
		Debtor: party{Name: cmp.Or(d.name(d.Name), notProvided), Address: d.address(d.Address)}, Account: accountOf(d.Account),
		Agent: cmp.Or(d.agent(d.BankCode), &agent{Other: optional(notProvided)}),
	}
	if d.Version == Version03 {
		b.Date = date{Of03: s.ExecutionDate}
	}
	if d.ServiceLevel != "" || d.CategoryPurpose != "" {
		b.Type = &paymentType{optional(d.ServiceLevel), optional(d.CategoryPurpose)}
	}
	if d.isSEPA() {
		b.ChargeBearer = "SLEV"
	}
	return b
}

func (d Debtor) transfer(op rail.Operation) (transfer, error) {
	if op.Amount.Currency != d.Currency || !op.Amount.IsPositive() {
		return transfer{}, fmt.Errorf("the amount must be in %s, and above zero", d.Currency)
	}
	reference := rail.ShortReference(op.Reference)
	t := transfer{
		InstructionID: reference, EndToEndID: reference, Agent: d.agent(op.BankCode),
		Creditor: party{Name: cmp.Or(d.name(op.Name), notProvided), Address: d.address(payeeAddress(op))}, Account: accountOf(op.Party),
		Text: optional(d.text(op.Description, maxText)),
	}
	t.Amount.Currency, t.Amount.Value = op.Amount.Currency, op.Amount.Decimal()
	if in := op.Instruction; in != nil {
		if payer := (party{Name: d.name(in.Payer.Name), Address: d.address(in.Payer.Address)}); payer != (party{}) {
			t.Payer = &payer
		}
		if IsCode(in.Purpose) {
			t.Purpose = &in.Purpose
		}
	}
	return t, d.CheckAccount(op.Party, op.BankCode)
}

func (d Debtor) name(raw string) string {
	if d.SEPACharacters || d.isSEPA() {
		return d.text(raw, maxSEPAName)
	}
	return d.text(raw, maxText)
}

func (d Debtor) agent(bankCode string) *agent {
	switch {
	case bankCode == "":
		return nil
	case d.ClearingSystem != "":
		return &agent{System: &d.ClearingSystem, Member: &bankCode}
	case d.Version == Version03:
		return &agent{BICOf03: &bankCode}
	}
	return &agent{BICOf09: &bankCode}
}

func accountOf(p contract.Party) account {
	if p.Type == TypeIBAN {
		return account{IBAN: p.ID}
	}
	return account{Other: &p.ID}
}

func optional(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
