package develop

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

// comparedVersions is how many of a flow's newest versions are shown with their outcomes.
const comparedVersions = 5

// flowVersion is a version of a flow. Outcomes is nil unless it is compared and has payments.
type flowVersion struct {
	ops.Definition
	Outcomes *ops.Outcomes `json:"outcomes,omitempty"`
}

// withOutcomes reads those of the first versions. It only warns if it cannot, so that a slow store does not hide the versions.
func withOutcomes(ctx context.Context, a *kit.App, definitions []ops.Definition, compared int) []flowVersion {
	versions := make([]flowVersion, len(definitions))
	for i, d := range definitions {
		if versions[i].Definition = d; i >= compared {
			continue
		}
		var detail flowVersion
		call := kit.HTTPCall{Method: http.MethodGet, Path: fmt.Sprintf("/api/v1/definitions/%d?outcomes=true", d.Key)}
		if err := a.CallHTTP(ctx, "flow versions", call, &detail); err != nil {
			a.Warn("the outcomes of payments are not shown: " + err.Error())
			compared = 0
		} else if detail.Outcomes != nil && detail.Outcomes.Payments > 0 {
			versions[i].Outcomes = detail.Outcomes
		}
	}
	return versions
}

// printOutcomes prints one column for each version that has payments.
func printOutcomes(w io.Writer, versions []flowVersion) {
	versions = slices.DeleteFunc(slices.Clone(versions), func(v flowVersion) bool { return v.Outcomes == nil })
	if len(versions) == 0 {
		return
	}
	heading, codes := []string{"NEWEST PAYMENTS"}, map[string]int{}
	for _, v := range versions {
		heading = append(heading, fmt.Sprint("VERSION ", v.Version))
		maps.Copy(codes, v.Outcomes.Codes)
	}
	var rows [][]string
	add := func(name string, cell func(*ops.Outcomes) string) {
		row := []string{name}
		for _, v := range versions {
			row = append(row, cell(v.Outcomes))
		}
		rows = append(rows, row)
	}
	share := func(o *ops.Outcomes, n int) string {
		return fmt.Sprintf("%d (%.1f %%)", n, 100*float64(n)/float64(o.Payments))
	}
	took := func(o *ops.Outcomes, millis int64) string {
		if o.States[string(contract.Committed)] == 0 {
			return "-"
		}
		return (time.Duration(millis) * time.Millisecond).String()
	}
	add("all", func(o *ops.Outcomes) string { return fmt.Sprint(o.Payments) })
	for _, state := range []contract.State{contract.Received, contract.Reserved, contract.InDoubt, contract.Committed, contract.Aborted} {
		add(string(state), func(o *ops.Outcomes) string { return share(o, o.States[string(state)]) })
	}
	for _, code := range slices.Sorted(maps.Keys(codes)) {
		add("  "+cmp.Or(code, "no code"), func(o *ops.Outcomes) string { return share(o, o.Codes[code]) })
	}
	add("p50 to commit", func(o *ops.Outcomes) string { return took(o, o.P50) })
	add("p99 to commit", func(o *ops.Outcomes) string { return took(o, o.P99) })
	fmt.Fprintln(w)
	kit.Table(w, heading, rows)
}
