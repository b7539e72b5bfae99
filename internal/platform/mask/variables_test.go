package mask_test

import (
	"cmp"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/mask"
)

func TestUnlistedVariablesAreMasked(t *testing.T) {
	m, err := mask.New(mask.Options{Fields: []string{"clear:orderId"}})
	if err != nil {
		t.Fatal(err)
	}
	marked, pseudonym := regexp.MustCompile(`<[^>]*>`), regexp.MustCompile(`masked-[\w-]{16}`)
	for _, text := range []string{ // what is in angle brackets is masked
		`{"type":"mail","variables":{"customer":"<Ann>","orderId":"A1","count":3,"ok":true,"state":"<DONE>","list":["<Ann>"]}}`,
		`{"name":"copy","scopeKey":1,"value":"{\"of\":\"<Ann>\",\"id\":\"<Ann>\"}","bpmnProcessId":"p"}`,
		`{"name":"orderId","value":"\"A1\""}`,
		`{"variables":[{"name":"count","value":"3"},{"name":"copy","value":"\"<Ann>\""}]}`,
		`{"decisionOutput":"\"<Ann>\"","decisionName":"Watchlist"}`,
		`{"variables":{"access":{"who":"ada@bank.example","what":"login"},"subject":"<ann@home.example>","who":"<Ann>"}}`,
		`{"variables":{"prepared":{"atomic":true,"payee":{"account":"<b-1>","name":"<Ann>","amount":{"amount":"9.50","currency":"USD"}}}}}`,
		`{"sequence":1,"variables":{"payeeRail":"bank","rounding":"half-up","feeAccount":"<fees>",` +
			`"legs":[{"id":"fee","side":"credit","name":"<Ann>"}]}}`,
		`{"sequence":1,"variables":{"results":[{"reference":"t:hold","finding":"done","reason":"<Ann>","providerReference":"<Ann>"}]}}`,
		`{"sequence":1,"variables":{"references":[{"operation":"payout","reference":"R-3066230255"}],"reference":"<INV-27710100001>"}}`,
		`{"variables":{"customData":[{"action":{"by":"<Ann>"}}]}}`,
		`{"variables":{"status":"<Ann Lee>","reference":"<rent of Ann>","action":"<call Ann>","errorCode":"<Ann>","code":"OVER_LIMIT"}}`,
		`{"variables":{"reference":"<27710100002>","clientRefId":"<ann@home.example>","clientCorrelationId":"order-17"}}`,
		`{"name":"reference","scopeKey":1,"value":"\"<Ann Lee>\""}`,
		`{"sequence":1,"variables":{"request":{"name":"<burst>","key":"<27710100001>","id":"<Ann>"}}}`,
		`{"name":"key","scopeKey":1,"value":"\"<27710100001>\""}`,
		`{"variables":{"seen":{"<27710100001>":1}}}`,
		`{"variables":{"clientRefId":"<INV-27710100001>","clientCorrelationId":"<key27710100001>"}}`,
		`{"variables":{"clientRefId":"INV-20270110-7","clientCorrelationId":"6f2d0c1e-1b2c-4d3e-8f4a-277101000012"}}`,
		`{"name":"type","scopeKey":1,"value":"\"<Ann>\""}`,
		`{"variables":{"scores":{"<Ann Lee>":1}},"customHeaders":{"name":"<Ann>"}}`,
	} {
		got := string(m.JSON([]byte(strings.NewReplacer("<", "", ">", "").Replace(text))))
		if pseudonym.ReplaceAllString(got, "*") != marked.ReplaceAllString(text, "*") {
			t.Errorf("%s became %s", text, got)
		}
	}
}

func TestEarlierListsOfFieldsGiveTheSameResultAsNone(t *testing.T) {
	const text = `{"variables":{"payment":{"payerName":"Ann"},"note":"Ann","customData":[{"key":"colour","value":"Ann"}],"customer":"Ann"}}`
	var first string
	for _, fields := range [][]string{nil, {}, {"usual"}, {"usual", "unlisted"}, mask.Fields, {"shoeSize"}} {
		m, err := mask.New(mask.Options{Fields: fields})
		if err != nil {
			t.Fatal(err)
		}
		got := string(m.Record([]byte(text)))
		if first = cmp.Or(first, got); got != first || strings.Contains(got, `"Ann"`) {
			t.Errorf("with %q it is exported as %s", fields, got)
		}
	}
}
