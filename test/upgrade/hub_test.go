//go:build integration || slow

package upgrade

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/test/chaos/fleet"
	"github.com/payhub/payhub/test/executable"
)

// hub is a process of payhub dev in a folder that holds its data, audit stream and backups.
type hub struct {
	t         *testing.T
	binary    string
	dir       string
	process   *executable.Process
	addresses executable.Addresses
	// outside is nil unless the hub calls a rail.
	outside *outside
	// comparedFolders is nil unless the first start on each data folder compares the API with the rows that a release has stored there.
	comparedFolders map[string]bool
	// postgres is nil unless the operations stores are there. Each data folder has the schema of its name.
	postgres *ledgertest.Postgres
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (h *hub) start(args ...string) {
	h.t.Helper()
	data := args[slices.Index(args, "--data")+1]
	if h.postgres != nil {
		args = append(args, "--operations.store", h.postgres.URL(data))
	}
	if h.comparedFolders == nil || h.comparedFolders[data] {
		h.launch(executable.Dev(args...))
		return
	}
	h.comparedFolders[data] = true
	stored := h.readStoredRows(data)
	h.launch(executable.Dev(args...))
	h.checkStoredRows(stored)
}

// startServer starts a production node on the data of payhub dev. It accepts payments, but no operator's request.
func (h *hub) startServer(args ...string) {
	h.t.Helper()
	audit := fmt.Sprintf("[{id: audit-of-the-server, kind: file, dir: %q}]", h.t.TempDir())
	h.launch(slices.Concat([]string{"server", "--gateway.security.mode", "none", "--exporters", audit}, executable.FreePorts(), args))
}

func (h *hub) launch(args []string) {
	h.t.Helper()
	c := executable.Command(h.binary, append(args, "--engine.idempotency.retention", century)...)
	c.Dir = h.dir
	if help, _ := h.try("config", "show", "--help"); strings.Contains(help, "plaintextHosts") { // A release rejects the variable.
		hosts := []string{railHost, fallbackHost, receiverHost, fineractHost}
		c.Env = append(c.Env, "PAYHUB_CONNECTORS_PLAINTEXT_HOSTS=["+strings.Join(hosts, ", ")+"]")
	}
	if h.outside != nil {
		c.Env = append(c.Env, "HTTP_PROXY="+h.outside.proxy, "NO_PROXY=", "no_proxy=", "PAYHUB_SECRET_ACME="+railKey)
	}
	h.process = executable.Start(h.t, c)
	h.addresses = h.process.Addresses
}

func (h *hub) kill() { h.process.End(os.Kill) }

// await polls until a text matches a pattern, and returns the pattern's group, or else the whole text.
func (h *hub) await(pattern string, read func() string) (found string) {
	h.t.Helper()
	testkit.Succeeds(h.t, pattern, func() error {
		found = read()
		match := regexp.MustCompile(pattern).FindStringSubmatch(found)
		if match == nil {
			return errors.New(found)
		}
		if len(match) > 1 {
			found = match[1]
		}
		return nil
	})
	return found
}

// run runs a command against the hub. It must succeed.
func (h *hub) run(args ...string) string {
	h.t.Helper()
	var out string
	var err error
	testkit.Eventually(h.t, "payhub "+args[0]+" is admitted", func() bool { // load is shed while an fsync is slow
		out, err = h.try(args...)
		return err == nil || !strings.Contains(out, "applying backpressure")
	})
	if err != nil {
		h.t.Fatalf("payhub %v: %v\n%s", args, err, out)
	}
	return out
}

func (h *hub) try(args ...string) (string, error) {
	out, err := h.command(h.binary, args...).CombinedOutput()
	return string(out), err
}

// command returns a command in the hub's folder, whose environment has the hub's addresses.
func (h *hub) command(program string, args ...string) *exec.Cmd {
	c := exec.Command(program, args...)
	c.Dir = h.dir
	c.Env = append(fleet.Environment(),
		"PAYHUB_MANAGEMENT_ADDRESS="+h.addresses.Management, "PAYHUB_ADDRESS="+h.addresses.GRPC, "PAYHUB_HTTP_ADDRESS="+h.addresses.HTTP)
	return c
}

func (h *hub) deployModel(model []byte) {
	h.t.Helper()
	file := filepath.Join(h.t.TempDir(), "model.bpmn")
	must(h.t, os.WriteFile(file, model, 0o600))
	h.run("deploy", file)
}

var managementPath = regexp.MustCompile(`^/(actuator|health|metrics)`)

// send makes an HTTP request, and returns the status followed by the body. headers alternate names and values.
func (h *hub) send(method, path, body string, headers ...string) string {
	h.t.Helper()
	address := h.addresses.HTTP
	if managementPath.MatchString(path) {
		address = h.addresses.Management
	}
	r, err := http.NewRequestWithContext(h.t.Context(), method, "http://"+address+path, strings.NewReader(body))
	must(h.t, err)
	r.Close = true
	headers = append([]string{"Content-Type", "application/json", "Platform-TenantId", "greenbank"}, headers...)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	response, err := http.DefaultClient.Do(r)
	must(h.t, err)
	defer response.Body.Close()
	if strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") { // It has no end.
		return fmt.Sprint(response.StatusCode, " ")
	}
	text, err := io.ReadAll(response.Body)
	must(h.t, err)
	return fmt.Sprint(response.StatusCode, " ", string(text))
}

// do sends a request that must succeed.
func (h *hub) do(method, path, body string, headers ...string) string {
	h.t.Helper()
	var text string
	testkit.Eventually(h.t, method+" "+path+" is admitted", func() bool { // load is shed while an fsync is slow
		text = h.send(method, path, body, headers...)
		return !strings.HasPrefix(text, "429") && !strings.Contains(text, "RESOURCE_EXHAUSTED")
	})
	if text[0] != '2' {
		h.t.Fatalf("%s %s: %s", method, path, text)
	}
	return text
}

// awaitGet polls a path until the response matches a pattern.
func (h *hub) awaitGet(path, pattern string) string {
	h.t.Helper()
	return h.await(pattern, func() string { return h.send("GET", path, "") })
}

// pay starts a payment, or repeats the request, and returns its transaction id.
func (h *hub) pay(id, amount string) string {
	h.t.Helper()
	return h.await(`"transactionId":"([^"]+)"`, func() string { return h.do("POST", "/channel/transfer", transfer(amount), "X-CorrelationID", id) })
}

const (
	payer = `{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"}}`
	payee = `{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27713803912"}}`
)

func transfer(amount string) string {
	return fmt.Sprintf(`{"payer":%s,"payee":%s,"amount":{"amount":%q,"currency":"USD"}}`, payer, payee, amount)
}

// activate waits for a job of a type and returns its key.
func (h *hub) activate(jobType string) string {
	h.t.Helper()
	return h.await(`"jobKey":"(\d+)"`, func() string {
		return h.do("POST", "/v2/jobs/activation", fmt.Sprintf(`{"type":%q,"timeout":600000,"maxJobsToActivate":1,"requestTimeout":500}`, jobType))
	})
}

func (h *hub) complete(jobType string) {
	h.t.Helper()
	h.do("POST", "/v2/jobs/"+h.activate(jobType)+"/completion", "{}")
}

func (h *hub) publish(key string) {
	h.t.Helper()
	h.do("POST", "/v2/messages/publication", fmt.Sprintf(`{"name":"go","correlationKey":%q,"timeToLive":%d}`, key, (876000*time.Hour).Milliseconds()))
}
