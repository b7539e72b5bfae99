package dev

import (
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/flows"
)

// Cost is what the engine has spent on something.
type Cost struct {
	Instances map[string]int // by process id, called ones included
	// Commands are those of clients, workers and timers. Entries are log entries, each of which holds one batch of commands.
	Commands, Entries, Bytes int
}

// String lists the figures.
func (c Cost) String() string {
	return fmt.Sprintf("instances %v, %d commands, %d log entries, %d log bytes", c.Instances, c.Commands, c.Entries, c.Bytes)
}

// Cost measures what do costs, with all that follows within a second. It is for tests on a fake clock with under 1,000 instances.
func (p *Process) Cost(do func()) Cost {
	p.t.Helper()
	before := p.spent()
	do()
	c := p.spent()
	for process, n := range before.Instances {
		c.Instances[process] -= n
	}
	maps.DeleteFunc(c.Instances, func(process string, n int) bool { return n == 0 || process == flows.HoldReaper }) // a timer starts the reaper
	c.Commands, c.Entries, c.Bytes = c.Commands-before.Commands, c.Entries-before.Entries, c.Bytes-before.Bytes
	return c
}

func (p *Process) spent() Cost {
	p.t.Helper()
	time.Sleep(time.Second) // the lists catch up
	c := Cost{Instances: map[string]int{}}
	var list struct {
		Items []struct{ ProcessDefinitionID string }
	}
	p.Ask(http.MethodGet, "/api/v1/instances?limit=1000", "").JSON(p.t, &list)
	for _, instance := range list.Items {
		c.Instances[instance.ProcessDefinitionID]++
	}
	counters := map[string]*int{
		"payhub_partition_commands_total": &c.Commands, "payhub_partition_batches_total": &c.Entries, "payhub_partition_batch_bytes_total": &c.Bytes,
	}
	for line := range strings.Lines(p.Manage("/metrics").Body) {
		name, rest, _ := strings.Cut(line, "{")
		if _, value, ok := strings.Cut(rest, "} "); ok && counters[name] != nil {
			n, _ := strconv.ParseFloat(strings.TrimSpace(value), 64) // Prometheus wrote it
			*counters[name] += int(n)
		}
	}
	return c
}

// ExpectInstances fails the test unless do starts exactly these instances, in the form "a:1 b:2", sorted. It logs the cost.
func (p *Process) ExpectInstances(want string, do func()) {
	p.t.Helper()
	c := p.Cost(do)
	p.t.Log(c)
	if fmt.Sprint(c.Instances) != "map["+want+"]" {
		p.t.Errorf("%s; want the instances %s", c, want)
	}
}
