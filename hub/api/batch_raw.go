package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// rawNames are the fields of a row in JSON that count, with the names of Payment Hub EE.
var rawNames = batchFields{
	ID: "requestId", RequestID: "requestId", Mode: "paymentMode", PayerType: "debitParty.key", Payer: "debitParty.value",
	PayeeType: "creditParty.key", Payee: "creditParty.value", PayeeFSP: "payeeDfspId", Amount: "amount", Currency: "currency", Note: "descriptionText",
	BankCode: "bankCode", PayerName: "payerName", PayeeName: "payeeName",
}

// rawRow is a payment of a batch in JSON.
type rawRow struct {
	RequestID   string       `json:"requestId"`
	CreditParty []Identifier `json:"creditParty"`
	DebitParty  []Identifier `json:"debitParty"`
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

// readRaw reads a JSON array of payments, one after the other.
func readRaw(content []byte, rows *batchRows) {
	d := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(content, []byte(byteOrderMark))))
	if t, err := d.Token(); err != nil || t != json.Delim('[') {
		rows.add(codeSyntax, "the body", "is not a JSON array of payments")
		return
	}
	for n := 1; d.More(); n++ {
		if rows.full() {
			return
		}
		where := fmt.Sprintf("row %d", n)
		var text json.RawMessage
		if err := d.Decode(&text); err != nil {
			rows.add(codeSyntax, where, "is not JSON (near byte %d); the rest was not validated", d.InputOffset())
			return
		}
		body, err := canonicalObject(text)
		if err != nil {
			rows.add(codeSyntax, where, "%s", err)
			continue
		}
		body = quoteAmount(body, "amount")
		var row rawRow
		var wrong violations
		if decode(body, &row, &wrong) && len(wrong) == 0 {
			unknownFields(body, &wrong)
		}
		if len(wrong) > 0 {
			rows.addAll(where, wrong)
			continue
		}
		if row.SubType != "" {
			rows.warn("subType is ignored")
		}
		if len(row.DebitParty) > 1 || len(row.CreditParty) > 1 {
			rows.warn("only the first identifier of debitParty and creditParty is used")
		}
		fields := batchFields{
			RequestID: row.RequestID, Mode: row.PaymentMode, PayeeFSP: row.PayeeFSP, Amount: row.Amount, Currency: row.Currency, Note: row.Description,
			BankCode: row.BankCode, PayerName: oneLine(row.PayerName), PayeeName: oneLine(row.PayeeName),
		}
		fields.PayerType, fields.Payer = only(row.DebitParty)
		fields.PayeeType, fields.Payee = only(row.CreditParty)
		rows.row(where, &rawNames, fields)
	}
	if _, err := d.Token(); err != nil {
		rows.add(codeSyntax, "the body", "is cut off: the array does not end")
		return
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		rows.add(codeSyntax, "the body", "has data after the array")
	}
}

// rawFields are the keys that a row may have.
var rawFields = []string{
	"requestId", "debitParty", "creditParty", "payeeDfspId", "paymentMode", "amount", "currency", "descriptionText",
	"bankCode", "payerName", "payeeName", "subType",
}

// unknownFields rejects the other keys of a row: ignoring payee_dfsp_id, say, would pay at another institution. Keys without
// a value lose nothing.
func unknownFields(row []byte, v *violations) {
	var object map[string]json.RawMessage
	_ = json.Unmarshal(row, &object) // it was decoded before
	for _, key := range slices.Sorted(maps.Keys(object)) {
		if value := string(object[key]); slices.Contains(rawFields, key) || value == "null" || value == `""` {
			continue
		}
		if !printable(key, 64) {
			key = "a key"
		}
		v.add(codeFormat, key, "is not a field of a batch row: there are %s", strings.Join(rawFields, ", "))
	}
}

// only is the first identifier of a party: the one that names the account.
func only(all []Identifier) (kind, value string) {
	if len(all) == 0 {
		return "", ""
	}
	return all[0].Key, all[0].Value
}
