//go:build integration || slow

package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/goccy/go-yaml"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/internal/testkit"
)

// kafkaHub is payhub dev with the exporters and the masking of init --kafka, and with an encrypted archive.
type kafkaHub struct {
	*liveNode
	cluster          *kfake.Cluster
	config, identity string
}

func startKafkaHub(t *testing.T) kafkaHub {
	t.Helper()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	dir := initInto(t, initOneNode+" --kafka "+cluster.ListenAddrs()[0])
	h := kafkaHub{cluster: cluster, config: dir + "/node-0/payhub.yaml", identity: dir + "/offline/backup-key.txt"}
	var written struct {
		Exporters []any
		Backup    struct{ Recipients []string }
	}
	if err := yaml.Unmarshal([]byte(readInitFile(t, dir, "node-0/payhub.yaml")), &written); err != nil {
		t.Fatal(err)
	}
	h.liveNode = startDev(t, map[string]any{
		"exporters": written.Exporters, "mask.mode": "on", "audit.key": dir + "/node-0/audit.key",
		"mask.key":     dir + "/node-0/mask.key",
		"backup.store": dir + "/backups", "backup.archive": "log", "backup.recipients": written.Backup.Recipients,
	})
	return h
}

// messages returns all that a topic has now.
func (h kafkaHub) messages(t *testing.T, topic string) (all []*kgo.Record) {
	t.Helper()
	var count int64
	for _, p := range h.cluster.PartitionInfos(topic) {
		count += p.HighWatermark
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(h.cluster.ListenAddrs()...), kgo.ConsumeTopics(topic))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for int64(len(all)) < count {
		all = append(all, client.PollFetches(t.Context()).Records()...)
	}
	return all
}

func (h kafkaHub) audit(args ...string) result {
	return payhub(nil, append(append([]string{"audit"}, args...), "--config", h.config)...)
}

// The personal data of the payments below.
const payerPhone, payeePhone, privateText = "27710101999", "27713803912", "rent of Ada"

// payAndRefund also uploads a batch.
func (h kafkaHub) payAndRefund(t *testing.T) {
	t.Helper()
	parties := fmt.Sprintf(`"from":{"type":"MSISDN","id":%q},"to":{"type":"MSISDN","id":%q,"institution":"bluebank"}`, payerPhone, payeePhone)
	order := fmt.Sprintf(`{%s,"amount":"10.50","currency":"USD","description":%q,"metadata":{"for":%[2]q}}`, parties, privateText)
	var paid struct{ ID string }
	h.must(t, http.MethodPost, "/v1/payments", order, &paid, "Platform-TenantId: greenbank", "Idempotency-Key: a", "Prefer: wait=8")
	h.must(t, http.MethodPost, "/v1/payments/"+paid.ID+"/refunds", `{"amount":"1.00"}`, nil,
		"Platform-TenantId: bluebank", "Idempotency-Key: b", "Prefer: wait=8")
	batch := fmt.Sprintf(`{"payments":[{%s,"amount":"2.00","currency":"USD"}],"metadata":{"for":%q}}`, parties, privateText)
	h.must(t, http.MethodPost, "/v1/batches", batch, nil, "Platform-TenantId: greenbank", "Idempotency-Key: c")
}

func TestTheTopicsOfInit(t *testing.T) {
	h := startKafkaHub(t)
	h.payAndRefund(t)
	h.repairs(t)
	t.Run("the events are those of the feed", h.eventsEqualTheFeed)
	t.Run("the actions have their requester and reason", h.actionsArePublished)
	t.Run("doctor names a single replica", func(t *testing.T) {
		out := payhub(nil, "doctor", "--http-address", h.addresses["http"]).out
		if strings.Count(out, "has a single replica") != 4 || strings.Contains(out, "retention.ms") {
			t.Errorf("doctor says:\n%s", out)
		}
	})
	t.Run("a deleted topic is exported again", h.exportsAgain)
}

func (h kafkaHub) eventsEqualTheFeed(t *testing.T) {
	openAPI, err := os.ReadFile("../clients/v1/rest/openapi.yaml")
	if err == nil {
		openAPI, err = yaml.YAMLToJSON(openAPI)
	}
	if err != nil {
		t.Fatal(err)
	}
	schema := compileSchema(t, openAPI, "#/components/schemas/Event")
	// A pseudonym equals any text, and the keys of metadata are pseudonyms too. validMessage checks that personal data has one.
	metadata := cmpopts.IgnoreMapEntries(func(name string, _ any) bool { return name == "metadata" })
	masked := cmp.Comparer(func(a, b string) bool {
		return a == b || strings.HasPrefix(a, "masked-") || strings.HasPrefix(b, "masked-")
	})
	testkit.Succeeds(t, "the topic equals the feed", func() error {
		want, got := map[string]map[string]any{}, map[string]map[string]any{}
		for _, tenant := range []string{"greenbank", "bluebank"} {
			var page struct{ Items []map[string]any }
			h.must(t, http.MethodGet, "/v1/events?include=batches", "", &page, "Platform-TenantId: "+tenant)
			for _, e := range page.Items {
				want[fmt.Sprint(tenant, "/", e["data"].(map[string]any)["id"], " ", e["id"])] = e
			}
		}
		for _, m := range h.messages(t, "payhub-events") {
			e := validMessage(t, schema, m)
			got[fmt.Sprint(string(m.Key), " ", e["id"])] = e
		}
		if diff := cmp.Diff(want, got, masked, metadata); diff != "" || !strings.Contains(fmt.Sprint(got), "batch.completed") {
			return fmt.Errorf("the feed (-) and the topic (+), of %d events:\n%s", len(want), diff)
		}
		return nil
	})
}

func (h kafkaHub) actionsArePublished(t *testing.T) {
	text, err := os.ReadFile("../../../docs/reference/action-event.schema.json")
	if err != nil {
		t.Fatal(err)
	}
	schema := compileSchema(t, text, "")
	testkit.Succeeds(t, "both actions are done", func() error {
		done := map[any]any{}
		for _, m := range h.messages(t, "payhub-actions") {
			e := validMessage(t, schema, m)
			if action := e["data"].(map[string]any)["action"].(map[string]any); e["type"] == "action.done" && action["id"] == string(m.Key) {
				done[action["kind"]] = action["reason"]
			}
		}
		if diff := cmp.Diff(map[any]any{"resolve": "it is here now", "cancel": "not needed"}, done); diff != "" {
			return fmt.Errorf("the reasons by kind:\n%s", diff)
		}
		return nil
	})
}

func compileSchema(t *testing.T, text []byte, pointer string) *jsonschema.Schema {
	t.Helper()
	compiler := jsonschema.NewCompiler()
	compiler.AssertFormat()
	document, err := jsonschema.UnmarshalJSON(strings.NewReader(string(text)))
	if err == nil {
		err = compiler.AddResource("urn:schema", document)
	}
	if err != nil {
		t.Fatal(err)
	}
	return compiler.MustCompile("urn:schema" + pointer)
}

// validMessage decodes a message, which must match a schema and have no personal data.
func validMessage(t *testing.T, schema *jsonschema.Schema, m *kgo.Record) (value map[string]any) {
	t.Helper()
	err := json.Unmarshal(m.Value, &value)
	if err == nil {
		err = schema.Validate(value)
	}
	if err != nil || hasPersonalData(m.Value) {
		t.Fatalf("%s: %v", m.Value, err)
	}
	return value
}

func hasPersonalData(value []byte) bool {
	text := string(value)
	return strings.Contains(text, payerPhone) || strings.Contains(text, payeePhone) || strings.Contains(text, privateText)
}

func (h kafkaHub) exportsAgain(t *testing.T) {
	verifyLive := func(args ...string) result {
		return h.audit(append([]string{"verify", "--management-address", h.addresses["management"]}, args...)...)
	}
	if r := verifyLive("--since", "2020-01-01"); r.code != 0 || !strings.Contains(r.out, "verified since") {
		t.Fatalf("%+v", r)
	}
	original := h.messages(t, "payhub-records")
	if err := h.cluster.DeleteTopic("payhub-records"); err != nil {
		t.Fatal(err)
	}
	deleted := logarchive.FormatTime(time.Now().UnixMilli())
	paid := h.pay(t)
	testkit.Contains(t, "the Kafka topic has a gap", h.log.String)
	testkit.Contains(t, "gap at", func() string { return verifyLive().out })
	resumed := logarchive.FormatTime(time.Now().UnixMilli())
	testkit.Succeeds(t, "the stream verifies behind its gap", func() error { return failureOf(verifyLive("--since", resumed)) })
	heads := filepath.Join(t.TempDir(), "heads.json")
	testkit.Succeeds(t, "the archive has the period", func() error {
		return failureOf(h.audit("export", "--identity", h.identity, "--topic", "history", "--until", deleted, "--heads", heads))
	})
	if err := failureOf(h.audit("verify", "--topic", "history", "--heads", heads)); err != nil {
		t.Error(err)
	}
	if failureOf(h.audit("export", "--identity", h.identity, "--dir", t.TempDir(), "--heads", heads)) == nil {
		t.Error("an export overwrites the heads of an earlier one")
	}
	if verifyLive("--since", "2999-01-01").code == 0 {
		t.Error("a stream verifies since a time in the future")
	}
	exported := map[string]bool{}
	for _, m := range h.messages(t, "history") {
		exported[string(m.Value)] = true
	}
	for _, m := range original {
		if !exported[string(m.Value)] || hasPersonalData(m.Value) {
			t.Fatalf("the export lacks this record, or it is not masked: %s", m.Value)
		}
	}
	testkit.Succeeds(t, "a later period has the later payment", func() error {
		dir, heads := t.TempDir(), filepath.Join(t.TempDir(), "heads.json")
		if err := failureOf(h.audit("export", "--identity", h.identity, "--dir", dir, "--since", deleted, "--heads", heads)); err != nil {
			return err
		}
		if r := h.audit("verify", dir, "--heads", heads); r.code != 0 {
			t.Fatalf("%+v", r)
		}
		return failureOf(h.audit("replay", dir, "--payment", paid))
	})
	h.rejectsBadExports(t)
}

func (h kafkaHub) rejectsBadExports(t *testing.T) {
	//lint:ignore SA1019 payhub init makes such a key.
	other, err := age.GenerateX25519Identity()
	wrongKey := filepath.Join(t.TempDir(), "key.txt")
	if err != nil || os.WriteFile(wrongKey, []byte(other.String()), 0o600) != nil {
		t.Fatal(err)
	}
	for want, args := range map[string][]string{
		"has records already":       {"--identity", h.identity, "--topic", "history"},
		"a topic of its own":        {"--identity", h.identity, "--topic", "payhub-records"},
		"is not empty":              {"--identity", h.identity, "--dir", filepath.Dir(wrongKey)},
		"before --until":            {"--identity", h.identity, "--topic", "new", "--until", "2999-01-01"},
		"no record in that period":  {"--identity", h.identity, "--topic", "new", "--until", "2001-01-01"},
		"pass --identity with the ": {"--identity", wrongKey, "--topic", "new"},
	} {
		if r := h.audit(append([]string{"export"}, args...)...); r.code == 0 || !strings.Contains(r.err, want) {
			t.Errorf("want %q, got %+v", want, r)
		}
	}
	if h.cluster.TopicInfo("new") != nil {
		t.Error("a rejected export has created its topic")
	}
}

func failureOf(r result) error {
	if r.code != 0 {
		return fmt.Errorf("%+v", r)
	}
	return nil
}
