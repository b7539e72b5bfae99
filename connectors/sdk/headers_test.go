package sdk_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
)

// The four headers of Camunda's connector runtime, and an unknown outcome that none of them may touch.
func TestHeadersShapeTheAnswer(t *testing.T) {
	done := sdk.Done(out{"r1"})
	no := sdk.RejectedWith[out](sdk.Rejection{Code: "404", Message: "no such thing", Variables: map[string]int{"n": 1}})
	for _, c := range []struct {
		name    string
		headers map[string]string
		outcome sdk.Outcome[out]
		state   string
		want    string // variables of an answer, "code message variables" of an error, message of an incident
		tries   int
	}{
		{"none", nil, done, "completed", `{"reference":"r1"}`, 1},
		{"resultVariable", map[string]string{"resultVariable": "answer"}, done, "completed", `{"answer":{"reference":"r1"}}`, 1},
		{"resultExpression", map[string]string{"resultExpression": `={ref: reference, whole: response}`}, done, "completed", `{"ref":"r1","whole":{"reference":"r1"}}`, 1},
		{"both", map[string]string{"resultVariable": "a", "resultExpression": `{b: 1}`}, done, "completed", `{"a":{"reference":"r1"},"b":1}`, 1},
		{"a result that is no context", map[string]string{"resultExpression": `1`}, done, "incident", "header resultExpression: its result is not a context", 1},
		{"a broken expression", map[string]string{"resultExpression": `=1 +`}, done, "incident", "header resultExpression: failed to parse", 1},
		{"an answer that is an error", map[string]string{"errorExpression": `if reference = "r1" then bpmnError("E1", "bad (" + reference + ")") else null`}, done, "error", `E1 bad (r1) `, 1},
		{"with variables", map[string]string{"errorExpression": `=bpmnError("E1", "m", {x: [1, 2]})`}, done, "error", `E1 m {"x":[1,2]}`, 1},
		{"named arguments", map[string]string{"errorExpression": `bpmnError(code: "E1", message: "m")`}, done, "error", `E1 m `, 1},
		{"nothing to say", map[string]string{"errorExpression": `if response.reference = "other" then bpmnError("E1", "m") else null`}, done, "completed", `{"reference":"r1"}`, 1},
		{"a refusal with another code", map[string]string{"errorExpression": `if error.code = "404" then bpmnError("NotFound", error.message, error.variables) else null`}, no, "error", `NotFound no such thing {"n":1}`, 1},
		{"a refusal that is not mapped", map[string]string{"errorExpression": `if error.code = "500" then bpmnError("E", "m") else null`}, no, "error", `404 no such thing {"n":1}`, 1},
		{"a failure that is an error", map[string]string{"errorExpression": `if error.type = "notSent" then bpmnError("Busy", error.message) else null`}, sdk.NotSent[out](errors.New("full")), "error", `Busy full `, 1},
		{"jobError", map[string]string{"errorExpression": `=jobError("again", {}, 0)`}, done, "incident", "again", 1},
		{"jobError counts down", map[string]string{"errorExpression": `jobError("again")`, "retryBackoff": "PT0.001S"}, done, "incident", "again", 3},
		{"an error without a code", map[string]string{"errorExpression": `={message: "m"}`}, done, "incident", "header errorExpression: its result has no code", 1},
		{"retryBackoff", map[string]string{"retryBackoff": "PT0.001S"}, sdk.NotSent[out](errors.New("full")), "incident", "full", 3},
		{"retryBackoff that is none", map[string]string{"retryBackoff": "soon"}, done, "incident", `header retryBackoff: "soon" is not an ISO-8601 duration`, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			g, client := sdktest.NewGateway(t)
			sdktest.Run(t, client, sdk.Handle("pay", always(c.outcome), sdk.RetryBackoff(sdk.Backoff{Min: time.Hour, Max: time.Hour, Factor: 1})))
			end := g.Await(t, addWith(g, `{}`, c.headers), "completed", "error", "incident")
			got := end.Variables
			switch end.State {
			case "error":
				got = end.Code + " " + end.Message + " " + end.Variables
			case "incident":
				got = end.Message
			}
			if end.State != c.state || !strings.HasPrefix(strings.ToLower(got), strings.ToLower(c.want)) || end.Delivered != c.tries {
				t.Errorf("%+v\nwant %s %s after %d deliveries", end, c.state, c.want, c.tries)
			}
		})
	}
}

func addWith(g *sdktest.Gateway, variables string, headers map[string]string) int64 {
	text, _ := json.Marshal(headers)
	return g.Add(&gatewaypb.ActivatedJob{Type: "pay", Variables: variables, CustomHeaders: string(text)})
}

func TestAnUnknownOutcomeIsNotMapped(t *testing.T) {
	var mu sync.Mutex
	asked := 0
	resolve := func(context.Context, sdk.Job[in]) sdk.MaybeUnknown[out] {
		mu.Lock()
		defer mu.Unlock()
		if asked++; asked < 8 {
			return cut
		}
		return sdk.Done(out{"found"})
	}
	g, client := sdktest.NewGateway(t)
	sdktest.Run(t, client, sdk.HandleResolving("pay", resolve, sdk.Resolving[in, out]{Do: perhaps(cut)}, quick))
	key := g.Add(&gatewaypb.ActivatedJob{Type: "pay", Retries: 9, CustomHeaders: `{"errorExpression":"=if error != null then bpmnError(\"Failed\", \"m\") else null"}`})
	if end := g.Await(t, key, "completed", "error", "incident"); end.State != "completed" {
		t.Errorf("%+v, want it found", end)
	}
}

type secretInput struct {
	Token string `json:"token" secret:"true"`
	Name  string `json:"name"`
}

// A secret goes where the model says, and only there: a customer's text is no reference, and nothing that leaves the
// worker shows the value.
func TestSecretsGoInAndNeverComeOut(t *testing.T) {
	const canary = "s3cr3t-canary-\"value\""
	t.Setenv("SDKTEST_TOKEN", canary)
	var log bytes.Buffer
	var got secretInput
	var header string
	handler := sdk.Handle("pay", func(_ context.Context, j sdk.Job[secretInput]) sdk.Outcome[out] {
		got, header = j.Variables, j.Headers["auth"]
		j.Log.Info("calling with "+j.Variables.Token, "token", j.Variables.Token, "err", errors.New(canary))
		switch j.Variables.Name {
		case "answer":
			return sdk.Done(out{"echo " + j.Variables.Token})
		case "reject":
			return sdk.RejectedWith[out](sdk.Rejection{Code: "E", Message: "bad " + j.Variables.Token, Variables: map[string]string{"t": j.Variables.Token}})
		}
		return sdk.Fatal[out](errors.New("target said: " + j.Variables.Token))
	})
	g, client := sdktest.NewGateway(t)
	worker := client.NewWorker([]sdk.Handler{handler}, sdk.Secrets(secret.Env("SDKTEST_")), sdk.Logger(slog.New(slog.NewJSONHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))))
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- worker.Run(ctx) }()
	var out []string
	for _, name := range []string{"answer", "reject", "{{secrets.TOKEN}}"} {
		end := g.Await(t, addWith(g, `{"token":"{{secrets.TOKEN}}","name":"`+name+`"}`, map[string]string{"auth": "Bearer {{secrets.TOKEN}}"}), "completed", "error", "incident")
		out = append(out, end.Variables, end.Message)
		if got.Token != canary || header != "Bearer "+canary || got.Name != name {
			t.Errorf("the handler got %+v, header %q", got, header)
		}
	}
	missing := g.Await(t, addWith(g, `{"token":"{{secrets.OTHER}}","name":"x"}`, nil), "incident")
	if missing.Message != "variable /token: secret OTHER: no such secret: variable SDKTEST_OTHER is not set" || missing.Delivered != 1 {
		t.Errorf("%+v", missing)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	for _, text := range append(out, log.String()) {
		if strings.Contains(text, "s3cr3t-canary") {
			t.Errorf("the secret came out: %s", text)
		}
	}
}

func TestAVaultThatIsDownIsWaitedFor(t *testing.T) {
	var asked sync.Map
	vault := secret.Func(func(context.Context, string) (string, error) {
		if _, again := asked.LoadOrStore("x", true); !again {
			return "", errors.New("sealed")
		}
		return "value", nil
	})
	g, client := sdktest.NewGateway(t)
	worker := client.NewWorker([]sdk.Handler{sdk.Handle("pay", func(_ context.Context, j sdk.Job[secretInput]) sdk.Outcome[out] {
		return sdk.Done(out{"ok"})
	}, quick)}, sdk.Secrets(vault), sdk.Logger(slog.New(slog.DiscardHandler)))
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- worker.Run(ctx) }()
	if end := g.Await(t, addWith(g, `{"token":"{{secrets.T}}"}`, nil), "completed", "incident"); end.State != "completed" || end.Retries != 3 {
		t.Errorf("%+v", end)
	}
	stop()
	<-ended
}

// The key is the same for every delivery of one piece of work and another for every other, loop iterations included;
// the trace is that of the job's variables, its headers, or its process instance.
func TestKeysLoopsAndTraces(t *testing.T) {
	const parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	infos := make(chan sdk.JobInfo, 1)
	g, client := sdktest.NewGateway(t)
	sdktest.Run(t, client, sdk.Handle("pay", func(ctx context.Context, j sdk.Job[in]) sdk.Outcome[out] {
		if trace.From(ctx) != j.Trace {
			t.Error("the context has another trace than the job")
		}
		infos <- j.JobInfo
		return sdk.Done(out{})
	}))
	give := func(variables, headers string) sdk.JobInfo {
		g.Add(&gatewaypb.ActivatedJob{Type: "pay", Variables: variables, CustomHeaders: headers, ProcessInstanceKey: 7, ElementInstanceKey: 8})
		return <-infos
	}
	plain, again := give(`{}`, ``), give(`{}`, ``)
	if plain.IdempotencyKey != "7-8" || plain.IdempotencyKey != again.IdempotencyKey || plain.Trace.TraceID != again.Trace.TraceID || plain.Trace.SpanID == again.Trace.SpanID {
		t.Errorf("%+v\n%+v", plain, again)
	}
	if looped := give(`{"loopCounter":3}`, ``); looped.IdempotencyKey != "7-8-3" || looped.Loop != 3 {
		t.Errorf("%+v", looped)
	}
	if odd := give(`{"loopCounter":"x","traceparent":7}`, ``); odd.IdempotencyKey != "7-8" || odd.Trace.TraceID != plain.Trace.TraceID {
		t.Errorf("%+v", odd)
	}
	for _, traced := range []sdk.JobInfo{give(`{"traceparent":"`+parent+`","tracestate":"v=1"}`, ``), give(`{}`, `{"traceparent":"`+parent+`","tracestate":"v=1"}`)} {
		if traced.Trace.TraceID != "0af7651916cd43dd8448eb211c80319c" || traced.Trace.State != "v=1" || !traced.Trace.Sampled {
			t.Errorf("%+v", traced.Trace)
		}
	}
}

func TestHealthIsARealRead(t *testing.T) {
	_, client := sdktest.NewGateway(t)
	reads, down := 0, error(nil)
	bank := sdk.Reads("bank", func(context.Context) error { reads++; return down })
	health := func() (int, sdk.Health) {
		worker := client.NewWorker([]sdk.Handler{sdk.Handle("a", always(nil), bank), sdk.Handle("b", always(nil), bank, sdk.Reads("mail", func(context.Context) error { return nil }))})
		handler := worker.Health()
		recorder := httptest.NewRecorder()
		handler.ServeHTTP(recorder, httptest.NewRequest("GET", "/", nil))
		handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)) // within two seconds: from memory
		var h sdk.Health
		if err := json.Unmarshal(recorder.Body.Bytes(), &h); err != nil {
			t.Fatal(err)
		}
		return recorder.Code, h
	}
	code, h := health()
	if code != 200 || h.Status != "UP" || len(h.Checks) != 2 || h.Checks[0].Name != "bank" || reads != 1 {
		t.Errorf("%d %+v, %d reads", code, h, reads)
	}
	down = errors.New("no route to 27713803912")
	if code, h := health(); code != 503 || h.Status != "DOWN" || h.Checks[0].Error != "no route to ****912" || h.Checks[1].Status != "UP" {
		t.Errorf("%d %+v", code, h)
	}
}
