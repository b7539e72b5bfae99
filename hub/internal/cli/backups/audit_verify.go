package backups

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/cli/nodes"
	"github.com/payhub/payhub/hub/internal/durability/eventtopics"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/internal/ops/opsstore"
)

// auditVerify is one run of audit verify.
type auditVerify struct {
	auditSource
	management []string
	heads      string
	fetch      string
	from       int64
	since      time.Time
}

// timeFormats are those of the flags that take a time. A date stands for its midnight in UTC.
var timeFormats = []string{time.RFC3339, time.DateOnly}

// millisOf returns the time of such a flag in ms since the epoch, and 0 if it was not given.
func millisOf(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return max(1, t.UnixMilli())
}

func auditVerifyCommand(a *kit.App) *cobra.Command {
	v := auditVerify{auditSource: auditSource{a: a, what: "audit verify"}}
	c := &cobra.Command{
		Use: "verify [PLACE…]", Short: "verify that an audit stream is complete and unaltered",
		Example: "  payhub audit verify /var/lib/payhub/audit\n  payhub audit verify kafka://broker:9092/payhub-records --public-key audit.pub -o json\n" +
			"  payhub audit verify --config payhub.yaml --exporter elasticsearch",
		RunE: v.run,
	}
	v.addFlags(c)
	c.Flags().StringSliceVar(&v.management, "management-address", nil,
		"management listeners of the nodes, to query their last deliveries (default 127.0.0.1:9600, if it responds; PAYHUB_MANAGEMENT_ADDRESS)")
	c.Flags().StringVar(&v.fetch, "fetch", "", "first copy a file exporter's stream from each --management-address into this new folder")
	c.Flags().StringVar(&v.heads, "heads", "", "file with a saved response of GET /actuator/exporters/acknowledged")
	c.Flags().Int64Var(&v.from, "from", 0, "first sequence to require; default: the oldest retained record")
	c.Flags().TimeVar(&v.since, "since", time.Time{}, timeFormats, "require every record from this time on, and verify no older one")
	c.MarkFlagsMutuallyExclusive("from", "since")
	return c
}

func (v *auditVerify) run(c *cobra.Command, places []string) error {
	if v.since.After(time.Now()) {
		return kit.Usage(v.what, "--since is in the future, so no record would be demanded", "check its date")
	}
	copies, err := v.fetchFolders()
	if err != nil {
		return err
	}
	reader, keys, err := v.open(c, slices.Concat(places, copies))
	if err != nil {
		return err
	}
	heads, err := v.knownHeads(c.Context())
	if err != nil {
		return err
	}
	if err := v.fetchStreams(c.Context(), copies); err != nil {
		return err
	}
	check := func(reader auditReader) (verify.Report, error) {
		verifier := verify.New(verify.Options{Keys: keys, Exporter: v.exporter, Heads: heads, From: v.from, Since: millisOf(v.since)})
		err := v.read(c.Context(), reader, verifier.Add)
		return verifier.Report(), err
	}
	report, err := check(reader)
	if err != nil {
		return err
	}
	for _, both := range v.withPaymentEvents(places) {
		if report.Complete {
			break
		}
		second, err := check(both)
		if err != nil {
			fmt.Fprintln(v.a.Err, "payhub: warning: the topic of payment events cannot be read:", err)
		} else if second.Complete || countFindings(second) < countFindings(report) {
			report = second
		}
	}
	if err := v.a.Print(report, func(w io.Writer) { printReport(w, &report) }); err != nil {
		return err
	}
	if !report.Complete {
		return kit.Failed(v.what, "the stream is incomplete or altered",
			"after a rotation, use the newest audit.pub; of files, each node has a part: name all folders, or use --fetch; "+
				"docs/guides/integrate/audit.md explains each result")
	}
	if len(report.Streams) == 0 {
		return kit.Failed(v.what, "there is no record of an audit stream", "check the source")
	}
	if v.from > 0 && !slices.ContainsFunc(report.Streams, func(s verify.Stream) bool { return s.To > 0 }) {
		return kit.Usage(v.what, "no partition has a record after --from, so nothing was verified", "run it without --from to see their ends")
	}
	return nil
}

func countFindings(r verify.Report) int {
	n := len(r.Astray)
	for _, s := range r.Streams {
		n += len(s.Findings) + int(s.More)
	}
	return n
}

// read goes through all items once, with progress on a terminal.
func (s *auditSource) read(ctx context.Context, reader auditReader, visit func(*verify.Item)) error {
	ctx, end := context.WithCancel(ctx)
	defer end() // closes what the sources have opened
	sources, err := reader(ctx, verify.Reading{})
	if err != nil {
		return kit.Failed(s.what, err.Error(), "")
	}
	shown, count, last := onTerminal(s.a.Raw.Err), 0, time.Now()
	err = verify.Merge(ctx, sources, func(item *verify.Item) {
		visit(item)
		count++
		if shown && count%1000 == 0 && time.Since(last) > 200*time.Millisecond {
			fmt.Fprintf(s.a.Raw.Err, "\r%d records", count)
			last = time.Now()
		}
	})
	if shown {
		fmt.Fprint(s.a.Raw.Err, "\r\033[K")
	}
	if err != nil {
		return kit.Failed(s.what, err.Error(), "")
	}
	return nil
}

// onTerminal tells whether somebody watches.
func onTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}
	about, err := file.Stat()
	return err == nil && about.Mode()&os.ModeCharDevice != 0
}

// knownHeads asks the nodes what was delivered. Where none is named and none answers, the ends of the streams are not
// checked, and that is said.
func (v *auditVerify) knownHeads(ctx context.Context) (map[int32]audit.Head, error) {
	var all []actuator.Acknowledged
	if v.heads != "" {
		text, err := os.ReadFile(v.heads)
		if err == nil {
			err = json.Unmarshal(text, &all)
		}
		if err != nil {
			return nil, kit.Usage(v.what, "--heads: "+err.Error(), "")
		}
		return v.headsOf(all)
	}
	if v.topic != "" {
		v.a.Warn("the nodes do not know where an export ends, so a truncated one is not detected: pass its --heads")
		return nil, nil
	}
	addresses := v.management
	if len(addresses) == 0 {
		addresses = strings.Split(v.a.EnvOr("127.0.0.1:9600", "PAYHUB_MANAGEMENT_ADDRESS"), ",")
	}
	for _, address := range addresses {
		var some []actuator.Acknowledged
		m := nodes.ManagementClient{App: v.a, Address: strings.TrimSpace(address)}
		if err := m.Call(ctx, v.what, http.MethodGet, "/exporters/acknowledged", nil, &some); err != nil {
			if len(v.management) > 0 {
				return nil, err
			}
			fmt.Fprintln(v.a.Err, "payhub: warning: no node reports its last delivered position, so a truncated stream is not detected: name the nodes with --management-address")
			return nil, nil
		}
		all = append(all, some...)
	}
	return v.headsOf(all)
}

// headsOf takes the heads of the exporter that is verified.
func (v *auditVerify) headsOf(all []actuator.Acknowledged) (map[int32]audit.Head, error) {
	heads := map[int32]audit.Head{}
	exporter := v.exporter
	for _, one := range all {
		hasNoChain := one.ExporterID == opsstore.ID || one.ExporterID == logarchive.ID || eventtopics.IsProgress(one.Metadata)
		if hasNoChain || v.exporter != "" && one.ExporterID != v.exporter {
			continue
		}
		if exporter != "" && exporter != one.ExporterID {
			return nil, kit.Usage(v.what, fmt.Sprintf("there are several exporters, such as %s and %s", exporter, one.ExporterID),
				"name the one that wrote this with --exporter")
		}
		exporter = one.ExporterID
		head, err := audit.ReadHead(one.Metadata)
		if err != nil {
			return nil, kit.Failed(v.what, err.Error(), "")
		}
		if known, ok := heads[one.PartitionID]; !ok || head.Sequence > known.Sequence {
			heads[one.PartitionID] = head
		}
	}
	return heads, nil
}

func printReport(w io.Writer, r *verify.Report) {
	for i := range r.Streams {
		s := &r.Streams[i]
		answer := "NOT complete"
		if s.Complete {
			answer = "complete"
		}
		answer += fmt.Sprintf(" from %d to %d", s.From, s.To)
		if s.Complete && s.To == 0 && s.Items > 0 {
			answer = "no record to verify"
		}
		fmt.Fprintf(w, "partition %d of exporter %s: %s", s.Partition, s.Exporter, answer)
		if s.Head > 0 {
			fmt.Fprintf(w, ", %d known to be delivered", s.Head)
		}
		fmt.Fprintf(w, " (%d records read)\n", s.Items)
		if s.Complete && s.Since > 0 {
			fmt.Fprintln(w, "  verified since", logarchive.FormatTime(s.Since))
		}
		if s.Unverified > 0 {
			fmt.Fprintf(w, "  not verified: %d older records\n", s.Unverified)
		}
		printAuditFindings(w, "  ", s.Findings, s.More)
	}
	printAuditFindings(w, "", r.Astray, 0)
}

// maxFindingsOfKind keeps a report readable: a chain that spans two topics has thousands of gaps after the loss of one.
const maxFindingsOfKind = 5

// printAuditFindings prints the first findings of each kind, and counts the others with those that were omitted already.
func printAuditFindings(w io.Writer, indent string, findings []verify.Finding, omitted int64) {
	printed := map[verify.Kind]int{}
	for _, finding := range findings {
		if printed[finding.Kind] == maxFindingsOfKind {
			omitted++
			continue
		}
		printed[finding.Kind]++
		fmt.Fprintln(w, indent+finding.String())
	}
	if omitted > 0 {
		fmt.Fprintf(w, "%sand %d more (-o json lists the first 1,000)\n", indent, omitted)
	}
}
