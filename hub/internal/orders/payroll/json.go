package payroll

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/jsonbody"
)

// jsonNames are the fields of a row in JSON that are read, with the names of Payment Hub EE.
var jsonNames = rowFields{
	ID: "requestId", RequestID: "requestId", Mode: "paymentMode", PayerType: "debitParty.key", Payer: "debitParty.value",
	PayeeType: "creditParty.key", Payee: "creditParty.value", PayeeFSP: "payeeDfspId",
	Amount: "amount", Currency: "currency", Note: "descriptionText",
	BankCode: "bankCode", PayerName: "payerName", PayeeName: "payeeName",
}

// jsonRow is a payment of a batch in JSON.
type jsonRow struct {
	RequestID   string       `json:"requestId"`
	CreditParty []identifier `json:"creditParty"`
	DebitParty  []identifier `json:"debitParty"`
	PaymentMode string       `json:"paymentMode"`
	Amount      string       `json:"amount"`
	Currency    string       `json:"currency"`
	Description string       `json:"descriptionText"`
	PayeeFSP    string       `json:"payeeDfspId"`
	BankCode    string       `json:"bankCode"`
	PayerName   string       `json:"payerName"`
	PayeeName   string       `json:"payeeName"`
	SubType     string       `json:"subType"`
}

// identifier names a party as the GSMA Mobile Money API does.
type identifier struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

// readJSON reads a JSON array of payments, one after the other.
func readJSON(content []byte, rows *rowList) {
	content = bytes.TrimPrefix(content, []byte(jsonbody.ByteOrderMark))
	// jsonbody.Canonical reports these two faults for each row.
	d := jsontext.NewDecoder(bytes.NewReader(content), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	if t, err := d.ReadToken(); err != nil || t.Kind() != '[' {
		rows.add(intake.Unreadable, "the body", "is not a JSON array of payments")
		return
	}
	for n := 1; d.PeekKind() != ']'; n++ {
		if rows.full() {
			return
		}
		where := fmt.Sprintf("row %d", n)
		text, err := d.ReadValue()
		if errors.Is(err, io.ErrUnexpectedEOF) {
			rows.add(intake.Unreadable, "the body", "is cut off: the array does not end")
			return
		} else if err != nil {
			rows.add(intake.Unreadable, where, "is not JSON (near byte %d); the rest was not validated", d.InputOffset())
			return
		}
		body, err := jsonbody.Canonical(text)
		if err != nil {
			rows.add(intake.Unreadable, where, "%s", err)
			continue
		}
		body = jsonbody.QuoteAmount(body, "amount")
		var row jsonRow
		var v violations
		found, _ := jsonbody.Decode(body, &row)
		if v.addAll(found); len(v) == 0 {
			unknownFields(body, &v)
		}
		if len(v) > 0 {
			rows.addAll(where, v)
			continue
		}
		if row.SubType != "" {
			rows.warn("subType is ignored")
		}
		if len(row.DebitParty) > 1 || len(row.CreditParty) > 1 {
			rows.warn("only the first identifier of debitParty and creditParty is used")
		}
		fields := rowFields{
			RequestID: row.RequestID, Mode: row.PaymentMode, PayeeFSP: row.PayeeFSP, Amount: row.Amount, Currency: row.Currency,
			Note: row.Description, BankCode: row.BankCode,
			PayerName: intake.OneLine(row.PayerName), PayeeName: intake.OneLine(row.PayeeName),
		}
		fields.PayerType, fields.Payer = firstIdentifier(row.DebitParty)
		fields.PayeeType, fields.Payee = firstIdentifier(row.CreditParty)
		rows.row(where, &jsonNames, fields)
	}
	_, _ = d.ReadToken() // It is the bracket that PeekKind has seen.
	if _, err := d.ReadToken(); !errors.Is(err, io.EOF) {
		rows.add(intake.Unreadable, "the body", "has data after the array")
	}
}

// jsonKeys are the keys that a row may have.
var jsonKeys = []string{
	"requestId", "debitParty", "creditParty", "payeeDfspId", "paymentMode", "amount", "currency", "descriptionText",
	"bankCode", "payerName", "payeeName", "subType",
}

// unknownFields rejects the other keys of a row: ignoring payee_dfsp_id, say, would pay at another institution. Keys without
// a value lose nothing.
func unknownFields(row []byte, v *violations) {
	var object map[string]json.RawMessage
	_ = json.Unmarshal(row, &object) // it was decoded before
	for _, key := range slices.Sorted(maps.Keys(object)) {
		if value := string(object[key]); slices.Contains(jsonKeys, key) || value == "null" || value == `""` {
			continue
		}
		if !intake.Printable(key, 64) {
			key = "a key"
		}
		v.add(intake.Malformed, key, "is not a field of a batch row: there are %s", strings.Join(jsonKeys, ", "))
	}
}

// firstIdentifier returns the identifier that names a party's account.
func firstIdentifier(all []identifier) (kind, value string) {
	if len(all) == 0 {
		return "", ""
	}
	return all[0].Key, all[0].Value
}
