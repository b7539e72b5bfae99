// Bench measures payhub end to end. Each group prints a table: each figure with a baseline of the same run, their ratio and its target.
// The baselines are the last release, other configurations of this tree and, where ../shared has them, Zeebe and the spike.
//
//	go run ./test/bench                      every figure
//	go run ./test/bench -only throughput     one group: see -list
//	go run ./test/bench -summary             the main figures, in about five minutes
//	go run ./test/bench -quick               short windows and small sizes
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"
)

// group is a set of figures that are measured together, on the same servers.
type group struct {
	name, about string
	run         func(context.Context, *bench) error
}

var groups = []group{
	{"throughput", "one node against the spike", measureThroughput},
	{"zeebe", "one node against a warm Zeebe: one task, ten tasks, latency", measureZeebe},
	{"cluster", "three nodes with 3 replicas of 3 partitions: against one node, against the last release, and idle", measureCluster},
	{"followers", "CPU of followers against their leader, replication factor 3, 1 partition", measureFollowers},
	{"partitions", "one node with 8 partitions against one with 1, at the same load", measurePartitions},
	{"scaling", "three nodes grow from 3 partitions to 6 under load, with retries of old keys: each partition's share", measureScaling},
	{"waiting", "throughput, and the restart, with instances waiting", measureWaiting},
	{"memory", "memory of payhub dev, idle and with instances waiting", measureMemory},
	{"operations", "the highest rate the operations store keeps up with", measureOperations},
	{"lists", "how far lists are behind at 50 payments/s, filled by the engine and through a real Kafka", measureLists},
	{"exporters", "payments/s that are kept with an exporter to a real Kafka", measureExporters},
	{"event-topics", "the CPU that the events and actions topics add to a payment, with a real Kafka", measureEventTopics},
	{"exported-tasks", "one-task instances/s that are kept with an exporter to a real Kafka", measureExportedTasks},
	{"backlog", "records/s to a real Kafka after an outage", measureBacklog},
	{"payments", "payments over HTTP on the built-in ledgers, against the last release and a bare process", measurePayments},
	{"guard", "payments on a simulated Fineract, against the last release", measureGuard},
	{"slow", "payments/s with a Fineract that takes 200 ms a call, against an instant one", measureSlowSystems},
	{"overload", "payments/s of 1,500 callers who obey Retry-After, against 64; another tenant's 429s", measureOverload},
	{"crowds", "the live payments that pass while 10,000 scheduled ones, or agreements, fall due together", measureCrowds},
	{"history", "payments/s with many finished payments in the engine and the store, against none", measureHistory},
	{"batch", "rows/s of a payroll on the built-in ledgers, against the last release", measureBatch},
	{"pending", "rows/s of a payroll to a rail that responds pending, against an instant one; the cost of their wait", measurePendingRail},
	{"runaway", "payments/s beside a faulty model that never ends", measureRunaway},
	{"replicated", "Fineract payments/s with three replicas, against one node", measureReplicatedPayments},
	{"production", "three nodes from payhub init with PostgreSQL, against the last release: the basis of sizing", measureProduction},
	{"database", "what a mix of payments costs PostgreSQL and those three nodes, against the last release", measureDatabase},
	{"growth", "a payment with -stored payments in the store against none, and each console list against a tenth", measureGrowth},
	{"aged", "those three nodes after 20,000 payments and after -aged, against a new cluster and the last release; sizes", measureAged},
	{"statements", "SQL statements for a payment of those three nodes under 32 callers", measureStatements},
	{"six-nodes", "what each of six nodes from payhub init does for a payment, against each of three, at the same rate", measureSixNodes},
	{"webhook", "events/s to one webhook with a backlog and PostgreSQL 2 ms away, against the last release, and on six nodes", measureWebhook},
	{"slow-rail", "rows/s of a payroll to a rail that takes 200 ms, and single payments beside it, against the last release", measureSlowRail},
	{"one-node", "a local payment, a Mojaloop payment and a one-task instance, against the last release", measureOneNode},
	{"scheme", "payments/s through a simulated Mojaloop scheme, every message signed and checked", measureScheme},
	{"mojaloop", "the protocol of one Mojaloop payment per side, signed and checked, beside raw RSA", measureMojaloop},
	{"core", "the pure core alone, without log, state and network", measureCore},
	{"soak", "three nodes with an exporter at half their capacity: memory, disk and latency over time", measureSoak},
}

// summary sets the flags that -summary stands for. Its groups take about five minutes on two cores.
var summary = map[string]string{"only": "production,one-node,scaling", "window": "3s", "runs": "2", "alone": "true"}

func main() {
	var o options
	flag.BoolFunc("summary", "measure the main figures in short windows; flags after it override its groups and sizes", func(string) error {
		var errs []error
		for name, value := range summary {
			errs = append(errs, flag.Set(name, value))
		}
		return errors.Join(errs...)
	})
	flag.StringVar(&o.only, "only", "", "groups to measure, comma separated (default: all)")
	flag.BoolVar(&o.quick, "quick", false, "shorter windows and a tenth of the sizes")
	flag.IntVar(&o.runs, "runs", 1, "how often each comparison runs its A B B A; 0 runs only A B")
	flag.DurationVar(&o.usualWindow, "window", defaultWindow, "duration of a usual measurement; the longer ones scale with it")
	flag.DurationVar(&o.timeout, "timeout", 0, "time after which a group fails and the next one starts (default: none)")
	flag.IntVar(&o.rows, "rows", 100_000, "number of rows of the payroll")
	flag.IntVar(&o.finished, "finished", 1_000_000, "number of finished payments in the group history")
	flag.IntVar(&o.aged, "aged", 200_000, "number of payments before the last comparison of the group aged; 0 leaves that out")
	flag.IntVar(&o.stored, "stored", 3_000_000, "number of payments in the larger store of the group growth")
	flag.StringVar(&o.history, "history", "", "folder in which the group history keeps its payments for the next run (default: none)")
	flag.IntVar(&o.waiting, "waiting", 10_000_000, "number of waiting instances")
	flag.DurationVar(&o.soak, "soak", time.Hour, "duration of the soak")
	flag.StringVar(&o.releaseBinary, "release", "", "binary of the last release (default: built from commit "+releaseCommit+")")
	flag.BoolVar(&o.noZeebe, "no-zeebe", false, "leave the real Zeebe out")
	flag.BoolVar(&o.alone, "alone", false, "measure payhub alone, as if ../shared were absent")
	flag.StringVar(&o.binary, "payhub", "", "binary to measure (default: built from this tree)")
	flag.StringVar(&o.data, "data", "/var/tmp", "folder for servers' data, on the disk to measure")
	flag.BoolVar(&o.profile, "profile", false, "keep a CPU profile of each measured window of payhub, see the log")
	list := flag.Bool("list", false, "list the groups")
	flag.Parse()
	if *list {
		for _, g := range groups {
			fmt.Printf("%-15s %s\n", g.name, g.about)
		}
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// run measures the chosen groups one after the other.
func run(ctx context.Context, o options) error {
	chosen, err := choose(o.only)
	if err != nil {
		return err
	}
	b, err := newBench(ctx, o)
	if err != nil {
		return err
	}
	defer b.close()
	return measureAll(ctx, b, chosen, os.Stdout)
}

// measureAll prints each group's figures as soon as it ends. A group that fails is reported, and does not keep the others from running.
func measureAll(ctx context.Context, b *bench, chosen []group, out io.Writer) error {
	var failures []error
	for _, g := range chosen {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		b.say("%s: %s", g.name, g.about)
		if err := measureGroup(ctx, b, g); err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", g.name, err))
			b.say("%s failed: %v", g.name, err)
		}
		if len(b.table.figures) > 0 {
			b.table.print(out)
			fmt.Fprintln(out)
			b.table = table{}
		}
	}
	return errors.Join(failures...)
}

// measureGroup runs a group within -timeout, and returns its panic as an error.
func measureGroup(ctx context.Context, b *bench, g group) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
	}()
	if b.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, b.timeout)
		defer cancel()
	}
	return g.run(ctx, b)
}

// choose gives the groups named in a list; all for an empty one.
func choose(only string) ([]group, error) {
	if only == "" {
		return groups, nil
	}
	var chosen []group
	for name := range strings.SplitSeq(only, ",") {
		i := slices.IndexFunc(groups, func(g group) bool { return g.name == name })
		if i < 0 {
			return nil, fmt.Errorf("there is no group %q (-list shows them)", name)
		}
		chosen = append(chosen, groups[i])
	}
	return chosen, nil
}
