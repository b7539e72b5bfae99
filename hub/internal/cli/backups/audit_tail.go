package backups

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/exporter/audit/replay"
	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// auditTail follows a stream.
type auditTail struct {
	auditSource
	reading verify.Reading
	payment string
	element string
	types   []string

	lock     sync.Mutex
	instance *replay.Replay // of the payment, once it is known
}

func auditTailCommand(a *kit.App) *cobra.Command {
	t := auditTail{auditSource: auditSource{a: a, what: "audit tail"}}
	c := &cobra.Command{
		Use: "tail [PLACE…]", Short: "print records as they arrive",
		Example: "  payhub audit tail kafka://broker:9092/payhub-records --type JOB,INCIDENT\n  payhub audit tail ./audit --last 0 --follow=false -o json",
		RunE:    t.run,
	}
	t.addFlags(c)
	c.Flags().Int64Var(&t.reading.Last, "last", 10, "start about this many records from the end of each partition; 0 starts at the first")
	c.Flags().BoolVar(&t.reading.Follow, "follow", true, "wait for new records until Ctrl-C")
	c.Flags().StringVar(&t.payment, "payment", "", "only this payment: its transaction id, or the key of a process instance")
	c.Flags().StringSliceVar(&t.types, "type", nil, "only these value types, such as JOB")
	c.Flags().StringVar(&t.element, "element", "", "only this element of a model, by its id")
	return c
}

func (t *auditTail) run(c *cobra.Command, places []string) error {
	reader, err := t.reader(c, places)
	if err != nil {
		return err
	}
	if t.payment != "" && !c.Flags().Changed("last") {
		t.reading.Last = 0 // what makes an instance the payment is at its beginning
	}
	ctx, cancel := context.WithCancel(c.Context())
	defer cancel()
	sources, err := reader(ctx, t.reading)
	if err != nil {
		return kit.Failed(t.what, err.Error(), "")
	}
	if !t.reading.Follow {
		return t.ended(verify.Merge(ctx, sources, t.show))
	}
	// Nobody knows when the next record of a source comes, so that they are not merged.
	done := make(chan error, len(sources))
	for _, source := range sources {
		go func() { done <- verify.Merge(ctx, []verify.Source{source}, t.show) }()
	}
	var first error
	for range sources {
		if err := <-done; err != nil && first == nil {
			first = err
			cancel()
		}
	}
	return t.ended(first)
}

// ended is the command's end: Ctrl-C is no failure.
func (t *auditTail) ended(err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		return nil
	}
	return kit.Failed(t.what, err.Error(), "")
}

// show prints an item if it is wanted.
func (t *auditTail) show(item *verify.Item) {
	t.lock.Lock()
	defer t.lock.Unlock()
	if item.Broken != "" {
		fmt.Fprintln(t.a.Err, "payhub: warning: "+item.Broken)
		return
	}
	r, err := replay.Read(item.JSON)
	if err != nil {
		fmt.Fprintln(t.a.Err, "payhub: warning: "+err.Error())
		return
	}
	if !t.wanted(&r) {
		return
	}
	if t.a.Output == "json" {
		fmt.Fprintln(t.a.Out, string(item.JSON))
		return
	}
	printRecord(t.a.Out, item.Partition, &r)
}

func (t *auditTail) wanted(r *replay.Record) bool {
	if t.payment != "" {
		if instance, ok := r.Begins(t.payment); ok && t.instance == nil {
			t.instance = replay.New(instance)
		}
		if t.instance == nil || !t.instance.Concerns(r) {
			return false
		}
	}
	if t.element != "" && r.Value.ElementID != t.element {
		return false
	}
	for _, kind := range t.types {
		if strings.EqualFold(strings.ReplaceAll(kind, "-", "_"), r.ValueType) {
			return true
		}
	}
	return len(t.types) == 0
}

// printRecord prints one line: time, partition and position, what it is about, and what tells it from others.
func printRecord(w io.Writer, partition int32, r *replay.Record) {
	v := &r.Value
	words := []string{r.ValueType, r.Intent}
	if r.Kind != "EVENT" {
		words = append(words, "("+strings.ToLower(r.Kind)+")")
	}
	for _, word := range []string{v.Type, v.ElementID, v.MessageName, v.Name} {
		if word != "" {
			words = append(words, word)
		}
	}
	if text, ok := v.Value.(string); ok {
		words = append(words, "= "+shortText(text))
	}
	if v.ProcessInstanceKey > 0 {
		words = append(words, "instance "+strconv.FormatInt(v.ProcessInstanceKey, 10))
	}
	for _, word := range []string{v.ErrorType, v.ErrorCode, v.ErrorMessage} {
		if word != "" {
			words = append(words, shortText(word))
		}
	}
	fmt.Fprintf(w, "%s  %d-%d  %s\n", momentText(r.Timestamp), partition, r.Position, strings.Join(words, " "))
}

// momentText is a time of a record, in milliseconds.
func momentText(ms int64) string { return time.UnixMilli(ms).Format("2006-01-02 15:04:05.000") }

// shortText is a text on one line that leaves room for others.
func shortText(text string) string {
	const most = 120
	line := []rune(strings.Join(strings.Fields(text), " "))
	if len(line) > most {
		return string(line[:most]) + "…"
	}
	return string(line)
}

// compact is a variable's value as it is printed.
func compact(value json.RawMessage) string { return shortText(string(value)) }
