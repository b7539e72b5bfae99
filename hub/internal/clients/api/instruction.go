package api

import (
	"cmp"
	"encoding/json"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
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

// readInstruction reads the instruction of a channel request. Callers were free to send fields of their own before these got a meaning,
// so a value of another form is no error: it only reaches the flow, in channelRequest. own names those that could have changed where or
// when money moves.
func readInstruction(body []byte) (in payment.Instruction, own []string) {
	var f instructionFields
	_ = json.Unmarshal(body, &f) // it skips a value of another type
	in = payment.Instruction{
		From: f.Payer.profile("payer", &own), To: f.Payee.profile("payee", &own),
		Description: oneLine(f.Note), Purpose: oneLine(f.Purpose), Attributes: f.ExtensionList.attributes(),
	}
	in.To.BankCodeOptional = in.To.BankCode != ""
	written, _ := f.ExpiresAt.(string)
	if at, err := time.Parse(time.RFC3339, written); err == nil && at.UnixMilli() > 0 {
		in.ExpiresAt = at.UnixMilli()
	} else if f.ExpiresAt != nil {
		own = append(own, "expiresAt")
	}
	return in, own
}

func (f partyFields) profile(field string, own *[]string) payment.Profile {
	bankCode, isString := f.BankCode.(string) // a number would have lost its leading zeros
	if f.BankCode != nil && (!isString || !printable(bankCode, intake.MaxBankCode)) {
		bankCode, *own = "", append(*own, field+".bankCode")
	}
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
	byKey := map[string][]string{}
	for _, e := range l.Extension {
		byKey[e.Key] = append(byKey[e.Key], e.Value)
	}
	all := map[string]string{}
	for key, values := range byKey {
		all[key] = strings.Join(values, ", ")
	}
	return all
}

func oneLine(text string) string { return intake.OneLine(text) }
