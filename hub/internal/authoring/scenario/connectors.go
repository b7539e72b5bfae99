package scenario

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	rest "github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/engine/feel"
)

func isREST(jobType string) bool { return jobType == rest.JobType || jobType == rest.JobTypeCamunda }

// restInput is the part of a REST task's input that a case needs.
type restInput struct {
	Method, URL    string
	Authentication struct{ Type, OAuthTokenEndpoint string }
}

func restInputOf(w *work) (in restInput) {
	_ = json.Unmarshal(w.job.Variables.AppendJSON(nil), &in) // the connector rejects an invalid input
	return in
}

// restOptions returns the connector's options for a task, and whether they forbid one of its hosts. It warns if it cannot apply them.
func (r *run) restOptions(w *work) (o rest.Options, forbidden bool) {
	anyHost := rest.Options{Hosts: []string{"*"}}
	if r.settings == nil {
		return anyHost, false
	}
	in := restInputOf(w)
	o.Hosts = r.settings.Connectors.HTTP.Hosts
	forbidden = r.forbids(o, w, in.URL)
	if in.Authentication.Type == "oauth-client-credentials-flow" {
		forbidden = r.forbids(o, w, in.Authentication.OAuthTokenEndpoint) || forbidden
	}
	if !forbidden {
		o = anyHost // The connector would also reject a host of which the case has only warned.
	}
	return o, forbidden
}

// forbids reports whether a task must not call an address.
func (r *run) forbids(o rest.Options, w *work, target string) bool {
	parts := strings.SplitN(target, "/", 4)
	origin, _, _ := strings.Cut(strings.Join(parts[:min(len(parts), 3)], "/"), "?")
	address, err := url.Parse(origin)
	switch {
	case slices.Contains(o.Hosts, "*"):
	case secret.Refers(origin):
		r.warn("the host of %s is in a secret, so connectors.http.hosts was not applied", w.element)
	case err != nil || address.Hostname() == "" || o.Allows(address.Hostname()):
	case r.Setup.Settings == "init" && len(o.Hosts) == 0:
		r.warn("%s calls %s: list that host in your hub's connectors.http.hosts", w.element, address.Hostname())
	default:
		r.warn("%s throws %s, because connectors.http.hosts does not list %s", w.element, rest.CodeForbidden, address.Hostname())
		return true
	}
	return false
}

// isForbidden reports whether the hub would not send the request of a job, so that no mock may respond to it.
func (r *run) isForbidden(w *work) (bool, error) {
	if !isREST(w.jobType) {
		return false, nil
	}
	if err := r.activate(w); err != nil {
		return false, err
	}
	_, forbidden := r.restOptions(w)
	return forbidden, nil
}

// performAsConnector has a real worker end a job with a response, so that the task's headers mean what they mean on a hub. A REST task
// runs the whole connector, whose requests never leave the process.
func (r *run) performAsConnector(ctx context.Context, w *work, mock response) error {
	response, service := mock.Response, &mockService{}
	handler := sdk.Handle(w.jobType, func(context.Context, sdk.Job[struct{}]) sdk.Outcome[object] { return sdk.Done(response) })
	var in restInput
	if isREST(w.jobType) {
		for _, name := range sortedKeys(response) {
			if !slices.Contains([]string{"status", "headers", "body", "reason"}, name) {
				return fmt.Errorf("the response for %s has %s, but that of a REST service has only status, headers, body and reason", w.element, name)
			}
		}
		in = restInputOf(w)
		options, _ := r.restOptions(w)
		service = &mockService{in: in, response: response}
		options.Transport = service
		handlers := rest.Handlers(options)
		handler = handlers[slices.IndexFunc(handlers, func(h sdk.Handler) bool { return h.Type() == w.jobType })]
	}
	secrets := secret.Func(func(_ context.Context, name string) (string, error) {
		if strings.HasPrefix(in.URL, "{{secrets."+name+"}}") {
			return "https://secret.invalid", nil
		}
		return "value-of-secret-" + name, nil
	})
	newEnv := func() feel.Env {
		observe := func(source string, cause feel.Warning) {
			// An errorExpression runs after both outcomes, and each lacks the variables of the other.
			lacksOtherOutcome := cause.Type != feel.NoContextEntryFound
			if succeeds(response) {
				lacksOtherOutcome = cause.Type == feel.NoVariableFound && strings.HasSuffix(cause.Message(), "'error'")
			}
			if !isExpected(source, cause) && !lacksOtherOutcome {
				r.noteNull(w.process, w.element, cause.MessageWithValues())
			}
		}
		return feel.Env{Now: r.engine.now, Seed: uint64(w.key), Observe: observe}
	}
	handler = handler.With(sdk.ResolveAttempts(1), sdk.RetryBackoff(sdk.Backoff{Min: time.Second, Max: time.Second, Factor: 1}))
	quiet := sdk.Logger(slog.New(slog.DiscardHandler))
	worker := r.client.NewWorker([]sdk.Handler{handler}, quiet, sdk.Secrets(secrets), sdk.Expressions(newEnv))
	if err := worker.Perform(ctx, activated(w.key, w.job)); err != nil {
		return err
	}
	if service.received != "" && !strings.Contains(service.received, mock.Sent) {
		return fmt.Errorf("the request of %s does not contain %q: %s", w.element, mock.Sent, service.received)
	}
	return nil
}

// mockService is everything that one delivery of a REST task calls.
type mockService struct {
	in          restInput
	response    object
	issuedToken bool
	received    string // the request of the task itself
}

// RoundTrip implements http.RoundTripper.
func (m *mockService) RoundTrip(request *http.Request) (*http.Response, error) {
	response := m.response
	switch {
	case m.in.Authentication.OAuthTokenEndpoint != "" && !m.issuedToken && asksForToken(request):
		response, m.issuedToken = object{"body": map[string]any{"access_token": "token", "token_type": "Bearer"}}, true
	case !strings.EqualFold(request.Method, cmp.Or(m.in.Method, http.MethodGet)): // the task's statusRequest
		response = object{"status": http.StatusNotFound}
	default:
		m.received = describeRequest(request)
	}
	status, err := strconv.Atoi(fmt.Sprint(cmp.Or[any](response["status"], http.StatusOK)))
	if err != nil {
		return nil, fmt.Errorf("the mock's status is no number: %w", err)
	}
	out := &http.Response{StatusCode: status, Header: http.Header{}, Request: request}
	out.Status = fmt.Sprintf("%d %v", status, cmp.Or[any](response["reason"], http.StatusText(status)))
	text, isText := response["body"].(string)
	body := []byte(text)
	if !isText && response["body"] != nil {
		body, _ = json.Marshal(response["body"]) // it was read as JSON
		out.Header.Set("Content-Type", "application/json")
	}
	out.Body = io.NopCloser(bytes.NewReader(body))
	headers, _ := response["headers"].(map[string]any)
	for name, value := range headers {
		out.Header.Del(name)
		values, isList := value.([]any)
		if !isList {
			values = []any{value}
		}
		for _, v := range values {
			out.Header[name] = append(out.Header[name], fmt.Sprint(v))
		}
	}
	return out, nil
}

// describeRequest returns the method, the unescaped URL and the body.
func describeRequest(request *http.Request) string {
	address := request.URL.String()
	if unescaped, err := url.QueryUnescape(address); err == nil {
		address = unescaped
	}
	var body []byte
	if request.Body != nil {
		body, _ = io.ReadAll(request.Body) // It is in memory.
	}
	return strings.TrimSpace(fmt.Sprintf("%s %s %s", request.Method, address, body))
}

func succeeds(response object) bool {
	return response != nil && strings.HasPrefix(fmt.Sprint(cmp.Or[any](response["status"], http.StatusOK)), "2")
}

func asksForToken(request *http.Request) bool {
	return request.Method == http.MethodPost && request.PostFormValue("grant_type") == "client_credentials"
}

func mapsResult(headers map[string]string) bool {
	return headers[sdk.HeaderResultVariable]+headers[sdk.HeaderResultExpression]+headers[sdk.HeaderErrorExpression] != ""
}
