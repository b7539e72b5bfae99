//go:build integration || slow

package amskit

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/internal/platform/faultproxy"
	"github.com/payhub/payhub/internal/sim/amskit/bank"
)

type inMemory struct{ http.Handler }

func (m inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	response := httptest.NewRecorder()
	m.ServeHTTP(response, r)
	return response.Result(), nil
}

// relay is a stateless adapter whose core speaks the contract. It is correct unless it has a mistake.
type relay struct {
	mistake string
	core    http.RoundTripper
}

const timedOut = -1

var amountField = regexp.MustCompile(`"amount":"(\d+)\.(\d\d)"`)

// impatient is the context of a call whose timeout ends as soon as it has to wait. The core in memory ignores it.
func impatient() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

func (a relay) call(r *http.Request, body []byte) (status int, text []byte) {
	request := httptest.NewRequestWithContext(impatient(), r.Method, "http://core.test"+r.URL.RequestURI(), bytes.NewReader(body))
	response, err := a.core.RoundTrip(request)
	if errors.Is(err, context.Canceled) {
		return timedOut, nil
	}
	if err != nil {
		return 0, nil
	}
	defer response.Body.Close()
	text, _ = io.ReadAll(response.Body)
	return response.StatusCode, text
}

func (a relay) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	isWrite := r.Method == http.MethodPost
	if isWrite && r.Header.Get(amshttp.HeaderAtMostOnce) != "true" && a.mistake != "takes writes from any hub" {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	if a.mistake == "sends cents" {
		body = amountField.ReplaceAll(body, []byte(`"amount":"$1$2"`))
	}
	status, text := a.call(r, body)
	switch {
	case a.mistake == "retries with a new reference" && isWrite && status == http.StatusServiceUnavailable:
		status, text = a.call(r, bytes.Replace(body, []byte(`"reference":"`), []byte(`"reference":"again`), 1))
	case a.mistake == "rejects a 502" && isWrite && status == http.StatusBadGateway,
		a.mistake == "rejects its own timeout" && isWrite && status == timedOut:
		status, text = http.StatusUnprocessableEntity, []byte(`{"code":"LIMIT_EXCEEDED"}`)
	case a.mistake == "passes a 429 on" && status == http.StatusTooManyRequests:
	case a.mistake == "trusts a bare 404" && status == http.StatusNotFound && !json.Valid(text):
		text = []byte(`{"code":"OPERATION_NOT_FOUND"}`)
	case a.mistake == "reads one page" && strings.HasSuffix(r.URL.Path, "/statement"):
		var page bank.Statement
		_ = json.Unmarshal(text, &page)
		page.Lines, page.More = page.Lines[:min(len(page.Lines), 50)], false
		text, _ = json.Marshal(page)
	case !json.Valid(text), status == http.StatusTooManyRequests:
		status = http.StatusBadGateway
	}
	w.WriteHeader(status)
	fmt.Fprintf(w, "%s", text)
}

func relayTarget(t *testing.T, mistake string) Target {
	proxy := &faultproxy.Proxy{Transport: inMemory{bank.Handler(bank.NewCore(), true)}}
	target := serve(t, relay{mistake, proxy})
	target.Stateless, target.Provider, target.Unit = true, proxy, faultproxy.Major
	target.Stall = true
	return target
}

func TestAStatelessAdapterPassesTheKit(t *testing.T) {
	target := relayTarget(t, "")
	scaffold := bank.Remote{URL: "http://core.test", Client: &http.Client{Transport: target.Provider}}
	target.URL = serve(t, bank.Stateless(bank.Handler(scaffold, true))).URL
	target.Stall = false // The scaffold would wait for its real timeout.
	for _, target.DebitHolds = range []bool{false, true} {
		for _, check := range Checks() {
			if r := check.Run(target); r.State == Failed || r.Hint != "" && r.Hint != errNoStall.remedy {
				t.Errorf("%+v", r)
			}
		}
	}
}

func TestTheProxyFailsEachBrokenAdapterByName(t *testing.T) {
	for mistake, check := range map[string]wireCheck{
		"rejects a 502":                providerChecks[0],
		"passes a 429 on":              providerChecks[0],
		"retries with a new reference": providerChecks[0],
		"trusts a bare 404":            providerChecks[1],
		"sends cents":                  providerChecks[2],
		"reads one page":               providerChecks[3],
		"rejects its own timeout":      providerChecks[4],
		"takes writes from any hub":    guardCheck,
	} {
		if r := check.run(relayTarget(t, "")); r.State != Passed {
			t.Errorf("the correct adapter: %+v", r)
		}
		if r := check.run(relayTarget(t, mistake)); r.State != Failed {
			t.Errorf("an adapter that %s: %+v", mistake, r)
		}
	}
}

func TestWithoutTheProxyItsChecksAreUnproven(t *testing.T) {
	target := serve(t, bank.Handler(bank.NewCore(), true))
	for _, check := range providerChecks {
		if r := check.run(target); r.State != Skipped || r.Hint != useProxy {
			t.Errorf("%+v", r)
		}
	}
}

func TestTheProxyFailsABrokenCreditOnlyAdapter(t *testing.T) {
	for mistake, want := range map[string][]string{
		"": nil, "rejects a 502": {providerChecks[0].name}, "retries with a new reference": {providerChecks[0].name},
		"rejects its own timeout": {stallName},
	} {
		target := relayTarget(t, mistake)
		s, err := target.subject()
		if err != nil || s.openAlice() != nil {
			t.Fatal(err)
		}
		adapter := relay{mistake, target.Provider}
		target.URL = serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Header.Set(amshttp.HeaderAtMostOnce, "true")
			if r.URL.Path == "/parties" {
				r.URL.Path = "/accounts/" + r.FormValue("id")
			}
			adapter.ServeHTTP(w, r)
		})).URL
		var failed []string
		for _, check := range CreditChecks(string(s.Account("alice")), false) {
			if r := check.Run(target); r.State != Passed {
				failed = append(failed, r.Check)
			}
		}
		if !slices.Equal(failed, want) {
			t.Errorf("an adapter with the mistake %q does not pass %q, want %q", mistake, failed, want)
		}
	}
}
