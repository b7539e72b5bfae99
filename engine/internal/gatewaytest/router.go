// Package gatewaytest is an engine to test gateways with: it answers commands as a test says, and remembers them.
package gatewaytest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/record"
)

// Router stands for an engine with two partitions. Commands are answered by Answer, if set;
// else jobs are leased and yielded as an engine would and anything else is a test's mistake.
type Router struct {
	// Answer answers commands instead of the router itself.
	Answer func(ctx context.Context, partition int32, command record.Record) (record.Record, error)
	// Find answers Lookup.
	Find func(partition int32, request cluster.LookupRequest) (cluster.Instance, error)
	// Cluster is what Topology tells.
	Cluster cluster.Topology
	// Available are the keys of jobs that wait. AddJob adds one later.
	Available []int64
	// Creates counts how often a partition was wanted for a new instance: an even number leads to partition 1.
	Creates int32
	// Wait is how long jobs wait for workers.
	Wait time.Duration

	mutex    sync.Mutex
	notify   func(string)
	commands []Routed
	leased   []int64
	streams  []*Stream
	asked    []string // questions to partitions
}

// Routed is a command and where it went.
type Routed struct {
	Partition int32
	record.Record
}

// Submit remembers a command and answers it.
func (f *Router) Submit(ctx context.Context, partition int32, command record.Record) (record.Record, error) {
	f.mutex.Lock()
	f.commands = append(f.commands, Routed{partition, command})
	f.mutex.Unlock()
	if f.Answer != nil {
		return f.Answer(ctx, partition, command)
	}
	switch value := command.Value.(type) {
	case *record.JobBatch:
		return f.Lease(partition, command, value), nil
	case *record.Job:
		if command.Intent == record.JobYield {
			f.Yield(command.Key)
			return Event(command.Key, record.JobYielded, value), nil
		}
	}
	return record.Record{}, fmt.Errorf("the fake has no answer to %s %s", command.ValueType, command.IntentName())
}

// SubmitNow is Submit.
func (f *Router) SubmitNow(ctx context.Context, partition int32, command record.Record) (record.Record, error) {
	return f.Submit(ctx, partition, command)
}

// AwaitJobs does nothing.
func (f *Router) AwaitJobs(string) {}

// Query knows every definition from the second look on.
func (f *Router) Query(_ context.Context, partition int32, name string, _ []byte) ([]byte, error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.asked = append(f.asked, fmt.Sprintf("%d:%s", partition, name))
	if len(f.asked) < 2 {
		return []byte{0}, nil
	}
	return []byte{1}, nil
}

// Post submits a command and forgets the answer.
func (f *Router) Post(partition int32, command record.Record) {
	_, _ = f.Submit(context.Background(), partition, command)
}

// Lease answers a job batch with jobs of the partition.
func (f *Router) Lease(partition int32, command record.Record, want *record.JobBatch) record.Record {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	batch := *want
	f.Available = slices.DeleteFunc(f.Available, func(key int64) bool {
		if record.PartitionOf(key) != partition || len(batch.Jobs) == int(want.MaxJobsToActivate) {
			return false
		}
		batch.JobKeys = append(batch.JobKeys, key)
		batch.Jobs = append(batch.Jobs, record.Job{Type: want.Type, Worker: want.Worker})
		f.leased = append(f.leased, key)
		return true
	})
	return Event(command.Key, record.JobBatchActivated, &batch)
}

// Yield makes a leased job available again.
func (f *Router) Yield(key int64) {
	f.mutex.Lock()
	f.leased = slices.DeleteFunc(f.leased, func(k int64) bool { return k == key })
	f.mutex.Unlock()
	f.AddJob(key)
}

// AddJob makes a job available and says so, as a partition does after a commit.
func (f *Router) AddJob(key int64) {
	f.mutex.Lock()
	f.Available = append(f.Available, key)
	notify := f.notify
	f.mutex.Unlock()
	notify("work")
}

// Jobs tells which jobs wait and which are leased.
func (f *Router) Jobs() (available, leased []int64) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return slices.Clone(f.Available), slices.Clone(f.leased)
}

// Sent is every command so far.
func (f *Router) Sent() []Routed {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return slices.Clone(f.commands)
}

// PartitionIDs are 1 and 2.
func (f *Router) PartitionIDs() []int32 { return []int32{1, 2} }

// PartitionForKey is the partition in the key.
func (f *Router) PartitionForKey(key int64) (int32, error) {
	if p := record.PartitionOf(key); p == 1 || p == 2 {
		return p, nil
	}
	return 0, fmt.Errorf("%w: key %d", cluster.ErrUnknownPartition, key)
}

// PartitionForCorrelationKey is as in an engine with two partitions.
func (f *Router) PartitionForCorrelationKey(key string) int32 {
	return record.PartitionForCorrelationKey(key, 2)
}

// DataFormat implements gateway.Router.
func (*Router) DataFormat() int { return dataformat.Known().Newest }

// NextCreatePartition takes turns.
func (f *Router) NextCreatePartition() int32 {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.Creates++
	return 1 + (f.Creates-1)%2
}

// JobWait is Wait.
func (f *Router) JobWait(int32) time.Duration { return f.Wait }

// Topology is Cluster.
func (f *Router) Topology() cluster.Topology { return f.Cluster }

// OnJobsAvailable keeps whom to tell of jobs.
func (f *Router) OnJobsAvailable(notify func(string)) { f.notify = notify }

// Lookup asks Find, and never waits.
func (f *Router) Lookup(_ context.Context, partition int32, request cluster.LookupRequest, _ time.Duration) (cluster.Instance, error) {
	return f.Find(partition, request)
}

// OpenJobStream opens a stream that the test pushes into.
func (f *Router) OpenJobStream(_ context.Context, request cluster.StreamRequest) (cluster.JobStream, error) {
	stream := &Stream{Request: request, Jobs: make(chan cluster.StreamedJob), Closed: make(chan struct{})}
	f.mutex.Lock()
	f.streams = append(f.streams, stream)
	f.mutex.Unlock()
	return stream, nil
}

// Stream is the i-th job stream that was opened.
func (f *Router) Stream(i int) *Stream {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return f.streams[i]
}

// Stream is a job stream that a test pushes into.
type Stream struct {
	Request cluster.StreamRequest
	Jobs    chan cluster.StreamedJob // what a test pushes
	Closed  chan struct{}            // closed when the stream is
	Late    []cluster.StreamedJob    // what Recv gives, once, after its context has ended

	mutex   sync.Mutex
	credits int
}

// Recv gives what the test pushed.
func (f *Stream) Recv(ctx context.Context) (cluster.StreamedJob, error) {
	select {
	case job := <-f.Jobs:
		return job, nil
	case <-ctx.Done():
		if len(f.Late) > 0 {
			job := f.Late[0]
			f.Late = f.Late[1:]
			return job, nil
		}
		return cluster.StreamedJob{}, ctx.Err()
	}
}

// Grant counts credits.
func (f *Stream) Grant(n int) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.credits += n
}

// Granted is how many jobs may still come.
func (f *Stream) Granted() int {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return f.credits
}

// Close closes Closed.
func (f *Stream) Close() { close(f.Closed) }

// Event is an answer.
func Event(key int64, intent record.Intent, value record.Value) record.Record {
	r := record.NewCommand(key, intent, value)
	r.Type = record.Event
	return r
}

// Refusal is a rejection of a command.
func Refusal(command record.Record, kind record.RejectionType, reason string) record.Record {
	command.Type, command.RejectionType, command.RejectionReason = record.CommandRejection, kind, reason
	return command
}
