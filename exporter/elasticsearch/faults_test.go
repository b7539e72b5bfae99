package elasticsearch_test

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/exporter/elasticsearch"
	"github.com/payhub/payhub/internal/testkit"
)

func TestDocumentsPutOffComeAgainAloneUntilTheyAreTaken(t *testing.T) {
	d, s := startDouble(t)
	asked := map[string]int{}
	d.answer = func(_, id string) (int, string) {
		asked[id]++
		if id == "3-2" && asked[id] < 4 {
			return http.StatusTooManyRequests, "es_rejected_execution_exception"
		}
		return http.StatusCreated, ""
	}
	sink := open(t, elasticsearch.Settings{URL: s.URL}, t.Output())
	deliver(t, sink, items(job("1"), job("2"), job("3")))
	if want := map[string]int{"3-1": 1, "3-2": 4, "3-3": 1}; !cmp.Equal(asked, want) || d.count() != 3 {
		t.Errorf("asked for %v; there are %d", asked, d.count())
	}
	d.answer = func(string, string) (int, string) {
		return http.StatusServiceUnavailable, "unavailable_shards_exception"
	}
	if err := sink.Deliver(t.Context(), items(job("1"))); err == nil || !strings.Contains(err.Error(), "1 of 1 documents were not accepted: unavailable_shards_exception") {
		t.Errorf("the error is %v", err)
	}
}

func TestWhatNoIndexTakesHoldsTheStreamAndSaysSo(t *testing.T) {
	d, s := startDouble(t)
	sink := open(t, elasticsearch.Settings{URL: s.URL}, t.Output())
	d.answer = func(string, string) (int, string) { return http.StatusBadRequest, "mapper_parsing_exception" }
	if err := sink.Deliver(t.Context(), items(job("1"))); err == nil || !strings.Contains(err.Error(), "zeebe-record-refused") {
		t.Errorf("the error is %v", err)
	}
}

func TestTheShardLimitHoldsTheStream(t *testing.T) {
	d, s := startDouble(t)
	sink := open(t, elasticsearch.Settings{URL: s.URL}, t.Output())
	d.answer = func(index, _ string) (int, string) {
		if strings.Contains(index, "refused") { // this index exists already
			return http.StatusCreated, ""
		}
		return http.StatusBadRequest, "validation_exception"
	}
	if err := sink.Deliver(t.Context(), items(job("1"))); err == nil || !strings.Contains(err.Error(), "validation_exception") || d.count() != 0 {
		t.Errorf("the error is %v, and %d documents were diverted", err, d.count())
	}
}

func TestRequestsTooLargeAreHalved(t *testing.T) {
	d, s := startDouble(t)
	d.whole = func(_ *http.Request, body string) int {
		if len(body) > 2000 {
			return http.StatusRequestEntityTooLarge
		}
		return http.StatusOK
	}
	sink := open(t, elasticsearch.Settings{URL: s.URL, Templates: new(bool)}, t.Output())
	deliver(t, sink, items(job("1"), job("2"), job("3"), job("4"), job("5")))
	if d.count() != 5 {
		t.Errorf("there are %d", d.count())
	}
	deliver(t, sink, items(job(strings.Repeat("x", 2000))))
	if kept := d.docs["zeebe-record_refused_8.7.0_2026-12-18/3-1"]; !strings.Contains(kept, `"omitted":{"fields":["type"]`) {
		t.Errorf("a record that fits no request is kept as %s", kept)
	}
	d.whole = func(*http.Request, string) int { return http.StatusRequestEntityTooLarge }
	if err := sink.Deliver(t.Context(), items(job("1"))); err == nil || !strings.Contains(err.Error(), "http.max_content_length") {
		t.Errorf("the error is %v", err)
	}
}

func TestAnAddressThatIsDownIsPassedOver(t *testing.T) {
	d, s := startDouble(t)
	down := testkit.StoppableServer(t, nil)
	down.Close()
	sink := open(t, elasticsearch.Settings{URL: down.URL + ", " + s.URL, BulkItems: 1}, t.Output())
	deliver(t, sink, items(job("1"), job("2")))
	if d.count() != 2 {
		t.Errorf("there are %d", d.count())
	}
	s.Close()
	if err := sink.Deliver(t.Context(), items(job("1"))); err == nil || !strings.Contains(err.Error(), "connection refused") {
		t.Errorf("the error is %v", err)
	}
}

func TestTheServerIsToldWhoAsks(t *testing.T) {
	d := &double{docs: map[string]string{}, puts: map[string]string{}}
	s := httptest.NewTLSServer(d)
	defer s.Close()
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	for want, settings := range map[string]elasticsearch.Settings{
		"ApiKey a2V5":            {URL: s.URL, CA: ca, APIKey: "a2V5"},
		"Basic dTpwYXNzd29yZA==": {URL: s.URL, CA: ca, User: "u", Password: "password"},
	} {
		d.whole = func(r *http.Request, _ string) int {
			if r.Header.Get("Authorization") != want {
				return http.StatusUnauthorized
			}
			return http.StatusOK
		}
		deliver(t, open(t, settings, t.Output()), items(job("1")))
	}
}

func TestRetentionIsAPolicyOfTheServer(t *testing.T) {
	d, s := startDouble(t)
	open(t, elasticsearch.Settings{URL: s.URL, Retention: 30 * 24 * time.Hour}, t.Output())
	if got := d.puts["/_ilm/policy/zeebe-record-retention-policy"]; !strings.Contains(got, `"min_age":"720h"`) {
		t.Errorf("Elasticsearch has the policy %s", got)
	}
	if got := d.puts["/_component_template/zeebe-record"]; !strings.Contains(got, `"index.lifecycle.name":"zeebe-record-retention-policy"`) {
		t.Errorf("the component template is %s", got)
	}
	d.distribution = "opensearch"
	open(t, elasticsearch.Settings{URL: s.URL, Retention: 30 * 24 * time.Hour}, t.Output())
	if got := d.puts["/_plugins/_ism/policies/zeebe-record-retention-policy"]; !strings.Contains(got, `"min_index_age":"720h"`) {
		t.Errorf("OpenSearch has the policy %s", got)
	}
}

func TestWrongSettingsAreNamed(t *testing.T) {
	for want, settings := range map[string]elasticsearch.Settings{
		"url is missing":     {},
		"url must be":        {URL: "localhost:9200"},
		"hold a password":    {URL: "http://a:b@localhost"},
		"prefix":             {URL: "http://localhost", Prefix: "zeebe_record"},
		"suffix":             {URL: "http://localhost", Suffix: "YYYY"},
		"go together":        {URL: "http://localhost", User: "u"},
		"use one of them":    {URL: "http://localhost", User: "u", Password: "p", APIKey: "k"},
		"ca: ":               {URL: "http://localhost", CA: "/nowhere"},
		"retention must be":  {URL: "http://localhost", Retention: time.Second},
		"must not be negati": {URL: "http://localhost", Shards: -1},
	} {
		if _, err := settings.Sinks("8"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error is %v", want, err)
		}
	}
}
