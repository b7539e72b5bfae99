//go:build slow

package elasticsearch_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/elasticsearch"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/opensearch"
)

// server is a real one, or the double; both take the same requests.
type server struct {
	t   *testing.T
	url string
}

// ask sends a request as a user would, and gives the answer.
func (s server) ask(method, path, body string) map[string]any {
	s.t.Helper()
	response, err := s.send(method, path, body)
	if err != nil {
		s.t.Fatal(err)
	}
	return response
}

func (s server) send(method, path, body string) (decoded map[string]any, err error) {
	request, err := http.NewRequest(method, s.url+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err == nil {
		err = json.Unmarshal(text, &decoded)
	}
	if err != nil || response.StatusCode/100 != 2 {
		return nil, fmt.Errorf("%s %s: %d, %v: %s", method, path, response.StatusCode, err, text)
	}
	return decoded, nil
}

// count returns how many documents of an alias a query finds. It retries, because a new index responds 503 until its shard has started.
func (s server) count(alias, query string) int {
	s.t.Helper()
	var response map[string]any
	testkit.Succeeds(s.t, "the count of "+alias, func() (err error) {
		if _, err = s.send("POST", "/_refresh", ""); err == nil {
			response, err = s.send("POST", "/"+alias+"/_count", `{"query":`+query+`}`)
		}
		return err
	})
	return int(response["count"].(float64))
}

const everything = `{"match_all":{}}`

// prefix gives each test indexes of its own.
func prefix(t *testing.T) string {
	return fmt.Sprintf("%s-%d", strings.ToLower(strings.ReplaceAll(t.Name(), "/", "-")), time.Now().UnixNano()%1e6)
}

func TestQueriesMadeForZeebeFindTheirFields(t *testing.T) {
	s := server{t, opensearch.Shared(t).URL}
	p := prefix(t)
	sink := open(t, elasticsearch.Settings{URL: s.url, Prefix: p, Shards: 1}, t.Output())
	var values []record.Value
	for _, kind := range record.ValueTypes() {
		if kind != record.VariablesValue {
			values = append(values, record.NewValue(kind))
		}
	}
	long := strings.Repeat("x", 40_000) // longer than what Lucene takes as one term
	values = append(values, job("pay"), &record.Variable{Name: "amount", Value: []byte(`"10.50"`)}, &record.Variable{Name: long, Value: []byte(`"` + long + `"`)})
	deliver(t, sink, items(values...))
	deliver(t, sink, items(values...)) // repeats have the same ids
	for _, c := range []struct {
		alias, query string
		want         int
	}{
		{p + "*", everything, len(values)},
		{p + "_refused*", everything, 0},
		{p + "-job", `{"term":{"value.type":"pay"}}`, 1},
		{p + "-job", `{"range":{"timestamp":{"gte":"2026-12-18T00:00:00Z","lt":"2026-12-19T00:00:00Z"}}}`, 2},
		{p + "-variable", `{"bool":{"filter":[{"term":{"value.name":"amount"}},{"term":{"value.value":"\"10.50\""}}]}}`, 1},
		{p + "_process-instance_8.7.0_2026-12-18", `{"term":{"_routing":"3"}}`, 1},
		{p + "*", fmt.Sprintf(`{"range":{"sequence":{"gte":%d}}}`, len(values)), 1},
	} {
		if got := s.count(c.alias, c.query); got != c.want {
			t.Errorf("%s has %d of %s, not %d", c.alias, got, c.query, c.want)
		}
	}
}

func TestADocumentRefusedForGoodIsKeptBesideTheOthers(t *testing.T) {
	s := server{t, opensearch.Shared(t).URL}
	p := prefix(t)
	var log bytes.Buffer
	sink := open(t, elasticsearch.Settings{URL: s.url, Prefix: p, Shards: 1}, &log)
	// Somebody's own mapping, with which the type of one job is no number.
	s.ask("PUT", "/"+p+"_job_8.7.0_2026-12-18", `{"mappings":{"properties":{"value":{"properties":{"type":{"type":"long"}}}}}}`)
	deliver(t, sink, items(job("1"), job("pay"), job("3")))
	if taken, kept := s.count(p+"-job", everything), s.count(p+"-refused", `{"term":{"position":2}}`); taken != 2 || kept != 1 {
		t.Errorf("%d are taken and %d kept", taken, kept)
	}
	if found, err := readBack(t, elasticsearch.Settings{URL: s.url, Prefix: p}); err != nil || len(found) != 3 {
		t.Errorf("%d are read back, %v", len(found), err)
	}
	if !strings.Contains(log.String(), "level=ERROR") || !strings.Contains(log.String(), "record=2") {
		t.Errorf("the log says %s", &log)
	}
}

func TestAnIndexThatIsReadOnlyHoldsUpNothingElseAndLosesNothing(t *testing.T) {
	s := server{t, opensearch.Shared(t).URL}
	p := prefix(t)
	sink := open(t, elasticsearch.Settings{URL: s.url, Prefix: p, Templates: new(bool)}, t.Output())
	list := items(job("1"), job("2"), job("3"))
	deliver(t, sink, list[:1])
	index := "/" + p + "_job_8.7.0_2026-12-18/_settings"
	s.ask("PUT", index, `{"index.blocks.read_only_allow_delete":true}`)
	if err := sink.Deliver(t.Context(), list[1:]); err == nil || !strings.Contains(err.Error(), "cluster_block_exception") {
		t.Fatalf("the error is %v", err)
	}
	s.ask("PUT", index, `{"index.blocks.read_only_allow_delete":null}`)
	deliver(t, sink, list[1:])
	if got := s.count(p+"*", everything); got != 3 {
		t.Errorf("there are %d", got)
	}
}

func TestRetentionWithoutItsPluginSaysWhatIsMissing(t *testing.T) {
	settings := elasticsearch.Settings{URL: opensearch.Shared(t).URL, Prefix: prefix(t), Retention: 24 * time.Hour}
	settings.Timeout = cmp.Or(settings.Timeout, testkit.Timeout) // A busy server may need longer than the default to create its indexes.
	make, err := settings.Sinks("8.7.0")
	if err != nil {
		t.Fatal(err)
	}
	_, err = make().Open(context.Background(), audit.Stream{}, audit.Head{})
	if err == nil || !strings.Contains(err.Error(), "index state management") {
		t.Errorf("the error is %v", err)
	}
}
