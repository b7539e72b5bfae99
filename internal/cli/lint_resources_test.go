package cli

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestLintReadsDecisionsAndForms(t *testing.T) {
	fees, err := os.ReadFile("../../engine/testdata/models/fees.dmn")
	if err != nil {
		t.Fatal(err)
	}
	if got := lint(resource{"fees.dmn", fees}, ""); !slices.Equal(got.Decisions, []string{"rate", "fee"}) {
		t.Errorf("got %+v", got)
	}
	if got := lint(resource{"a.form", []byte(`{"id":"review"}`)}, ""); !slices.Equal(got.Forms, []string{"review"}) {
		t.Errorf("got %+v", got)
	}
	for _, bad := range []resource{{"a.dmn", []byte("<x/>")}, {"a.form", []byte(`{}`)}, {"a.form", []byte(`{"id":1}`)}, {"a.form", nil}} {
		if got := lint(bad, ""); !strings.Contains(got.Error, "'"+bad.name+"'") {
			t.Errorf("%s: got %+v", bad.content, got)
		}
	}
}
