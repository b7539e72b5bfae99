package api

import (
	"cmp"
	"encoding/json"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/internal/payment"
)

// The limits of ISO 20022, in bytes. A name may have 140 characters of any script.
const (
	maxCode = 35
	maxName = 4 * 140
)

// instructionFields are the parts of a channel request that make its instruction.
type instructionFields struct {
	Payer         partyFields   `json:"payer"`
	Payee         partyFields   `json:"payee"`
	Note          string        `json:"note"`
	ExtensionList ExtensionList `json:"extensionList"`
	Purpose       string        `json:"purpose"`
	ExpiresAt     any           `json:"expiresAt"`
}

// partyFields describe a party as FSPIOP does, with a bank code.
type partyFields struct {
	Name         string `json:"name"`
	BankCode     any    `json:"bankCode"`
	PersonalInfo struct {
		ComplexName struct{ FirstName, MiddleName, LastName string } `json:"complexName"`
	} `json:"personalInfo"`
	PartyIDInfo struct {
		ExtensionList ExtensionList `json:"extensionList"`
	} `json:"partyIdInfo"`
}

// readInstruction reads the instruction of a channel request. Callers have always been free to send any
// value in the descriptive fields, so only those that decide where or when money moves are validated.
func readInstruction(body []byte, v *violations) payment.Instruction {
	var f instructionFields
	_ = json.Unmarshal(body, &f) // a descriptive value of another type is skipped here, and reaches the flow in channelRequest
	in := payment.Instruction{
		From: f.Payer.profile(v, "payer"), To: f.Payee.profile(v, "payee"),
		Description: oneLine(f.Note), Purpose: oneLine(f.Purpose), Attributes: f.ExtensionList.attributes(),
	}
	in.To.BankCodeOptional = in.To.BankCode != ""
	if f.ExpiresAt == nil {
		return in
	}
	written, _ := f.ExpiresAt.(string)
	at, err := time.Parse(time.RFC3339, written)
	if err != nil || at.UnixMilli() <= 0 {
		v.add(codeFormat, "expiresAt", "must be a date and time such as 2030-01-31T12:00:00Z")
	}
	in.ExpiresAt = at.UnixMilli()
	return in
}

func (f partyFields) profile(v *violations, field string) payment.Profile {
	bankCode, isString := f.BankCode.(string)
	if f.BankCode != nil && !isString {
		v.add(codeFormat, field+".bankCode", "must be a string, because a number loses its leading zeros")
	}
	text(v, field+".bankCode", bankCode, maxCode)
	parts := f.PersonalInfo.ComplexName
	return payment.Profile{
		Name:       cmp.Or(oneLine(f.Name), oneLine(parts.FirstName+" "+parts.MiddleName+" "+parts.LastName)),
		BankCode:   strings.TrimSpace(bankCode),
		Attributes: f.PartyIDInfo.ExtensionList.attributes(),
	}
}

// attributes returns the values by their keys. Those of a key that occurs twice are joined, as HTTP joins headers.
func (l ExtensionList) attributes() map[string]string {
	if len(l.Extension) == 0 {
		return nil
	}
	all := map[string]string{}
	for _, e := range l.Extension {
		if earlier, twice := all[e.Key]; twice {
			e.Value = earlier + ", " + e.Value
		}
		all[e.Key] = e.Value
	}
	return all
}

func oneLine(text string) string { return intake.OneLine(text) }
