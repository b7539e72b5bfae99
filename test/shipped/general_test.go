//go:build integration || slow

package shipped

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strings"

	rest "github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
)

// general are the connectors of no scheme and no account system.
func general() []connector {
	const bank = `{"method":"POST","url":"https://bank.test/payments","authentication":{"type":"bearer","token":"{{secrets.BANK}}"},"readTimeoutInSeconds":1`
	calls := sdktest.Subject{
		JobType: rest.JobType, Variables: bank + `,"idempotent":true,"statusRequest":{"url":"https://bank.test/payments/{{key}}"}}`, Secret: "BANK",
		Headers: map[string]string{sdk.HeaderResultVariable: "result"},
		Repeats: true, // the kit's target deduplicates by key, and its cases expect a lost request to be sent again
		Start: start(rest.JobType, func(s sdktest.Setup) []sdk.Handler {
			return rest.Handlers(rest.Options{Hosts: []string{"bank.test"}, Transport: toTarget(s.Target)})
		}),
		Target: target(sdktest.API{Done: receipt}),
		Except: map[string]string{"wrong answer": "the model's `errorExpression` validates responses"},
	}
	hook := sdktest.Subject{
		JobType: notify.JobWebhook, Variables: `{"url":"https://shop.test/events","event":"payment.committed"}`, Repeats: true,
		Start: start(notify.JobWebhook, func(s sdktest.Setup) []sdk.Handler {
			return notify.Handlers(notify.Options{
				WebhookKey: []byte(strings.Repeat("k", 32)), Hosts: []string{"shop.test"}, Transport: toTarget(s.Target),
			})
		}),
		Target: target(sdktest.API{
			Send: func(r *http.Request, _ []byte) (string, bool) {
				return r.Header.Get(notify.HeaderEvent), r.Method == http.MethodPost
			},
		}),
		Except: map[string]string{
			"wrong answer":    "the response is only an acknowledgement",
			"rejected repeat": "an event moves no money, and a receiver has no status to query",
		},
	}
	return []connector{{calls, "`" + rest.JobTypeCamunda + "`"}, {hook, ""}}
}

// start starts the handler of one job type among those of a connector, with the kit's times.
func start(jobType string, handlers func(sdktest.Setup) []sdk.Handler) func(sdktest.Setup) (sdktest.Process, error) {
	return sdktest.InProcess(func(s sdktest.Setup) []sdk.Handler {
		for _, h := range handlers(s) {
			if h.Type() == jobType {
				return []sdk.Handler{h.With(s.Options()...)}
			}
		}
		panic("the connector does not serve " + jobType)
	})
}

// target makes doubles of one protocol.
func target(api sdktest.API) func() (sdktest.Target, error) {
	return func() (sdktest.Target, error) { return sdktest.NewTarget(api) }
}

// toTarget sends every request to the double, whatever host it names.
func toTarget(t sdktest.Target) http.RoundTripper { return redirected{t.URL()} }

type redirected struct{ to string }

// RoundTrip implements http.RoundTripper.
func (d redirected) RoundTrip(r *http.Request) (*http.Response, error) {
	at, err := url.Parse(d.to)
	if err != nil {
		return nil, err
	}
	r = r.Clone(r.Context())
	r.URL.Scheme, r.URL.Host = at.Scheme, at.Host
	return http.DefaultTransport.RoundTrip(r)
}

// receipt is the kit's own answer without its date, which would make equal answers differ.
func receipt(w http.ResponseWriter, key string) {
	w.Header()["Date"] = nil
	answer(w, http.StatusOK, map[string]string{"id": "p-" + key, "key": key})
}

func answer(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the caller is gone when this fails
}
