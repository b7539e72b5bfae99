//go:build integration || slow

package connectors

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/testkit"
)

const (
	probeAmount = `{"amount":"10.50","currency":"USD"}`
	probeOrder  = `"party":{"partyIdType":"MSISDN","partyIdentifier":"999"},"amount":` + probeAmount +
		`,"shortReference":"b0a19ee0658a50dca2486862c6c20576p00","addedLater":1`
	// signedWebhook would change if it were parsed and written again.
	signedWebhook = `{"fee":  1.50}`
)

func probeOperation(left time.Duration, callback string) string {
	deadline := time.Now().Add(left).Format(time.RFC3339Nano)
	return fmt.Sprintf(`{"kind":"collect","deadline":%q,"callbackUrl":%q,%s}`, deadline, callback, probeOrder)
}

func probeSubmission(references string) string {
	var members []string
	for reference := range strings.FieldsSeq(references) {
		members = append(members, fmt.Sprintf(`{"kind":"payout","reference":%q,%s}`, reference, probeOrder))
	}
	const form = `{"sealedAt":"2030-01-31T09:00:00Z","executionDate":"2030-01-31","count":%d,"total":%s,"members":[%s]}`
	return fmt.Sprintf(form, len(members), probeAmount, strings.Join(members, ","))
}

// checkLibrary checks with a probe what the kit cannot see. Every library has to behave in the same way.
func checkLibrary(a adapters, startProbe string) {
	checkDoesNotStart(a, "LISTEN=0.0.0.0:0 SUBMISSIONS=probe "+startProbe, "not a loopback address")
	checkDoesNotStart(a, "LISTEN=127.0.0.1:0 SUBMISSIONS=unqueried "+startProbe, "the adapter has a query, so ")

	arrived, released := make(chan bool, 2), make(chan bool)
	release := sync.OnceFunc(func() { close(released) })
	hub := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		switch r.URL.Path {
		case "/announced":
			arrived <- true
			<-released
		case "/silent":
			<-released
		case "/rails/results/acme/wallets":
			if !strings.Contains(string(body), `"reference":"stored"`) || !strings.Contains(string(body), `"state":"done"`) {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		case "/rails/validations/acme/wallets":
			fmt.Fprintf(w, `{"valid":true,"name":%q}`, r.Header.Get("Authorization"))
		}
	}))
	defer hub.Close()
	defer release()
	settings := append(reportingTo(hub.URL), "SUBMISSIONS=probe", "MANAGEMENT_LISTEN=127.0.0.1:0", "MAX_REQUESTS=2")
	probe := a.start("rail", startProbe, settings...)
	checkAuthentication(a, probe)
	checkResults(a, probe)
	checkOtherListeners(a, probe)

	waits := "PUT " + probe.url + "/operations/waits"
	// On a slow machine, the deadline may pass before the call begins.
	testkit.Eventually(a.T, "a call that outlasts its deadline is unknown", func() bool {
		status, _ := send(a.client, bearer(a.token(nil)), waits, probeOperation(time.Second, hub.URL+"/silent"))
		return status == http.StatusBadGateway
	})

	// Two requests fill the adapter, and both end well although it is stopped meanwhile.
	var running sync.WaitGroup
	for range 2 {
		running.Go(func() { a.expect(waits, probeOperation(time.Hour, hub.URL+"/announced"), 200, "pending") })
		testkit.Receive(a.T, "the probe's request", arrived)
	}
	a.expect("GET "+probe.url+"/capabilities", "", 429)
	idle, err := net.Dial("tcp", probe.addressOf("webhooks")) // It must not keep the adapter alive.
	if err != nil {
		a.Fatal(err)
	}
	defer idle.Close()
	running.Go(func() { probe.End(syscall.SIGTERM) })
	testkit.Eventually(a.T, "the adapter stops listening", func() bool {
		connection, err := net.Dial("tcp", probe.address)
		return err != nil || connection.Close() != nil
	})
	release()
	running.Wait()
}

func checkDoesNotStart(a adapters, command, cause string) {
	adapter := a.launch("rail", command)
	testkit.Eventually(a.T, command+" ends", func() bool { return !adapter.Running() })
	if !strings.Contains(adapter.Log(), cause) {
		a.Errorf("%s has ended without %q", command, cause)
	}
}

func bearer(token string) http.Header { return http.Header{"Authorization": {"Bearer " + token}} }

func checkAuthentication(a adapters, probe adapterProcess) {
	request, valid := "GET "+probe.url+"/capabilities", a.token(nil)
	if status, text := send(a.anonymous, bearer(valid), request, ""); status != 0 {
		a.Errorf("a request without a certificate gives %d %s", status, text)
	}
	for name, token := range map[string]string{
		"no token":          "",
		"another audience":  a.token(claims{"aud": "other"}),
		"another issuer":    a.token(claims{"iss": "https://other.example"}),
		"an expired token":  a.token(claims{"exp": 1_000_000_000}),
		"no expiry":         a.token(claims{"exp": nil}),
		"a wrong signature": valid[:len(valid)-8] + "AAAAAAAA",
	} {
		if status, text := send(a.client, bearer(token), request, ""); status != http.StatusUnauthorized {
			a.Errorf("a request with %s gives %d %s", name, status, text)
		}
	}
}

func checkResults(a adapters, probe adapterProcess) {
	operation, submission := probeOperation(time.Hour, ""), probeSubmission("paid")
	for _, c := range []struct {
		request, body string
		status        int
		want          string
	}{
		{"PUT /operations/paid", operation, 200, `"26.875"`},
		{"PUT /operations/paid", probeOperation(-time.Second, ""), 200, "notSent"},
		{"PUT /operations/paid", strings.Replace(operation, "10.50", "1e3", 1), 400, "amount"},
		{"PUT /operations/paid", "{", 400, "reason"},
		{"PUT /operations/throws", operation, 502, "the adapter failed"},
		{"PUT /operations/forwards", operation, 502, "the adapter failed"},
		{"PUT /operations/unlisted", operation, 502, "E4711"},
		{"PUT /operations/nothing", operation, 502, "no result"},
		{"PUT /operations/none", operation, 502, "not valid"},
		{"GET /operations/busy", "", 429, "limits the rate"},
		{"GET /operations/none", "", 200, "none"},
		{"GET /operations/notSent", "", 502, "not valid"},
		{"POST /operations/1/otp", `{"otp":"1234"}`, 200, "R/1+ 1234"},
		{"POST /operations/1/cancel", "{}", 501, "no method"},
		{"PUT /submissions/paid", submission, 502, "as a whole"},
		{"PUT /submissions/throws", submission, 502, "the adapter failed"},
		{"POST /submissions/S1/file", submission, 200, `"name":"S1"`},
		{"POST /responses", `{"name":"noise","content":""}`, 200, `{"unreadable":"noise"}`},
		{"POST /quotes", operation, 200, `"charge":` + probeAmount},
		{"GET /statement?from=2030-06-01T00:00:00Z&to=2031-06-01T00:00:00Z&after=c", "", 200, "2030 2031 c"},
	} {
		a.expect(strings.Replace(c.request, " ", " "+probe.url, 1), c.body, c.status, c.want)
	}
	can := a.expect("GET "+probe.url+"/capabilities", "", 200, `"operations":["payout","collect"]`,
		`"files":true`, `"queryWithMembers":true`, `"statement":true`, `"chargeQuote":true`)
	if strings.Count(can, "true") != 4 {
		a.Errorf("the capabilities have something that the probe does not declare: %s", can)
	}
	const paid = rail.MaxSubmissionSize - 4
	largest := probeSubmission("throws unlisted nothing none" + strings.Repeat(" paid", paid))
	listed := a.expect("POST "+probe.url+"/submissions/S1/query", largest, 200, "E4711")
	if strings.Count(listed, `"pending"`) != 5 || strings.Count(listed, `"done"`) != paid {
		a.Errorf("the whole and four members must be pending, and the others done: %.800s", listed)
	}
}

func checkOtherListeners(a adapters, probe adapterProcess) {
	webhooks, management := probe.urlOf("webhooks"), probe.urlOf("management")
	a.expect("POST "+webhooks+"/events?stored", signedWebhook, 200, `"name":"Bearer k"`)
	a.expect("POST "+webhooks+"/events?lost", signedWebhook, 502, "503")
	a.expect("POST "+webhooks+"/events?ids[0]=a|b", signedWebhook, 502, "503")
	a.expect("GET "+webhooks+"/actuator/env", "", 401)
	a.expect("PUT "+webhooks+"/operations/paid", probeOperation(time.Hour, ""), 401)
	// A server may close the connection before the client has read the status.
	if status, text := send(a.client, nil, "POST "+webhooks, strings.Repeat(" ", 1<<20+1)); status != 413 && status != 0 {
		a.Errorf("a large webhook gives %d %s", status, text)
	}
	a.expect("GET "+management+"/capabilities", "", 404)
	a.expect("GET "+management+"/health", "", 200)
	a.expect("GET "+management+"/metrics", "", 200, `payhub_adapter_request_seconds_count{operation="send",status="502"} 5`)
}
