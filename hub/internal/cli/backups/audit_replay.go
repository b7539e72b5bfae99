package backups

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/replay"
	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// ReplayedInstance is the output of `payhub audit replay`.
type ReplayedInstance struct {
	Payment   string        `json:"payment"`
	Instance  string        `json:"processInstanceKey"`
	Partition int32         `json:"partitionId"`
	From      int64         `json:"from"` // sequences of its first and last record in the stream
	To        int64         `json:"to"`
	Steps     []replay.Step `json:"steps"`
}

// auditReplay goes through one payment again.
type auditReplay struct {
	auditSource
	payment string
	step    int
}

func auditReplayCommand(a *kit.App) *cobra.Command {
	r := auditReplay{auditSource: auditSource{a: a, what: "audit replay"}}
	c := &cobra.Command{
		Use: "replay --payment ID [PLACE…]", Short: "reconstruct a payment's steps and variables from the audit stream",
		Example: "  payhub audit replay --payment 6f2d0c1e-… /var/lib/payhub/audit\n  payhub audit replay --payment 6f2d0c1e-… --step 12 --config payhub.yaml",
		RunE:    r.run,
	}
	r.addFlags(c)
	c.Flags().StringVar(&r.payment, "payment", "", "transaction id of the payment, or the key of a process instance (required)")
	c.Flags().IntVar(&r.step, "step", 0, "print all variables as they were at this step")
	return c
}

func (r *auditReplay) run(c *cobra.Command, places []string) error {
	if r.payment == "" {
		return kit.Usage(r.what, "--payment is missing", "name a payment by its transaction id")
	}
	reader, keys, err := r.open(c, places)
	if err != nil {
		return err
	}
	partition, instance, err := r.find(c.Context(), reader)
	if err != nil {
		return err
	}
	options := verify.Options{Keys: keys, Exporter: r.exporter}
	answer, err := r.replay(c.Context(), reader, options, partition, instance)
	for _, both := range r.withPaymentEvents(places) {
		if err == nil {
			break
		}
		answer, err = r.replay(c.Context(), both, options, partition, instance)
	}
	if err != nil {
		return err
	}
	if r.step < 0 || r.step > len(answer.Steps) {
		return kit.Usage(r.what, fmt.Sprintf("there is no step %d", r.step), fmt.Sprintf("the payment has %d", len(answer.Steps)))
	}
	return r.a.Print(answer, func(w io.Writer) { r.text(w, answer) })
}

// find looks for the instance that the payment is. Its id is a variable, which comes after the instance's first records.
func (r *auditReplay) find(ctx context.Context, reader auditReader) (partition int32, instance int64, err error) {
	err = r.read(ctx, reader, func(item *verify.Item) {
		if instance != 0 || item.Broken != "" || !strings.Contains(string(item.JSON), r.payment) {
			return
		}
		if record, err := replay.Read(item.JSON); err == nil {
			if key, ok := record.Begins(r.payment); ok {
				partition, instance = item.Partition, key
			}
		}
	})
	if err == nil && instance == 0 {
		err = kit.Failed(r.what, "there is no payment "+r.payment,
			"it is looked for in records of VARIABLE and PROCESS_INSTANCE: does the exporter's filter let them pass?")
	}
	return partition, instance, err
}

// found is a record of the payment, and whether it is one that payhub stands by.
type found struct {
	record replay.Record
	counts bool
}

// replay reads all of the stream: only so is it known that nothing of the payment is missing or altered.
func (r *auditReplay) replay(
	ctx context.Context, reader auditReader, options verify.Options, partition int32, instance int64,
) (*ReplayedInstance, error) {
	all, life := map[audit.Link]*found{}, replay.New(instance)
	options.Counts = func(of int32, link audit.Link) {
		if f := all[link]; f != nil && of == partition {
			f.counts = true
		}
	}
	verifier := verify.New(options)
	err := r.read(ctx, reader, func(item *verify.Item) {
		if item.Partition == partition && item.Broken == "" {
			if record, err := replay.Read(item.JSON); err == nil && life.Concerns(&record) {
				all[item.Link] = &found{record: record}
			}
		}
		verifier.Add(item)
	})
	if err != nil {
		return nil, err
	}
	report := verifier.Report()
	links := slices.SortedFunc(maps.Keys(all), func(a, b audit.Link) int { return cmp.Compare(a.Sequence, b.Sequence) })
	answer := &ReplayedInstance{
		Payment: r.payment, Instance: fmt.Sprint(instance), Partition: partition, From: links[0].Sequence, To: links[len(links)-1].Sequence,
	}
	if err := r.whole(&report, answer); err != nil {
		return nil, err
	}
	for _, link := range links {
		if all[link].counts {
			life.Add(&all[link].record)
		}
	}
	answer.Steps = life.Steps()
	return answer, nil
}

// whole is an error unless the part of the stream with the payment's records is complete.
func (r *auditReplay) whole(report *verify.Report, answer *ReplayedInstance) error {
	const cure = "run payhub audit verify for details"
	for i := range report.Streams {
		s := &report.Streams[i]
		if s.Partition != answer.Partition {
			continue
		}
		for j := range s.Findings {
			if f := &s.Findings[j]; !f.Harmless() && f.From <= answer.To && f.To >= answer.From {
				return kit.Failed(r.what, fmt.Sprintf("the stream is not complete where the payment is, from %d to %d: %s", answer.From, answer.To, f),
					cure)
			}
		}
		if s.From > answer.From || s.To < answer.To {
			return kit.Failed(r.what,
				fmt.Sprintf("the payment's records are at %d to %d, and only %d to %d are proven", answer.From, answer.To, s.From, s.To), cure)
		}
	}
	return nil
}

func (r *auditReplay) text(w io.Writer, p *ReplayedInstance) {
	if r.step > 0 {
		s := p.Steps[r.step-1]
		fmt.Fprintf(w, "step %d, %s: %s %s\n", r.step, momentText(s.Time), s.Element, s.What)
		for _, name := range slices.Sorted(maps.Keys(s.Variables)) {
			fmt.Fprintf(w, "  %s = %s\n", name, s.Variables[name])
		}
		return
	}
	fmt.Fprintf(w, "payment %s: instance %s of partition %d, records %d to %d, complete\n", p.Payment, p.Instance, p.Partition, p.From, p.To)
	var rows [][]string
	for i, s := range p.Steps {
		var changed []string
		for _, name := range slices.Sorted(maps.Keys(s.Changed)) {
			changed = append(changed, name+" = "+compact(s.Changed[name]))
		}
		rows = append(rows, []string{fmt.Sprint(i + 1), momentText(s.Time), s.Element, strings.TrimSpace(s.What + " " + shortText(s.Detail)), strings.Join(changed, "; ")})
	}
	kit.Table(w, []string{"STEP", "TIME", "ELEMENT", "WHAT", "SET BEFORE"}, rows)
}
