package dialect

import "testing"

func TestResponse(t *testing.T) {
	type object = map[string]any
	got, err := Response([]object{
		{"amount": "10.50", "payerFee": "", "totalAmount": "100.00", "failedAmount": "90071992547409930", "currency": "10"},
		{"startedAt": "1970-01-01T00:00:01Z", "completedAt": nil, "errorInformation": nil},
		{"batchId": "b", "file": "pay.csv", "subBatches": []object{}},
	}, "https://hub")
	const want = `[{"amount":10.5,"currency":"10","failedAmount":90071992547409930,"payerFee":null,"totalAmount":100},` +
		`{"completedAt":null,"startedAt":1000},{"batchId":"b","file":"https://hub/api/v1/batches/b/result.csv",` +
		`"subBatchList":[],"subBatchSummaryList":[],"subBatches":[],"totalSubBatches":0}]`
	if err != nil || jsonText(got) != want {
		t.Errorf("got %s, %v", jsonText(got), err)
	}
}
