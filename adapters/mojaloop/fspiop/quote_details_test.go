package fspiop

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

func TestDescribeKeepsAQuoteValid(t *testing.T) {
	standard := TransactionType{Scenario: "TRANSFER", Initiator: "PAYER", InitiatorType: "CONSUMER"}
	const id = "7c23e80c-d078-4077-8263-2c047876fcf6"
	for name, c := range map[string]struct {
		given string
		want  QuotesPost
	}{
		"nothing": {`{}`, QuotesPost{AmountType: "SEND", TransactionType: standard}},
		"everything": {
			`{"amountType":"RECEIVE","note":"rent","geoCode":{"latitude":"-1.28","longitude":"36.82"},"extensionList":{"extension":[{"key":"a","value":"b"}]},
			"transactionType":{"scenario":"refund","subScenario":"RENT","initiator":"PAYEE","initiatorType":"AGENT","balanceOfPayments":"123",
			"refundInfo":{"originalTransactionId":"` + id + `","refundReason":"twice"}}}`,
			QuotesPost{
				AmountType: "RECEIVE", Note: "rent", GeoCode: &GeoCode{"-1.28", "36.82"}, ExtensionList: &ExtensionList{[]Extension{{"a", "b"}}},
				TransactionType: TransactionType{"REFUND", "RENT", "PAYEE", "AGENT", &RefundInfo{id, "twice"}, "123"},
			},
		},
		"more than FSPIOP carries": {
			`{"note":"` + strings.Repeat("é", 129) + `","geoCode":{"latitude":"-1.123456789","longitude":"36.0000009"},"extensionList":{"extension":[{"key":"a"}]},
			"transactionType":{"scenario":"MPESA","subScenario":"buy goods","initiatorType":"ROBOT","refundInfo":{"originalTransactionId":"1"}}}`,
			QuotesPost{AmountType: "SEND", TransactionType: standard, Note: strings.Repeat("é", 128), GeoCode: &GeoCode{"-1.123456", "36.000000"}},
		},
	} {
		var details QuoteDetails
		if err := json.Unmarshal([]byte(c.given), &details); err != nil {
			t.Fatal(err)
		}
		got := QuotesPost{AmountType: "SEND", TransactionType: standard}
		if got.Describe(details); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}
