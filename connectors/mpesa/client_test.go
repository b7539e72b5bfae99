package mpesa_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/sim/mpesasim"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const customer = "254708374149"

func push(amount, currency string) mpesa.PushRequest {
	return mpesa.PushRequest{TransactionID: "t/1", Phone: "+" + customer, Amount: contract.Amount{Value: amount, Currency: currency}, Reference: "an account's number"}
}

// against is a client of a provider until the test ends.
func against(t testing.TB, provider http.Handler, callback string) *mpesa.Client {
	t.Helper()
	server := httptest.NewServer(provider)
	t.Cleanup(server.Close)
	c, err := mpesa.New(mpesa.Config{
		BaseURL: server.URL + "/", CallbackURL: callback, Tenant: "greenbank", Shortcode: "174379", Passkey: "pass", ConsumerKey: "key",
		ConsumerSecret: "secret", HTTP: server.Client(), Now: func() time.Time { return time.Date(2026, 1, 1, 22, 0, 0, 0, time.UTC) },
	})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// answering gives a token, and then always the same answer.
func answering(check func(path string, body map[string]string), status int, body string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/oauth/") {
			fmt.Fprint(w, `{"access_token":"T","expires_in":"3599"}`)
			return
		}
		var sent map[string]string
		_ = json.NewDecoder(r.Body).Decode(&sent)
		if check != nil {
			check(r.URL.Path+" "+r.Header.Get("Authorization"), sent)
		}
		w.Header().Set("Retry-After", "7")
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	})
}

func TestPushSaysWhatDarajaWants(t *testing.T) {
	var at string
	var sent map[string]string
	c := against(t, answering(func(path string, body map[string]string) { at, sent = path, body }, 200, `{"CheckoutRequestID":"C1","ResponseCode":"0"}`), "https://hub.example/cb")
	answer, err := c.Push(t.Context(), push("10.00", "KES"))
	if err != nil || !answer.Accepted || answer.CheckoutRequestID != "C1" || answer.Outcome != contract.Unknown {
		t.Fatalf("%+v, %v", answer, err)
	}
	password := base64.StdEncoding.EncodeToString([]byte("174379pass20260102010000")) // Nairobi is three hours ahead
	for name, want := range map[string]string{
		"Password": password, "Timestamp": "20260102010000", "Amount": "10", "PartyA": customer, "PartyB": "174379", "PhoneNumber": customer,
		"BusinessShortCode": "174379", "AccountReference": "an account's", "TransactionType": "CustomerPayBillOnline", "TransactionDesc": "Payment",
	} {
		if sent[name] != want {
			t.Errorf("%s %q, want %q", name, sent[name], want)
		}
	}
	code, named := strings.CutPrefix(sent["CallBackURL"], "https://hub.example/cb/greenbank/t%2F1/")
	if !named || !c.Told("t/1", code) || c.Told("t/2", code) || c.Told("t/1", "") || at != "/mpesa/stkpush/v1/processrequest Bearer T" {
		t.Errorf("%s at %s", sent["CallBackURL"], at)
	}
}

// What M-PESA may answer to a push, and whether somebody may have been asked to pay.
func TestPushAnswers(t *testing.T) {
	for _, test := range []struct {
		name, amount, currency string
		status                 int
		body                   string
		want                   contract.Outcome
		code                   contract.Code
	}{
		{"refused", "10", "KES", 400, `{"errorCode":"400.002.02"}`, contract.Rejected, contract.CodeInvalidRequest},
		{"an unlisted code", "10", "KES", 400, `{"errorCode":"400.009.09"}`, contract.Unknown, ""},
		{"no such merchant", "10", "KES", 500, `{"errorCode":"500.001.1001","errorMessage":"Merchant does not exist"}`, contract.Rejected, contract.CodeInvalidRequest},
		{"a wrong passkey", "10", "KES", 500, `{"errorCode":"500.001.1001","errorMessage":"[MerchantValidate] - Wrong credentials"}`, contract.Rejected, contract.CodeInvalidRequest},
		{"another session", "10", "KES", 500, `{"errorCode":"500.001.1001","errorMessage":"Unable to lock subscriber, a transaction is already in process"}`, contract.Rejected, contract.CodeOther},
		{"the same code with an unlisted message", "10", "KES", 500, `{"errorCode":"500.001.1001","errorMessage":"Error"}`, contract.Unknown, ""},
		{"refused without a word", "10", "KES", 400, `<html>`, contract.Unknown, ""},
		{"broken", "10", "KES", 500, `{"errorCode":"500.001.1000"}`, contract.Unknown, ""},
		{"a gateway gave up", "10", "KES", 504, ``, contract.Unknown, ""},
		{"success without an object", "10", "KES", 200, ``, contract.Unknown, ""},
		{"no id", "10", "KES", 200, `{"ResponseCode":"0"}`, contract.Unknown, ""},
		{"another response code", "10", "KES", 200, `{"ResponseCode":"1","CheckoutRequestID":"C1"}`, contract.Unknown, ""},
		{"cents", "10.50", "KES", 0, ``, contract.Rejected, contract.CodeInvalidRequest},
		{"no amount", "", "KES", 0, ``, contract.Rejected, contract.CodeInvalidRequest},
		{"dollars", "10", "USD", 0, ``, contract.Rejected, contract.CodeCurrencyMismatch},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := against(t, answering(func(string, map[string]string) {
				if test.status == 0 {
					t.Error("it was sent")
				}
			}, max(test.status, 200), test.body), "https://hub.example/cb")
			answer, err := c.Push(t.Context(), push(test.amount, test.currency))
			if err != nil || answer.Outcome != test.want || answer.Code != test.code || answer.Accepted {
				t.Errorf("%+v, %v", answer, err)
			}
		})
	}
	for status, check := range map[int]func(error) bool{
		401: func(err error) bool { return errors.Is(err, mpesa.ErrNotSent) },
		429: func(err error) bool {
			busy := (*sdk.Busy)(nil)
			return errors.As(err, &busy) && busy.After == 7*time.Second
		},
	} {
		body := map[int]string{429: `{"fault":{"detail":{"errorcode":"policies.ratelimit.SpikeArrestViolation"}}}`}[status]
		if _, err := against(t, answering(nil, status, body), "https://hub.example/cb").Push(t.Context(), push("10", "KES")); !check(err) {
			t.Errorf("%d: %v", status, err)
		}
	}
}

func TestAPushPaysATill(t *testing.T) {
	var sent map[string]string
	server := httptest.NewServer(answering(func(_ string, body map[string]string) { sent = body }, 200, `{}`))
	defer server.Close()
	c, err := mpesa.New(mpesa.Config{
		BaseURL: server.URL, CallbackURL: server.URL, Shortcode: "174379", Till: "555", Passkey: "p", ConsumerKey: "k", ConsumerSecret: "s", HTTP: server.Client(),
	})
	if err == nil {
		_, err = c.Push(t.Context(), push("10", "KES"))
	}
	if err != nil || sent["TransactionType"] != "CustomerBuyGoodsOnline" || sent["PartyB"] != "555" || sent["BusinessShortCode"] != "174379" {
		t.Errorf("%v, %v", sent, err)
	}
}

func TestThrottlingWithStatus500IsBusy(t *testing.T) {
	for _, code := range []string{"500.003.02", "500.003.03"} {
		c := against(t, answering(nil, 500, `{"errorCode":"`+code+`"}`), "https://hub.example/cb")
		if answer, err := c.Push(t.Context(), push("10", "KES")); !sdk.IsBusy(err) {
			t.Errorf("%s: %+v, %v", code, answer, err)
		}
	}
}

// Each new token invalidates the one before it, so two nodes keep invalidating each other's.
func TestAnInvalidatedTokenIsRenewed(t *testing.T) {
	provider := mpesasim.New(mpesasim.SingleToken())
	defer provider.Close()
	provider.Open(customer, 100)
	nodes := []*mpesa.Client{against(t, provider, "https://hub.example/cb"), against(t, provider, "https://hub.example/cb")}
	for i := range 4 {
		provider.Script(mpesasim.Lost)
		if answer, err := nodes[i%2].Push(t.Context(), push("10", "KES")); err != nil || !answer.Accepted {
			t.Fatalf("push %d: %+v, %v", i, answer, err)
		}
	}
	if provider.Takings() != 40 {
		t.Errorf("the business received %d", provider.Takings())
	}
}

func TestHealthFailsOnBadCredentials(t *testing.T) {
	for body, status := range map[string]int{
		`{"errorCode":"404.001.03","errorMessage":"Invalid Access Token"}`:      404,
		`{"errorCode":"404.001.01","errorMessage":"Resource not found"}`:        404,
		`{"errorCode":"500.001.1001","errorMessage":"Wrong credentials"}`:       500,
		`{"errorCode":"500.001.1001","errorMessage":"Merchant does not exist"}`: 500,
	} {
		if against(t, answering(nil, status, body), "https://hub.example/cb").Health(t.Context()) == nil {
			t.Errorf("%s counts as healthy", body)
		}
	}
}

func TestQueryAnswers(t *testing.T) {
	for _, test := range []struct {
		status   int
		body     string
		want     contract.Outcome
		code     contract.Code
		accepted bool
	}{
		{200, `{"CheckoutRequestID":"C1","ResultCode":"0"}`, contract.Done, "", false},
		{200, `{"CheckoutRequestID":"C1","ResultCode":0}`, contract.Done, "", false},
		{200, `{"CheckoutRequestID":"C2","ResultCode":"0"}`, contract.Unknown, "", false},
		{200, `{"CheckoutRequestID":"C1","ResultCode":"1"}`, contract.Rejected, contract.CodeInsufficientFunds, false},
		{200, `{"CheckoutRequestID":"C1","ResultCode":"1032"}`, contract.Rejected, contract.CodeOther, false},
		{200, `{"CheckoutRequestID":"C1","ResultCode":"1037"}`, contract.Rejected, contract.CodeTimeout, false},
		{200, `{"CheckoutRequestID":"C1","ResultCode":"4"}`, contract.Rejected, contract.CodeLimitExceeded, false},
		{200, `{"CheckoutRequestID":"C1","ResultCode":1001}`, contract.Rejected, contract.CodeOther, false},
		{200, `{"CheckoutRequestID":"C1","ResultCode":"2028"}`, contract.Rejected, contract.CodeInvalidRequest, false},
		{200, `{"CheckoutRequestID":"C1","ResultCode":"SFC_IC0003"}`, contract.Rejected, contract.CodeInvalidRequest, false},
		{200, `{"CheckoutRequestID":"C1","ResultCode":"4999"}`, contract.Unknown, "", true},
		{200, `{"CheckoutRequestID":"C1","ResultCode":"77"}`, contract.Unknown, "", false},
		{200, `{"CheckoutRequestID":"C1"}`, contract.Unknown, "", false},
		{200, `{"CheckoutRequestID":"C1","ResultCode":true}`, contract.Unknown, "", false},
		{500, `{"errorCode":"500.001.1001"}`, contract.Unknown, "", true},
		{500, `{"errorCode":"500.001.1000"}`, contract.Unknown, "", false},
	} {
		a := against(t, answering(nil, test.status, test.body), "https://hub.example/cb").Query(t.Context(), "C1")
		if a.Outcome != test.want || a.Code != test.code || a.Accepted != test.accepted {
			t.Errorf("%d %s: %+v", test.status, test.body, a)
		}
	}
}

// Under each fault: what the push says, how often M-PESA calls back, and what a query says in the end. No answer is a wrong one.
func TestFaults(t *testing.T) {
	for _, test := range []struct {
		fault     mpesasim.Fault
		accepted  bool
		callbacks int
		want      contract.Outcome
		paid      int64
	}{
		{mpesasim.None, true, 1, contract.Done, 10},
		{mpesasim.Late, true, 1, contract.Done, 10},
		{mpesasim.Double, true, 2, contract.Done, 10},
		{mpesasim.Lost, true, 0, contract.Done, 10},
		{mpesasim.Contradicts, true, 1, contract.Rejected, 0},
		{mpesasim.Pending, true, 1, contract.Done, 10},
		{mpesasim.Wrong, true, 1, contract.Done, 10},
		{mpesasim.AnswerLost, false, 1, contract.Done, 10},
		{mpesasim.Cancelled, true, 1, contract.Rejected, 0},
		{mpesasim.Broken, false, 0, contract.Unknown, 0},
	} {
		t.Run(string(test.fault), func(t *testing.T) {
			var mu sync.Mutex
			var came []mpesa.Notification
			inbox := httptest.NewServer(mpesa.Callbacks("/cb", func(_ context.Context, n mpesa.Notification) error {
				mu.Lock()
				defer mu.Unlock()
				came = append(came, n)
				return nil
			}))
			defer inbox.Close()
			sim := mpesasim.New()
			sim.Open(customer, 100)
			sim.Script(test.fault)
			c := against(t, sim, inbox.URL+"/cb")
			answer, err := c.Push(t.Context(), push("10", "KES"))
			if err != nil || answer.Accepted != test.accepted || answer.Outcome != contract.Unknown {
				t.Fatalf("%+v, %v", answer, err)
			}
			if test.fault == mpesasim.Pending {
				if a := c.Query(t.Context(), answer.CheckoutRequestID); a.Outcome != contract.Unknown || !a.Accepted {
					t.Errorf("before the customer answered: %+v", a)
				}
			}
			sim.Settle()
			deadline := time.Now().Add(time.Minute)
			for count := -1; count != test.callbacks && time.Now().Before(deadline); time.Sleep(time.Millisecond) {
				mu.Lock()
				count = len(came)
				mu.Unlock()
			}
			sim.Close()
			if len(came) != test.callbacks {
				t.Fatalf("%d callbacks", len(came))
			}
			for _, n := range came {
				if n.Tenant != "greenbank" || n.TransactionID != "t/1" || !c.Told("t/1", n.Code) || n.CheckoutRequestID == "" {
					t.Errorf("%+v", n)
				}
			}
			if a := c.Query(t.Context(), "ws_CO_1"); a.Outcome != test.want {
				t.Errorf("%+v", a)
			}
			if sim.Takings() != test.paid || sim.Balance(customer) != 100-test.paid {
				t.Errorf("paid %d", sim.Takings())
			}
		})
	}
}

func TestTheSameSeedGivesTheSameFaults(t *testing.T) {
	run := func(seed uint64) string {
		sim := mpesasim.New(mpesasim.Seeded(seed, map[mpesasim.Fault]int{mpesasim.Lost: 300, mpesasim.Cancelled: 300}))
		sim.Open(customer, 1000)
		c := against(t, sim, "http://127.0.0.1:1/cb")
		said := ""
		for range 20 {
			answer, err := c.Push(t.Context(), push("1", "KES"))
			if err != nil {
				t.Fatal(err)
			}
			said += string(c.Query(t.Context(), answer.CheckoutRequestID).Outcome) + " "
		}
		sim.Close()
		return said
	}
	if a, b := run(1), run(1); a != b || a == run(2) {
		t.Errorf("%s\n%s", a, b)
	}
}

func TestCallbacksAreAnsweredAsTheyWereTaken(t *testing.T) {
	for _, test := range []struct {
		body string
		err  error
		want int
	}{
		{`{"Body":{"stkCallback":{"CheckoutRequestID":"C1","ResultCode":0}}}`, nil, 200},
		{`{"Body":{"stkCallback":{"CheckoutRequestID":"C1"}}}`, errors.New("no log"), 503},
		{`{"Body":{"stkCallback":{"CheckoutRequestID":"C1"}}}`, fmt.Errorf("it: %w", mpesa.ErrForeign), 403},
		{`{"Body":{"stkCallback":{"CheckoutRequestID":7}}}`, nil, 400},
		{`{}`, nil, 400},
		{`no`, nil, 400},
	} {
		w := httptest.NewRecorder()
		mpesa.Callbacks("/cb", func(context.Context, mpesa.Notification) error { return test.err }).
			ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/cb/green/"+url.PathEscape("t/1")+"/code", strings.NewReader(test.body)))
		if w.Code != test.want {
			t.Errorf("%s: %d", test.body, w.Code)
		}
	}
}

func TestConfigurationIsChecked(t *testing.T) {
	whole := mpesa.Config{BaseURL: "https://m.example", CallbackURL: "https://h.example", Shortcode: "1", Passkey: "p", ConsumerKey: "k", ConsumerSecret: "s"}
	if _, err := mpesa.New(whole); err != nil {
		t.Error(err)
	}
	for name, spoil := range map[string]func(*mpesa.Config){
		"url": func(c *mpesa.Config) { c.BaseURL = "m.example" }, "callback": func(c *mpesa.Config) { c.CallbackURL = "" },
		"passkey": func(c *mpesa.Config) { c.Passkey = "" }, "secret": func(c *mpesa.Config) { c.ConsumerSecret = "" },
	} {
		c := whole
		spoil(&c)
		if _, err := mpesa.New(c); err == nil {
			t.Errorf("%s: taken", name)
		}
	}
}

// Whatever is posted, it is taken as a callback about some push, or refused.
func FuzzCallback(f *testing.F) {
	f.Add(`{"Body":{"stkCallback":{"CheckoutRequestID":"C1","ResultCode":0}}}`)
	f.Add(`{"Body":[]}`)
	f.Fuzz(func(t *testing.T, body string) {
		taken := false
		w := httptest.NewRecorder()
		mpesa.Callbacks("/cb", func(_ context.Context, n mpesa.Notification) error {
			taken = n.CheckoutRequestID != ""
			return nil
		}).ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/cb/green/t1/code", strings.NewReader(body)))
		if taken != (w.Code == http.StatusOK) || !taken && w.Code != http.StatusBadRequest {
			t.Errorf("%q: %d", body, w.Code)
		}
	})
}
