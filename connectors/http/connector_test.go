package http_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// service is a REST service that notes what it gets.
type service struct {
	*httptest.Server

	mu     sync.Mutex
	seen   []string                                            // method, path and query
	bodies []string                                            // of the requests
	header nethttp.Header                                      // of the last request
	done   map[string]bool                                     // idempotency keys carried out
	lose   int                                                 // so many answers are lost after the work was done
	answer func(nethttp.ResponseWriter, *nethttp.Request) bool // false: the usual answer
}

func newService(t *testing.T) *service {
	s := &service{done: map[string]bool{}}
	s.Server = testkit.StoppableServer(t, nethttp.HandlerFunc(s.serve))
	return s
}

func (s *service) serve(w nethttp.ResponseWriter, r *nethttp.Request) {
	body, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen, s.bodies, s.header = append(s.seen, r.Method+" "+r.URL.RequestURI()), append(s.bodies, string(body)), r.Header.Clone()
	if s.answer != nil && s.answer(w, r) {
		return
	}
	if key := r.Header.Get("Idempotency-Key"); key != "" {
		s.done[key] = true
	}
	if s.lose > 0 && r.Method != nethttp.MethodGet {
		s.lose--
		connection, _, err := w.(nethttp.Hijacker).Hijack()
		if err == nil {
			connection.Close()
		}
		return
	}
	if key, ok := strings.CutPrefix(r.URL.Path, "/status/"); ok && !s.done[key] {
		w.WriteHeader(nethttp.StatusNotFound)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprint(w, `{"id":7}`)
}

func (s *service) requests() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]string{}, s.seen...)
}

// call has one job done and gives how it ended.
var loopback = []string{"127.0.0.1"}

func call(t *testing.T, o http.Options, variables string, headers ...string) sdktest.End {
	t.Helper()
	if o.Hosts == nil {
		o.Hosts = loopback
	}
	gateway, client := sdktest.NewGateway(t)
	secrets := secret.Func(func(_ context.Context, name string) (string, error) {
		if name == "TOKEN" {
			return "s3cret-canary", nil
		}
		return "", secret.ErrNotFound
	})
	worker := client.NewWorker(http.Handlers(o), sdk.Secrets(secrets), sdk.PollOnly())
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- worker.Run(ctx) }()
	defer func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	return gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{
		Type: http.JobType, Variables: variables, Retries: 3, ProcessInstanceKey: 1, ElementInstanceKey: 2, CustomHeaders: strings.Join(headers, ""),
	}), "completed", "error", "incident", "waiting")
}

// asResult are the headers of a task that keeps its whole response.
const asResult = `{"resultVariable":"result"}`

type result struct {
	Status  int
	Headers map[string]any
	Body    json.RawMessage
}

func resultOf(t *testing.T, end sdktest.End) result {
	t.Helper()
	var variables struct{ Result result }
	if err := json.Unmarshal([]byte(end.Variables), &variables); err != nil || end.State != "completed" {
		t.Fatalf("%+v: %v", end, err)
	}
	return variables.Result
}

func TestAnAnswerBecomesVariables(t *testing.T) {
	s := newService(t)
	end := call(t, http.Options{}, `{"method":"POST","url":"`+s.URL+`/things?a=1","queryParameters":{"b":"2 3"},"headers":{"X-Own":"x"},`+
		`"authentication":{"type":"bearer","token":"{{secrets.TOKEN}}"},"body":{"amount":"10.50"}}`, asResult)
	if out := resultOf(t, end); out.Status != 200 || string(out.Body) != `{"id":7}` {
		t.Fatalf("%+v", end)
	}
	if got := s.requests(); len(got) != 1 || got[0] != "POST /things?a=1&b=2%203" || s.bodies[0] != `{"amount":"10.50"}` {
		t.Errorf("the service got %v %v", got, s.bodies)
	}
	if h := s.header; h.Get("Authorization") != "Bearer s3cret-canary" || h.Get("Idempotency-Key") != "1-2" || h.Get("X-Own") != "x" || h.Get("Content-Type") != "application/json" {
		t.Errorf("with %v", h)
	}
}

func TestALowerCasePostIsAPost(t *testing.T) {
	s := newService(t)
	s.lose = 1
	end := call(t, http.Options{}, `{"method":"post","url":"`+s.URL+`/things"}`)
	if got := s.requests(); len(got) != 1 || got[0] != "POST /things" || !strings.Contains(end.Message, "has no statusRequest") {
		t.Errorf("the service got %v, and the job is %+v: want one POST with an unknown outcome", got, end)
	}
}

func TestHeadersOfCamundasTemplates(t *testing.T) {
	s := newService(t)
	end := call(t, http.Options{}, `{"url":"`+s.URL+`"}`, `{"resultExpression":"={number: response.body.id, code: status}"}`)
	if end.State != "completed" || end.Variables != `{"code":200,"number":7}` {
		t.Errorf("%+v", end)
	}
}

func TestRefusalsAreErrors(t *testing.T) {
	s := newService(t)
	s.answer = func(w nethttp.ResponseWriter, r *nethttp.Request) bool {
		w.WriteHeader(nethttp.StatusUnprocessableEntity)
		fmt.Fprint(w, "no")
		return true
	}
	const keepBody = `{"errorExpression":"=bpmnError(error.code, error.message, {body: error.variables.body})"}`
	end := call(t, http.Options{}, `{"method":"POST","url":"`+s.URL+`"}`, keepBody)
	if end.State != "error" || end.Code != "422" || !strings.Contains(end.Variables, `"body":"no"`) {
		t.Errorf("%+v", end)
	}
	if end := call(t, http.Options{}, `{"method":"BREW","url":"`+s.URL+`"}`); end.State != "error" || end.Code != sdk.CodeInvalidInput || !strings.Contains(end.Message, "/method") {
		t.Errorf("a method there is not: %+v", end)
	}
	if end := call(t, http.Options{Hosts: []string{"*.example.com", "core.example"}}, `{"url":"`+s.URL+`"}`); end.State != "error" || end.Code != http.CodeForbidden {
		t.Errorf("a host that is not listed: %+v", end)
	}
	if n := len(s.requests()); n != 1 {
		t.Errorf("%d requests were sent", n)
	}
}

// The answer is lost after the work was done: what the connector does depends on what it may conclude.
func TestLostAnswers(t *testing.T) {
	for name, c := range map[string]struct {
		variables string // %s is the address
		state     string
		sent      []string
	}{
		"nothing to ask: never sent again": {`{"method":"POST","url":"%s/pay"}`, "waiting", []string{"POST /pay"}},
		"the status says done":             {`{"method":"POST","url":"%[1]s/pay","statusRequest":{"url":"%[1]s/status/{{key}}"}}`, "completed", []string{"GET /status/1-2", "POST /pay", "GET /status/1-2"}},
		"the service honours the key":      {`{"method":"POST","url":"%s/pay","idempotent":true}`, "completed", []string{"POST /pay", "POST /pay"}},
		"a PUT may be repeated":            {`{"method":"PUT","url":"%s/pay"}`, "completed", []string{"PUT /pay", "PUT /pay"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newService(t)
			s.lose = 1
			end := call(t, http.Options{}, fmt.Sprintf(c.variables, s.URL))
			if end.State != c.state || strings.Join(s.requests(), ", ") != strings.Join(c.sent, ", ") {
				t.Errorf("%+v; the service got %v", end, s.requests())
			}
		})
	}
}

func TestWhatNeverLeft(t *testing.T) {
	s := newService(t)
	s.Close()
	if end := call(t, http.Options{}, `{"method":"POST","url":"`+s.URL+`/{{secrets.TOKEN}}"}`); end.State != "waiting" || strings.Contains(end.Message, "canary") || strings.Contains(end.Message, s.URL) {
		t.Errorf("%+v", end)
	}
	if end := call(t, http.Options{}, `{"url":"http://127.0.0.1:1/{{secrets.NOBODY}}"}`); end.State == "completed" {
		t.Errorf("a secret that is not there: %+v", end)
	}
}

func TestBusyServices(t *testing.T) {
	s := newService(t)
	s.answer = func(w nethttp.ResponseWriter, r *nethttp.Request) bool {
		w.Header().Set("Retry-After", "30")
		w.WriteHeader(nethttp.StatusTooManyRequests)
		return true
	}
	if end := call(t, http.Options{}, `{"method":"POST","url":"`+s.URL+`"}`); end.State != "waiting" || end.Retries != 3 {
		t.Errorf("429 must cost no retry: %+v", end)
	}
}

func TestRedirectsAreNotFollowed(t *testing.T) {
	s := newService(t)
	s.answer = func(w nethttp.ResponseWriter, r *nethttp.Request) bool {
		nethttp.Redirect(w, r, "/elsewhere", nethttp.StatusTemporaryRedirect)
		return true
	}
	if end := call(t, http.Options{}, `{"method":"POST","url":"`+s.URL+`/here"}`); end.State != "error" || end.Code != "307" || len(s.requests()) != 1 {
		t.Errorf("%+v %v", end, s.requests())
	}
}

func TestTokensAreKeptAndReplaced(t *testing.T) {
	s := newService(t)
	issued := 0
	s.answer = func(w nethttp.ResponseWriter, r *nethttp.Request) bool {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.URL.Path == "/token":
			issued++
			fmt.Fprintf(w, `{"access_token":"t%d","token_type":"Bearer","expires_in":3600}`, issued)
		case r.Header.Get("Authorization") == "Bearer t1":
			w.WriteHeader(nethttp.StatusUnauthorized)
		default:
			fmt.Fprint(w, `{}`)
		}
		return true
	}
	gateway, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, http.Handlers(http.Options{Hosts: loopback})...)()
	job := func() sdktest.End {
		return gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{Type: http.JobTypeCamunda, Retries: 3, Variables: `{"url":"` + s.URL + `/x","authentication":{"type":"oauth-client-credentials-flow",` +
			`"oauthTokenEndpoint":"` + s.URL + `/token","clientId":"me","clientSecret":"mine"}}`}), "completed", "waiting", "incident")
	}
	if first := job(); first.State != "waiting" {
		t.Errorf("a refused token: %+v", first)
	}
	for range 2 {
		if end := job(); end.State != "completed" {
			t.Errorf("%+v", end)
		}
	}
	if issued != 2 {
		t.Errorf("%d tokens were asked for, want 2", issued)
	}
}

// A limit is that of one institution at one host: who uses it up keeps nobody else from calling.
func TestLimitsAreThoseOfAnInstitution(t *testing.T) {
	s := newService(t)
	gateway, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, http.Handlers(http.Options{Hosts: loopback, Limits: limit.Limits{PerSecond: 0.001, Burst: 1}})...)()
	for _, c := range []struct{ institution, state string }{{"greenbank", "completed"}, {"greenbank", "waiting"}, {"bluebank", "completed"}} {
		end := gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{
			Type: http.JobType, Retries: 3, TenantId: "<default>", Variables: `{"url":"` + s.URL + `","tenantId":"` + c.institution + `"}`,
		}), "completed", "waiting", "error", "incident")
		if end.State != c.state || end.Retries != 3 {
			t.Errorf("%s: %+v, want it %s with all retries", c.institution, end, c.state)
		}
	}
}

func TestATokenEndpointMustBeAtAListedHost(t *testing.T) {
	s := newService(t)
	input := `{"url":"` + s.URL + `","authentication":{"type":"oauth-client-credentials-flow","clientId":"a","clientSecret":"b",` +
		`"oauthTokenEndpoint":"` + strings.Replace(s.URL, "127.0.0.1", "localhost", 1) + `"}`
	for _, more := range []string{`}`, `,"method":"POST","statusRequest":{"url":"` + s.URL + `"}}`} {
		end := call(t, http.Options{Hosts: []string{"127.0.0.1"}}, input+more)
		if end.Code != http.CodeForbidden || len(s.requests()) != 0 {
			t.Errorf("%s: the job ended with %+v after %d requests", more, end, len(s.requests()))
		}
	}
}

func TestAResponseInUTF16IsReadByItsMark(t *testing.T) {
	s := newService(t)
	s.answer = func(w nethttp.ResponseWriter, _ *nethttp.Request) bool {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, "\xff\xfe[\x001\x00]\x00")
		return true
	}
	if end := call(t, http.Options{}, `{"url":"`+s.URL+`"}`, asResult); string(resultOf(t, end).Body) != `[1]` {
		t.Errorf("the job ended with %+v", end)
	}
}
