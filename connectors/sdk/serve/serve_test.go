package serve_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/serve"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m) }

type in struct {
	Token string `json:"token" secret:"true"`
}

type out struct {
	Length int `json:"length"`
}

var connector = serve.Connector{Name: "test", Handlers: func(s serve.Settings) []sdk.Handler {
	return []sdk.Handler{sdk.Handle("measure", func(_ context.Context, j sdk.Job[in]) sdk.Outcome[out] {
		j.Log.Info("measuring " + j.Variables.Token)
		return sdk.Done(out{len(j.Variables.Token)})
	}, append(s.Options(), sdk.Reads("nothing", func(context.Context) error { return nil }))...)}
}}

func environment(pairs ...string) func(string) (string, bool) {
	return func(name string) (string, bool) {
		for i := 0; i < len(pairs); i += 2 {
			if pairs[i] == name {
				return pairs[i+1], true
			}
		}
		return "", false
	}
}

// output is what a connector prints, read while it prints.
type output struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (o *output) Write(text []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.Write(text)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.String()
}

// A program serves jobs with secrets of its environment and its folder, shows health and metrics, and ends well.
func TestAConnectorsProgram(t *testing.T) {
	gateway, err := sdktest.Serve("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer gateway.Close()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "FILED"), []byte("12345678\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var printed output
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- serve.Run(ctx, connector, nil, environment("ZEEBE_ADDRESS", gateway.Address(), "LISTEN", "127.0.0.1:0", "SECRETS_DIR", dir, "SECRET_SET", "12345"), &printed)
	}()
	for reference, want := range map[string]string{"SET": `{"length":5}`, "FILED": `{"length":8}`} {
		key := gateway.Add(&gatewaypb.ActivatedJob{Type: "measure", Variables: `{"token":"{{secrets.` + reference + `}}"}`})
		if end := gateway.Await(t, key, "completed", "error", "incident"); end.Variables != want {
			t.Errorf("%s: %+v", reference, end)
		}
	}
	address := regexp.MustCompile(`address=(\S+)`).FindStringSubmatch(testkit.Contains(t, "address=", printed.String))
	if address == nil {
		t.Fatalf("no address in %s", printed.String())
	}
	for path, want := range map[string]string{"/health": `"name":"nothing","status":"UP"`, "/metrics": `payhub_connector_job_duration_seconds_count{outcome="done",type="measure"}`} {
		testkit.Contains(t, want, func() string { return get(t, "http://"+address[1]+path) }) // a job is counted after its report
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if text := printed.String(); !strings.Contains(text, "test is ready") || strings.Contains(text, "12345") {
		t.Errorf("it printed %s", text)
	}
}

func get(t *testing.T, url string) string {
	t.Helper()
	defer http.DefaultClient.CloseIdleConnections()
	var body []byte
	testkit.Succeeds(t, url, func() error {
		response, err := http.Get(url)
		if err != nil {
			return err
		}
		body, err = io.ReadAll(response.Body)
		return errors.Join(err, response.Body.Close())
	})
	return string(body)
}

func TestDescribeWritesTemplateAndPage(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "docs")
	if err := serve.Run(t.Context(), connector, []string{"describe", dir}, environment(), io.Discard); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"measure.json", "measure.md", "measure.input.schema.json", "measure.output.schema.json"} {
		if text, err := os.ReadFile(filepath.Join(dir, name)); err != nil || len(text) < 50 {
			t.Errorf("%s: %v %s", name, err, text)
		}
	}
}

func TestWhatAProgramCannotBeToldIsNamed(t *testing.T) {
	for _, c := range []struct {
		env  []string
		args []string
		want string
	}{
		{[]string{"LEASE_MS", "soon"}, nil, `LEASE_MS is "soon", and must be a number of milliseconds`},
		{[]string{"CALL_TIMEOUT_MS", "0"}, nil, "CALL_TIMEOUT_MS"},
		{[]string{"LOG_LEVEL", "loud"}, nil, "LOG_LEVEL"},
		{[]string{"LISTEN", "nowhere:x"}, nil, "unknown port"},
		{nil, []string{"dance"}, "describe DIR"},
	} {
		if err := serve.Run(t.Context(), connector, c.args, environment(c.env...), io.Discard); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v %v: %v, want %s", c.env, c.args, err, c.want)
		}
	}
}

// A release is compared with the one before: new fields are no break, others are named.
func TestCompareNamesWhatBreaksProcesses(t *testing.T) {
	dir := t.TempDir()
	run := func(command string, handlers ...sdk.Handler) error {
		c := serve.Connector{Name: "test", Handlers: func(serve.Settings) []sdk.Handler { return handlers }}
		return serve.Run(t.Context(), c, []string{command, dir}, environment(), io.Discard)
	}
	type (
		wider struct {
			in
			More string `json:"more"`
		}
		narrower struct {
			Token string `json:"token" required:"true" enum:"a,b"`
		}
		shorter struct {
			Size int `json:"size"`
		}
	)
	if err := run("compare"); err == nil || !strings.Contains(err.Error(), "describes no handler") {
		t.Error(err)
	}
	before := sdk.Handle("measure", func(context.Context, sdk.Job[in]) sdk.Outcome[out] { return nil })
	if err := errors.Join(run("describe", before), run("compare", before)); err != nil {
		t.Error(err)
	}
	if err := run("compare", sdk.Handle("measure", func(context.Context, sdk.Job[wider]) sdk.Outcome[out] { return nil })); err != nil {
		t.Error(err)
	}
	err := run("compare", sdk.Handle("measure", func(context.Context, sdk.Job[narrower]) sdk.Outcome[shorter] { return nil }))
	want := "this breaks processes:\n  measure: input /token: is required now\n  measure: input /token: now accepts only some values\n  measure: output /length: is gone"
	if err == nil || err.Error() != want {
		t.Errorf("got %v\nwant %s", err, want)
	}
	if err := run("compare"); err == nil || !strings.Contains(err.Error(), "measure: is served no more") {
		t.Error(err)
	}
}
