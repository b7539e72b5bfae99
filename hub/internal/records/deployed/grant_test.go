package deployed

import (
	"os"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/ops"
)

func TestAFurtherVersionOfAGrantedProcessIsSaidToLoseItsGrant(t *testing.T) {
	for _, c := range []struct {
		process  string
		versions []ops.Definition
		want     string
	}{
		{"standing-order", []ops.Definition{{Version: 1, VersionTag: "v1"}, {Version: 2, VersionTag: "v2"}}, `list the version "3"`},
		{"standing-order", []ops.Definition{{Version: 1, VersionTag: "v0"}}, `list the version "v1"`},
		{"standing-order", nil, ""},
		{"merchant-sweep", []ops.Definition{{Version: 1}}, ""},
	} {
		content, err := os.ReadFile("../../../../examples/" + c.process + "/" + c.process + ".bpmn")
		if err != nil {
			t.Fatal(err)
		}
		got := GrantWarning(Resource{Name: "a.bpmn", Content: content}, c.process, c.versions)
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s after %v: got %q, want %q", c.process, c.versions, got, c.want)
		}
	}
}
