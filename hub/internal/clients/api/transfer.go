package api

import (
	"encoding/json"
	"regexp"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

const (
	maxNote       = 256 // bytes
	maxExtensions = 16
	maxCustomData = 32
)

// TransferRequest is the body of POST /channel/transfer and /channel/transactionRequest, with the fields of Payment Hub EE's
// TransactionChannelRequestDTO. Fields that are not named here are kept for the flow (channelRequest) and not looked at.
type TransferRequest struct {
	ClientRefID     string          `json:"clientRefId"`
	Payer           PartyRef        `json:"payer"`
	Payee           PartyRef        `json:"payee"`
	AmountType      string          `json:"amountType"` // SEND or RECEIVE; they differ over a Mojaloop scheme
	Amount          contract.Amount `json:"amount"`
	TransactionType TransactionType `json:"transactionType"`
	Note            string          `json:"note"`
	Expiration      string          `json:"expiration"` // RFC 3339, UTC without a zone: from then on it is not begun
	GeoCode         *GeoCode        `json:"geoCode"`
	ExtensionList   ExtensionList   `json:"extensionList"`
	CustomData      []CustomDatum   `json:"customData"`
	PayerCurrency   string          `json:"payerCurrency"` // of the payer's account; empty is the amount's
	// AuthenticationType of a request to pay is OTP when the payer agrees by a one-time password at the payee's device.
	AuthenticationType string `json:"authenticationType"`
	// Confirm makes a transfer stop after its lookup and quote, until the caller consents.
	Confirm bool `json:"confirm,omitempty"`
}

// PartyRef is a party as the channel API writes it.
type PartyRef struct {
	PartyIDInfo contract.Party `json:"partyIdInfo"`
}

// TransactionType says what kind of transfer it is.
type TransactionType struct {
	Scenario          string     `json:"scenario"`
	SubScenario       string     `json:"subScenario"`
	Initiator         string     `json:"initiator"`
	InitiatorType     string     `json:"initiatorType"`
	BalanceOfPayments string     `json:"balanceOfPayments,omitempty"` // a code of the IMF
	RefundInfo        RefundInfo `json:"refundInfo,omitzero"`
}

// RefundInfo names the payment that a transfer gives back. It is passed on to the flow, and links nothing: see RefundRequest.
type RefundInfo struct {
	Original string `json:"originalTransactionId"`
	Reason   string `json:"refundReason"`
}

// GeoCode is where a request was made, in decimal degrees as texts.
type GeoCode struct {
	Latitude  string `json:"latitude"`
	Longitude string `json:"longitude"`
}

// ExtensionList holds values that a scheme or a flow defines.
type ExtensionList struct {
	Extension []KeyValue `json:"extension"`
}

// CustomDatum is a value of the caller's own.
type CustomDatum struct {
	Key   string          `json:"key"`
	Value json.RawMessage `json:"value"`
}

var (
	partyTypes = intake.PartyTypes
	msisdn     = intake.MSISDN
	latitude   = regexp.MustCompile(`^[+-]?(90(\.0+)?|[1-8]?[0-9](\.[0-9]{1,15})?)$`)
	longitude  = regexp.MustCompile(`^[+-]?(180(\.0+)?|(1[0-7][0-9]|[1-9]?[0-9])(\.[0-9]{1,15})?)$`)
)

func (r TransferRequest) validate(v *violations) {
	validateParty(r.Payer.PartyIDInfo, v, "payer.partyIdInfo")
	validateParty(r.Payee.PartyIDInfo, v, "payee.partyIdInfo")
	validateAmount(v, "amount", r.Amount)
	if r.AmountType != "" && r.AmountType != "SEND" && r.AmountType != "RECEIVE" {
		v.add(codeFormat, "amountType", "must be SEND or RECEIVE")
	}
	text(v, "clientRefId", r.ClientRefID, 128)
	r.TransactionType.validate(v)
	text(v, "note", r.Note, maxNote)
	if _, err := r.expires(); err != nil {
		v.add(codeFormat, "expiration", "must be a date and time such as 2030-01-31T12:00:00Z")
	}
	r.GeoCode.validate(v)
	r.ExtensionList.validate(v)
	validateCustomData(r.CustomData, v)
	if a, b := r.Payer.PartyIDInfo, r.Payee.PartyIDInfo; len(*v) == 0 && a == b {
		v.add(codeSameParties, "payee", "is the payer")
	}
}

// expires is when the request is not to be begun any more; zero is never. Payment Hub EE's callers write no zone.
func (r TransferRequest) expires() (time.Time, error) {
	if r.Expiration == "" {
		return time.Time{}, nil
	}
	if at, err := time.Parse("2006-01-02T15:04:05", r.Expiration); err == nil {
		return at, nil
	}
	return time.Parse(time.RFC3339, r.Expiration)
}

func (g *GeoCode) validate(v *violations) {
	if g == nil {
		return
	}
	degrees := func(field, value string, form *regexp.Regexp, most int) {
		if value == "" {
			v.add(codeMissing, field, "is missing")
		} else if !form.MatchString(value) {
			v.add(codeFormat, field, "must be decimal degrees from -%d to %d", most, most)
		}
	}
	degrees("geoCode.latitude", g.Latitude, latitude, 90)
	degrees("geoCode.longitude", g.Longitude, longitude, 180)
}

// validate keeps to the limits of FSPIOP's ExtensionList.
func (l ExtensionList) validate(v *violations) {
	if len(l.Extension) > maxExtensions {
		v.add(codeFormat, "extensionList.extension", "has more than %d entries", maxExtensions)
		return
	}
	for _, e := range l.Extension {
		if e.Key == "" {
			v.add(codeMissing, "extensionList.extension.key", "is missing")
		}
		text(v, "extensionList.extension.key", e.Key, 32)
		text(v, "extensionList.extension.value", e.Value, 128)
	}
}

func validateCustomData(all []CustomDatum, v *violations) {
	if len(all) > maxCustomData {
		v.add(codeFormat, "customData", "has more than %d entries", maxCustomData)
	}
	for _, d := range all {
		if d.Key == "" {
			v.add(codeMissing, "customData.key", "is missing")
			return
		}
		text(v, "customData.key", d.Key, 128)
	}
}

func validateParty(p contract.Party, v *violations, field string) {
	validateIdentifier(v, field+".partyIdType", p.Type, field+".partyIdentifier", p.ID)
	pathSegment(v, field+".partySubIdOrType", p.SubID)
	text(v, field+".fspId", p.FSP, 64)
}
