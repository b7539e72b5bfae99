package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/internal/testkit"
)

// repairModel has one job, whose worker is the test.
const repairModel = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" targetNamespace="t">
<process id="repair" name="Repair" isExecutable="true"><startEvent id="s"/><sequenceFlow id="a" sourceRef="s" targetRef="w"/>
<serviceTask id="w"><extensionElements><zeebe:taskDefinition type="repair-work"/></extensionElements></serviceTask>
<sequenceFlow id="b" sourceRef="w" targetRef="e"/><endEvent id="e"/></process></definitions>`

// ask calls the node's HTTP API; the answer must be a success, and is read into answer unless that is nil.
func (n *liveNode) ask(t *testing.T, method, path, body string, answer any, headers ...string) error {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, "http://"+n.addresses["http"]+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/json")
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	got, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer got.Body.Close()
	text, err := io.ReadAll(got.Body)
	if err != nil || got.StatusCode/100 != 2 {
		return fmt.Errorf("%s %s: %d %s %w", method, path, got.StatusCode, text, err)
	}
	if answer != nil {
		return json.Unmarshal(text, answer)
	}
	return nil
}

// must is ask until it succeeds: lists are a little behind.
func (n *liveNode) must(t *testing.T, method, path, body string, answer any, headers ...string) {
	t.Helper()
	testkit.Succeeds(t, "the hub", func() error { return n.ask(t, method, path, body, answer, headers...) })
}

// eventuallyTime is how long something may take on a busy machine.
const eventuallyTime = time.Minute

// command runs a command against the node until it succeeds, and gives its output.
func (n *liveNode) command(t *testing.T, args ...string) (out string) {
	t.Helper()
	where := []string{"--address", n.addresses["grpc"]}
	switch args[0] {
	case "transfer", "incident", "instance":
		where = []string{"--http-address", n.addresses["http"]}
	}
	testkit.Succeeds(t, "the hub", func() error {
		r := payhub(nil, append(args, where...)...)
		out = r.out
		if r.code != 0 {
			return fmt.Errorf("payhub %s: %s%s", strings.Join(args, " "), r.out, r.err)
		}
		return nil
	})
	return out
}

// transfer starts a payment and waits until it is in a state.
func (n *liveNode) transfer(t *testing.T, amount, payee, state string) (id string) {
	t.Helper()
	var created struct{ TransactionID string }
	n.must(t, http.MethodPost, "/channel/transfer", `{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"}},
		"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"`+payee+`"}},"amount":{"amount":"`+amount+`","currency":"USD"}}`, &created,
		"Platform-TenantId: greenbank", "X-CorrelationID: "+uuid.NewString())
	n.becomes(t, created.TransactionID, state)
	return created.TransactionID
}

// becomes waits until the operations store shows a payment in a state, and no more as under way if that is a last one.
func (n *liveNode) becomes(t *testing.T, id, state string) {
	t.Helper()
	testkit.Succeeds(t, "the hub", func() error {
		var shown struct {
			State   string
			EndedAt int64
		}
		err := n.ask(t, http.MethodGet, "/api/v1/transfers/"+id, "", &shown)
		if err == nil && (shown.State != state || shown.EndedAt == 0 && state != "IN_DOUBT") {
			err = fmt.Errorf("the payment %s is %s, not %s", id, shown.State, state)
		}
		return err
	})
}

// day has everything happen that operators see: payments that go through, are refused, wait for a person and are given back, a
// message that belongs to nobody, jobs that fail, and what is done about it. Nothing moves by itself after it.
func (n *liveNode) day(t *testing.T) {
	t.Helper()
	const payee = "27713803912"
	paid := n.transfer(t, "10.50", payee, "COMMITTED")
	n.transfer(t, "5000.00", payee, "ABORTED")
	n.transfer(t, "1.00", "27719999999", "ABORTED")

	n.must(t, http.MethodPost, "/sim/faults", `{"kind":"answer-lost-after-commit","target":"bluebank/credit","count":1}`, nil)
	n.must(t, http.MethodPost, "/sim/faults", `{"kind":"error-5xx","target":"bluebank/status","share":1}`, nil)
	doubt := n.transfer(t, "7.00", payee, "IN_DOUBT")
	n.must(t, http.MethodPost, "/api/v1/transfers/"+doubt+"/decide", `{"decision":"done","reason":"seen in the books"}`, nil, "X-Operator: grace")
	n.becomes(t, doubt, "COMMITTED")
	n.providerFails(t)
	n.must(t, http.MethodDelete, "/sim/faults", "", nil)
	n.must(t, http.MethodPost, "/api/v1/transfers/"+paid+"/refund", `{"reason":"paid twice"}`, nil, "X-Operator: grace")

	id := uuid.NewString()
	n.must(t, http.MethodPost, "/inbox/v1/messages", `{"tenant":"greenbank","channel":"gsma","source":"nobody","name":"transfer-fulfilled","key":"`+id+`","id":"`+id+`",
		"variables":{},"patienceSeconds":0,"raw":{"method":"POST","path":"/callback","headers":{},"body":"x","receivedAt":"2026-12-19T10:00:00Z"},
		"facts":{"amount":{"amount":"10.50","currency":"USD"},"payer":"27710101999"}}`, nil)

	n.batch(t, payee, payee, "27719999999")
	n.repairs(t)
	n.command(t, "message", "publish", "nobody-waits", "--correlation-key", "42", "--ttl", "1h")
}

// batch pays each payee 1.25 and waits for the end.
func (n *liveNode) batch(t *testing.T, payees ...string) {
	t.Helper()
	rows := make([]string, len(payees))
	for i, payee := range payees {
		rows[i] = fmt.Sprintf(`{"requestId":"r-%d","debitParty":[{"key":"msisdn","value":"27710101999"}],"creditParty":[{"key":"msisdn","value":%q}],
			"paymentMode":"closedloop","amount":"1.25","currency":"USD","descriptionText":"wages"}`, i, payee)
	}
	n.must(t, http.MethodPost, "/batchtransactions", "["+strings.Join(rows, ",")+"]", nil, "Type: raw", "Platform-TenantId: greenbank", "X-CorrelationID: "+uuid.NewString())
	testkit.Succeeds(t, "the hub", func() error {
		var all struct {
			Data []struct{ Total, Successful, Failed, CompletedAt int64 }
		}
		err := n.ask(t, http.MethodGet, "/api/v1/batches", "", &all)
		if err == nil && (len(all.Data) != 1 || all.Data[0].CompletedAt == 0 || all.Data[0].Successful+all.Data[0].Failed != int64(len(payees))) {
			err = fmt.Errorf("the batch has not ended: %+v", all.Data)
		}
		return err
	})
}

// repairs has jobs fail: one incident is resolved, one instance cancelled, one incident stays.
func (n *liveNode) repairs(t *testing.T) {
	t.Helper()
	model := filepath.Join(t.TempDir(), "repair.bpmn")
	if err := os.WriteFile(model, []byte(repairModel), 0o600); err != nil {
		t.Fatal(err)
	}
	n.command(t, "deploy", model)
	fail := func(count int) {
		t.Helper()
		testkit.Succeeds(t, "the hub", func() error {
			var jobs []struct{ Key string }
			out := n.command(t, "job", "activate", "repair-work", "--max", "10", "--lease", "1h", "--wait", "1s", "-o", "json")
			if err := json.Unmarshal([]byte(out), &jobs); err != nil || len(jobs) == 0 {
				return fmt.Errorf("no jobs: %s %w", out, err)
			}
			for _, job := range jobs {
				n.command(t, "job", "fail", job.Key, "--retries", "0", "--message", "the part is missing")
				count--
			}
			if count > 0 {
				return fmt.Errorf("%d jobs are missing", count)
			}
			return nil
		})
	}
	for range 3 {
		n.must(t, http.MethodPost, "/v2/process-instances", `{"processDefinitionId":"repair"}`, nil)
	}
	fail(3)
	var open struct {
		Items []struct{ IncidentKey, ProcessInstanceKey string }
	}
	testkit.Succeeds(t, "the hub", func() error {
		err := n.ask(t, http.MethodGet, "/api/v1/incidents?state=OPEN", "", &open)
		if err == nil && len(open.Items) != 3 {
			err = fmt.Errorf("%d incidents are listed, not 3", len(open.Items))
		}
		return err
	})
	n.command(t, "incident", "resolve", open.Items[0].IncidentKey, "--reason", "it is here now", "--vars", `{"part":7}`)
	n.command(t, "instance", "cancel", open.Items[1].ProcessInstanceKey, "--reason", "not needed")
}
