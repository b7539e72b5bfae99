package mpesa

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
)

func TestAResultIsARejectionOnlyIfNothingWasPaid(t *testing.T) {
	for codes, want := range map[string]rail.Result{
		"2 3 4 7 8 12 14 2040 SFC_IC0003":       {State: rail.Rejected},
		"1 5 6 11 13 20 21 2001 2006 2028 8006": {State: rail.Rejected, Halted: true},
		"15 17 26 9999":                         {},
	} {
		for code := range strings.FieldsSeq(codes) {
			callback := httptest.NewRequest(http.MethodPost, "/"+resultPath, nil)
			got := new(Rail).readPayout(rail.Operation{}, callback, []byte(`{"Result":{"ResultCode":"`+code+`"}}`))
			if got.State != want.State || got.Halted != want.Halted || got.Reason == "" {
				t.Errorf("the result %s is read as %+v", code, got)
			}
		}
	}
}
