//go:build integration || slow

package upgrade

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// request is a line of testdata/requests.txt, which describes the syntax.
type request struct {
	method, path, body string
	headers            []string
	until              string
	captures           map[string]string
}

// reads reports whether the request has no effect, so that it can be repeated until a store has caught up.
func (r request) reads() bool {
	return slices.Contains([]string{"GET", "CALLBACKS", "EVENTS", "KEYS"}, r.method) || strings.HasSuffix(r.path, "/search")
}

func (r request) succeeded(response string) bool {
	return regexp.MustCompile(r.until).MatchString(response)
}

// client sends requests to a new hub, and receives its callbacks.
type client struct {
	*hub
	format    int
	detail    detail
	variables map[string]string
	rail      *callingRail

	mu        sync.Mutex
	callbacks []string
}

// newClient starts a hub with default settings, and with the features that the release of a data format had.
func newClient(t *testing.T, binary string, format int) *client {
	c := &client{hub: &hub{t: t, binary: binary, dir: t.TempDir()}, format: format, detail: withValues}
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // A broken callback is missing from the facts.
		c.mu.Lock()
		defer c.mu.Unlock()
		c.callbacks = append(c.callbacks, string(body))
	}))
	t.Cleanup(receiver.Close)
	c.variables = map[string]string{"receiver": receiver.URL, "payer": payer, "payee": payee}
	args, green, blue := []string{"--data", "data"}, "greenbank", "bluebank"
	if format >= 2 {
		args = append(args, "--exporters", "[{kind: file, dir: events, payments: true, filter: {records: [none]}}]")
		blue = "{id: bluebank, hooks: {payer: {feeAccount: fees, fees: {decision: fees-and-limits}}}}"
	}
	if format >= 3 {
		c.useRail("done")
		green = "{id: greenbank, " + railSetting + "}"
		c.variables["rail"], c.variables["railKey"] = "acme", railKey
	}
	if format >= lineageFormat {
		grants := workGrant
		if format >= productsFormat {
			grants += ", " + agreementGrant
		}
		green = "{id: greenbank, " + railSetting + ", grants: [" + grants + "]}"
	}
	c.start(append(args, "--hub.tenants", "["+green+", "+blue+"]")...)
	return c
}

// workGrant lets a caller start the process of testdata/work.bpmn.
const workGrant = `{process: work, version: v1, payer: green-1, payees: [{type: MSISDN, id: "27713803912"}],
	limit: {period: day, amount: "1.00", currency: USD}}`

const agreementGrant = `{name: order, process: customer-standing-order, from: holder, to: counterparty, most: "9.00",
	limit: {period: month, amount: "9.00", currency: USD}}`

const anySuccess = "^2"

// parse returns false if the line needs a variable that no response has set.
func (c *client) parse(line string) (r request, complete bool) {
	complete = true
	parts := strings.Split(os.Expand(line, func(name string) string {
		complete = complete && c.variables[name] != ""
		return c.variables[name]
	}), " | ")
	r = request{until: anySuccess, captures: map[string]string{}}
	r.method, r.path, _ = strings.Cut(parts[0], " ")
	r.headers = []string{"X-Operator", "ann", "X-CorrelationID", fmt.Sprint(crc32.ChecksumIEEE([]byte(line)))}
	for _, part := range parts[1:] {
		switch {
		case part[0] == '{' || part[0] == '[':
			r.body = part
		case part[0] == '"':
			must(c.t, json.Unmarshal([]byte(part), &r.body))
		case part[0] == '~':
			r.until = part[1:]
		case strings.Contains(part, ": "):
			r.headers = append(r.headers, strings.SplitN(part, ": ", 2)...)
		default:
			variable, field, _ := strings.Cut(part, "=")
			r.captures[variable] = field
		}
	}
	return r, complete && (r.method != "EVENTS" || c.format >= 2)
}

// perform returns the status and the body of the response, and sets the request's variables.
func (c *client) perform(r request) (response string) {
	switch r.method {
	case "CALLBACKS":
		c.mu.Lock()
		defer c.mu.Unlock()
		return byField(c.callbacks, r.path, "transferState")
	case "EVENTS":
		return byField(c.exported("events"), `"subject":"`+r.path, "type")
	case "KEYS":
		return c.startedKeys(r.path)
	case "FINISH":
		return c.rail.finish(c.hub, r.path)
	case "DEPLOY":
		file, err := filepath.Abs(r.path)
		must(c.t, err)
		out, err := c.try("deploy", file, "-o", "json", "--address", c.addresses.GRPC)
		if err != nil {
			return "400 " + out
		}
		response = "200 " + lintWarning.ReplaceAllString(out, "")
	default:
		c.awaitReceipt(r)
		response = c.send(r.method, r.path, r.body, r.headers...)
	}
	for variable, field := range r.captures {
		if match := regexp.MustCompile(`"` + field + `": ?"?([^",}]+)`).FindStringSubmatch(response); match != nil {
			c.variables[variable] = path.Base(match[1]) // Of a path, only the id is wanted.
		}
	}
	return response
}

var receiptField = regexp.MustCompile(`"providerReference":"([^"]+)"`)

// awaitReceipt waits until the operations store has the receipt of a rail's result. The hub would put an earlier result aside for a while.
func (c *client) awaitReceipt(r request) {
	receipt := receiptField.FindStringSubmatch(r.body)
	if receipt != nil && strings.HasPrefix(r.path, "/rails/results/") {
		c.awaitGet("/api/v1/search?q="+receipt[1], `"transactionId"`)
	}
}

// exported returns the lines that a file exporter has written to a folder.
func (c *client) exported(folder string) (lines []string) {
	files := os.DirFS(filepath.Join(c.dir, folder))
	_ = fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, _ error) error {
		text, _ := fs.ReadFile(files, name) // The exporter may not have written it yet.
		lines = append(lines, strings.Split(string(text), "\n")...)
		return nil
	})
	return lines
}

// byField makes one response of the JSON messages that contain a text, in which the value of a field names each.
func byField(messages []string, text, field string) string {
	found, name := map[string]json.RawMessage{}, regexp.MustCompile(`"`+field+`":"([^"]+)"`)
	for _, message := range messages {
		match := name.FindStringSubmatch(message)
		if match != nil && strings.Contains(message, text) && json.Valid([]byte(message)) {
			found[match[1]] = json.RawMessage(message)
		}
	}
	body, _ := json.Marshal(found) // Each message is valid.
	return "200 " + string(body)
}

// lintWarning matches a line that payhub deploy writes to its standard error, and not into its response.
var lintWarning = regexp.MustCompile(`(?m)^warning: .*\n`)
