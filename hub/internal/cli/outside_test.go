//go:build integration || slow

package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/IBM/sarama"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/twmb/franz-go/pkg/kfake"
)

// canaries are what nobody outside may see, by what they are. Nothing else in the test has these texts.
var canaries = map[string]string{
	// of persons
	"a phone number": "27835551234", "a phone number in words": "+27 83 555 9876", "an address": "canary.one@birds.example", "a card": "4111111111111111",
	"a bank account": "GB82WEST12345698765432", "a name": "CanaryFinch", "a job type": "canary.two@birds.example",
	// secrets in requests
	"a callback's token": "canary-callback-token", "a caller's token": "canary-bearer-token", "a PIN": "canary-pin-7391", "a worker's error": "canary-worker-secret",
	// secrets in the configuration
	"the search server's password": "canary-search-password", "the brokers' password": "canary-broker-password", "a server's complaint": "canary-echoed-secret",
}

// search is a server that takes documents, and repeats a secret when it is asked for the first time.
type search struct {
	lock  sync.Mutex
	asked int
	docs  strings.Builder
}

func (s *search) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.lock.Lock()
	defer s.lock.Unlock()
	body, _ := io.ReadAll(r.Body)
	s.docs.Write(body)
	if s.asked++; s.asked == 1 {
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprintf(w, `{"error":{"type":"security_exception","reason":"no such user: password=%s"}}`, canaries["a server's complaint"])
		return
	}
	switch {
	case r.URL.Path == "/":
		fmt.Fprint(w, `{"version":{"number":"8.15.0"}}`)
	case r.URL.Path == "/_bulk":
		items := strings.Repeat(`{"index":{"status":201}},`, strings.Count(string(body), "\n")/2)
		fmt.Fprintf(w, `{"errors":false,"items":[%s]}`, strings.TrimSuffix(items, ","))
	default:
		fmt.Fprint(w, `{"acknowledged":true}`)
	}
}

func (s *search) String() string {
	s.lock.Lock()
	defer s.lock.Unlock()
	return s.docs.String()
}

// operatorsWays are the ways out to operators, who have to know whose payment it is; secrets are not for them either.
var operatorsWays = []string{"operations API", "engine's queries"}

// isSecret tells canaries that are secrets from those of persons.
func isSecret(what string) bool {
	return !slices.Contains([]string{"a phone number", "a phone number in words", "an address", "a bank account", "a name", "a job type"}, what)
}

// Personal data and secrets go through a payhub by every way in, and none comes out by any way out: logs, metrics, traces, exported
// records, health, what is said of the configuration. Operators, and the console, which has what they are told, see the persons alone. The
// operations store, which is inside, has all.
func TestNoCanaryLeaves(t *testing.T) {
	collected, documents := &receiver{}, &search{}
	collector, searching := httptest.NewServer(collected), httptest.NewServer(documents)
	defer collector.Close()
	defer searching.Close()
	receives := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	defer receives.Close()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.EnableSASL(), kfake.Superuser("PLAIN", "payhub", canaries["the brokers' password"]))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	t.Setenv("PAYHUB_SECRET_BROKERS", canaries["the brokers' password"])
	files, everything := t.TempDir(), map[string]any{"records": []any{"event", "command", "rejection"}, "include": []any{"usual", "job-batch", "process-event", "created-once"}}
	n := startDev(t, map[string]any{"log.level": "debug", "tracing.endpoint": collector.URL, "tracing.percent": 100, "exporters": []any{
		map[string]any{"kind": "file", "dir": files, "filter": everything},
		map[string]any{"kind": "kafka", "brokers": []any{cluster.ListenAddrs()[0]}, "filter": everything, "sasl": map[string]any{"mechanism": "PLAIN", "user": "payhub", "password": "{{secrets.BROKERS}}"}},
		map[string]any{"kind": "elasticsearch", "url": searching.URL, "user": "payhub", "password": canaries["the search server's password"], "filter": everything},
	}})

	transaction := canaryPayment(t, n, receives.URL)
	canaryJob(t, n)
	inside := ""
	testkit.Succeeds(t, "the hub", func() error {
		rows := rows(t, "sqlite", filepath.Join(n.Engine.Data, "operations.db"))
		if inside = strings.Join(rows, "\n"); !strings.Contains(inside, canaries["a worker's error"]) || !strings.Contains(inside, "the receiver responded with 502") {
			return fmt.Errorf("the operations store has not got everything yet")
		}
		return nil
	})
	for _, what := range []string{"a phone number", "an address", "a name"} {
		if !strings.Contains(inside, canaries[what]) {
			t.Errorf("%s is not in the operations store: did it get into payhub at all?", what)
		}
	}

	ways := map[string]func() string{
		"log":         n.log.String,
		"traces":      func() string { collected.lock.Lock(); defer collected.lock.Unlock(); return collected.raw.String() },
		"files":       func() string { return filesText(t, files) },
		"Kafka":       func() string { return topicText(t, cluster.ListenAddrs()) },
		"search":      documents.String,
		"metrics":     func() string { return n.management(t, "/metrics") },
		"health":      func() string { return n.management(t, "/health/ready") },
		"exporters":   func() string { return n.management(t, "/actuator/exporters") },
		"processes":   func() string { return n.management(t, "/debug/pprof/goroutine?debug=2") },
		"config show": func() string { return n.shownConfig(t) },

		"operations API":   func() string { return n.operationsText(t, transaction) },
		"engine's queries": func() string { return n.queriesText(t) },
	}
	marks := map[string]string{
		"log": "exporter", "traces": "payhub.job_key", "files": transaction, "Kafka": transaction, "search": transaction, "metrics": "payhub_", "health": "",
		"exporters": "elasticsearch", "processes": "goroutine", "config show": "exporters",
		"operations API": canaries["a phone number"], "engine's queries": canaries["a phone number"],
	}
	for way, read := range ways {
		text := ""
		testkit.Succeeds(t, "the hub", func() error { // the last of it may be on its way
			if text = read(); !strings.Contains(text, marks[way]) {
				return fmt.Errorf("%s: there is no %s", way, marks[way])
			}
			return nil
		})
		for what, canary := range canaries {
			if at := strings.Index(text, canary); at >= 0 && (isSecret(what) || !slices.Contains(operatorsWays, way)) {
				t.Errorf("%s (%s) is in %s: …%s…", what, canary, way, text[max(0, at-300):min(len(text), at+100)])
			}
		}
	}
}

// canaryPayment makes a payment that is full of canaries, with a call back that fails.
func canaryPayment(t *testing.T, n *liveNode, receiver string) (transaction string) {
	t.Helper()
	var created struct{ TransactionID string }
	n.must(t, http.MethodPost, "/channel/transfer?access_token="+canaries["a caller's token"], fmt.Sprintf(`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"}},
		"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},"amount":{"amount":"10.50","currency":"USD"},
		"note":"for %s or %s, card %s, account %s","customData":[{"key":"firstName","value":%q},{"key":"pin","value":%q}]}`,
		canaries["a phone number"], canaries["an address"], canaries["a phone number in words"], canaries["a card"], canaries["a bank account"], canaries["a name"], canaries["a PIN"]),
		&created, "Platform-TenantId: greenbank", "X-CorrelationID: canary", "Authorization: Bearer "+canaries["a caller's token"],
		"X-CallbackURL: "+receiver+"/told?token="+canaries["a callback's token"])
	return created.TransactionID
}

// canaryJob has a worker fail a job, with a secret in what it says; the type of the job is an address.
func canaryJob(t *testing.T, n *liveNode) {
	t.Helper()
	model := filepath.Join(t.TempDir(), "repair.bpmn")
	kind := canaries["a job type"]
	if err := os.WriteFile(model, []byte(strings.Replace(repairModel, `"repair-work"`, `"= to"`, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	n.command(t, "deploy", model)
	for range 2 { // one job stays open, for the metrics
		n.must(t, http.MethodPost, "/v2/process-instances", `{"processDefinitionId":"repair","variables":{"to":"`+kind+`","pin":"`+canaries["a PIN"]+`"}}`, nil)
	}
	out := n.command(t, "job", "activate", kind, "--lease", "1h", "--wait", "20s", "-o", "json")
	_, rest, _ := strings.Cut(out, `"key": "`)
	key, _, found := strings.Cut(rest, `"`)
	if !found {
		t.Fatalf("no job: %s", out)
	}
	if !strings.Contains(out, canaries["a PIN"]) {
		t.Errorf("the worker does not get the PIN: %s", out)
	}
	n.command(t, "job", "fail", key, "--retries", "0", "--message", "the server answered 401 to https://mail.example/send?api_key="+canaries["a worker's error"])
}

// operationsText is all that operators are told of what happened.
func (n *liveNode) operationsText(t *testing.T, transaction string) string {
	t.Helper()
	all := ""
	for _, path := range []string{"transfers", "transfers.csv", "transfers/" + transaction, "variables/" + transaction, "incidents", "jobs", "search?q=" + transaction, "overview"} {
		all += n.text(t, http.MethodGet, "/api/v1/"+path, "")
	}
	for _, key := range n.instances(t) {
		all += n.text(t, http.MethodGet, "/api/v1/instances/"+key, "") + n.text(t, http.MethodGet, "/api/v1/instances/"+key+"/history", "")
	}
	return all
}

// queriesText is the same for callers of /v2.
func (n *liveNode) queriesText(t *testing.T) string {
	t.Helper()
	all := n.text(t, http.MethodPost, "/v2/incidents/search", "{}") + n.text(t, http.MethodPost, "/v2/jobs/search", "{}")
	for _, key := range n.instances(t) {
		all += n.text(t, http.MethodGet, "/v2/process-instances/"+key, "") + n.text(t, http.MethodPost, "/v2/variables/search", `{"filter":{"processInstanceKey":"`+key+`"},"page":{"limit":1000}}`)
	}
	return all
}

// instances are the keys of all instances that the store knows.
func (n *liveNode) instances(t *testing.T) (keys []string) {
	t.Helper()
	var list struct {
		Items []struct{ ProcessInstanceKey string }
	}
	n.must(t, http.MethodGet, "/api/v1/instances?limit=1000", "", &list)
	for _, i := range list.Items {
		keys = append(keys, i.ProcessInstanceKey)
	}
	return keys
}

// text is an answer of the HTTP listener as it stands.
func (n *liveNode) text(t *testing.T, method, path, body string) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, "http://"+n.addresses["http"]+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	return whole(t, path, answer)
}

// shownConfig is what payhub config show says of the node's exporters.
func (n *liveNode) shownConfig(t *testing.T) string {
	t.Helper()
	exporter := "{kind: elasticsearch, url: 'https://x', user: payhub, password: " + canaries["the search server's password"] + "}"
	r := payhub([]string{"PAYHUB_EXPORTERS=[" + exporter + "]"}, "config", "show")
	if r.code != 0 {
		t.Fatal(r.err)
	}
	return r.out + r.err
}

// filesText is all that is in a folder.
func filesText(t *testing.T, dir string) string {
	t.Helper()
	var all strings.Builder
	paths, err := filepath.Glob(filepath.Join(dir, "*", "*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text)
	}
	return all.String()
}

// topicText is all that is in the brokers' topics: keys, headers and values.
func topicText(t *testing.T, brokers []string) string {
	t.Helper()
	reader, err := kafka.NewReader(kafka.Settings{Brokers: brokers, SASL: &kafka.SASL{Mechanism: "PLAIN", User: "payhub", Password: canaries["the brokers' password"]}})
	if err != nil {
		t.Fatal(err)
	}
	client, err := reader.Connect()
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	consumer, err := sarama.NewConsumerFromClient(client)
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	var all strings.Builder
	for _, topic := range reader.Topics {
		partitions, err := client.Partitions(topic)
		if err != nil {
			return err.Error() // the exporter has not created it yet
		}
		for _, partition := range partitions {
			if end, err := client.GetOffset(topic, partition, sarama.OffsetNewest); err != nil {
				t.Fatal(err)
			} else if end > 0 {
				readPartition(t, consumer, topic, partition, end, &all)
			}
		}
	}
	return all.String()
}

func readPartition(t *testing.T, consumer sarama.Consumer, topic string, partition int32, end int64, into *strings.Builder) {
	t.Helper()
	reading, err := consumer.ConsumePartition(topic, partition, sarama.OffsetOldest)
	if err != nil {
		t.Fatal(err)
	}
	defer reading.Close()
	ctx, cancel := context.WithTimeout(t.Context(), eventuallyTime)
	defer cancel()
	for {
		select {
		case m := <-reading.Messages():
			into.Write(m.Key)
			into.Write(m.Value)
			for _, h := range m.Headers {
				into.Write(h.Value)
			}
			if m.Offset >= end-1 {
				return
			}
		case <-ctx.Done():
			t.Fatalf("partition %d of %s does not come to %d", partition, topic, end)
		}
	}
}
