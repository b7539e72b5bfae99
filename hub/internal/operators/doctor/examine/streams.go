package examine

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/hub/internal/durability/exporters"
	"github.com/payhub/payhub/hub/internal/durability/streamcopy"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"golang.org/x/sync/errgroup"
)

// streamGapNotice is how long a gap is reported. An export fills it in another folder, which no node sees.
const streamGapNotice = 30 * 24 * time.Hour

// streamGaps finds records that were in the files of a lost volume or a removed node. It needs the response of every member: the check
// of the cluster reports one that is down.
func (x Node) streamGaps(ctx context.Context) (findings []doctor.Finding) {
	engine := x.Local
	if engine == nil {
		return nil
	}
	const check = "stream-files"
	own, err := x.Catalog.Spans(ctx, x.Loaded)
	if err != nil {
		problem := fmt.Sprintf("The files of the audit stream could not be checked: %v.", err)
		return []doctor.Finding{{Check: check, Level: doctor.Warning, Problem: problem, Fix: "Fix the cause, and check again."}}
	}
	calls, members := engine.Router().Calls(), engine.MemberIDs()
	others := make([][]streamcopy.Span, len(members))
	var calling errgroup.Group
	for i, id := range members {
		if len(members) == 1 || id == calls.Self() {
			continue
		}
		calling.Go(func() error {
			body, err := calls.Call(ctx, id, exporters.SpansCall, nil)
			if err != nil {
				return err
			}
			return json.Unmarshal(body, &others[i])
		})
	}
	if calling.Wait() != nil {
		return nil
	}
	gaps := streamcopy.Gaps(append(own, slices.Concat(others...)...))
	gaps = slices.DeleteFunc(gaps, func(gap streamcopy.Span) bool { return time.Since(time.UnixMilli(gap.At)) > streamGapNotice })
	for _, gap := range slices.CompactFunc(gaps, func(a, b streamcopy.Span) bool { return a.Folder == b.Folder }) {
		findings = append(findings, doctor.Finding{
			Check: check, Level: doctor.Warning,
			Problem: fmt.Sprintf("No node has the records %d to %d of the audit stream %s, which precede %s.",
				gap.First, gap.Last, gap.Folder, time.UnixMilli(gap.At).UTC().Format(time.RFC3339)),
			Fix: "Keep the files of removed nodes for payhub audit verify. If they are lost, see \"Fill a gap\" in docs/guides/integrate/audit.md.",
		})
	}
	return findings
}
