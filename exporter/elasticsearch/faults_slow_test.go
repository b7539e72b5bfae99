//go:build slow

package elasticsearch_test

import (
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/test/opensearch"
)

// TestTheDoubleAnswersLikeTheRealServer sends both a document that they take and one that they refuse.
func TestTheDoubleAnswersLikeTheRealServer(t *testing.T) {
	d, s := startDouble(t)
	p := prefix(t)
	d.answer = func(_, id string) (int, string) {
		if id == "b" {
			return http.StatusBadRequest, "mapper_parsing_exception"
		}
		return http.StatusCreated, ""
	}
	real := server{t, opensearch.Shared(t).URL}
	real.ask("PUT", "/"+p, `{"mappings":{"properties":{"n":{"type":"long"}}}}`)
	request := `{"index":{"_index":"` + p + `","_id":"a"}}` + "\n" + `{"n":1}` + "\n" + `{"index":{"_index":"` + p + `","_id":"b"}}` + "\n" + `{"n":"x"}` + "\n"
	var outcomes []any
	for _, one := range []server{real, {t, s.URL}} {
		answer := one.ask("POST", "/_bulk", request)
		list := []any{answer["errors"]}
		for _, item := range answer["items"].([]any) {
			index := item.(map[string]any)["index"].(map[string]any)
			list = append(list, index["_id"], index["status"])
			if cause, ok := index["error"].(map[string]any); ok {
				list = append(list, cause["type"])
			}
		}
		outcomes = append(outcomes, list)
	}
	if diff := cmp.Diff(outcomes[0], outcomes[1]); diff != "" {
		t.Errorf("they answer differently (- real, + double):\n%s", diff)
	}
}
