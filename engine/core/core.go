// Package core is the engine as a pure state machine: commands, a time and a seed go in, a batch
// comes out. It has no goroutine, clock, randomness or file; the same input on the same state
// gives the same batch.
//
// This package is not part of the supported API, and may change in any release.
package core

import (
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/internal/process"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// What a decision has to do with the world outside.
type (
	// Response answers a command whose caller waits.
	Response = step.Response
	// Push is a job that was activated for a stream.
	Push = step.Push
	// Streams knows the workers that have jobs pushed to them.
	Streams = step.Streams
	// StreamTarget is a job stream that takes one more job.
	StreamTarget = step.StreamTarget
)

// Command is a command for a partition.
type Command struct {
	// RequestID is the caller that waits for an answer, 0 if nobody does.
	RequestID uint64
	Record    record.Record
}

// Limits bound one decision and say how long things are kept. The zero Limits are the defaults.
type Limits struct {
	// MaxRecords is the size from which a decision puts what follows off to the next one; 0 is 5,000.
	MaxRecords int
	// MaxBytes is the size of what was written, in bytes, from which a decision does the same; 0 is 4 MiB.
	MaxBytes int
	// IdempotencyRetention is how long an idempotency key is kept after its instance has ended,
	// in milliseconds; 0 is 90 days.
	IdempotencyRetention int64
}

// defaultRetention is 90 days.
const defaultRetention = 90 * 24 * 60 * 60 * 1000

// Core decides for one partition. It is not safe for concurrent use.
type Core struct {
	reader  state.Reader
	overlay *state.Overlay
	step    *step.Step
	view    *state.View
	limits  Limits
	hash    [record.HashSize]byte
	cursors cursors
	decided cursors // the cursors once the decision in hand is committed
	leaving bool    // the last decision left what was put off
}

// New makes the core of a partition, over what has been applied so far. count is the number of
// partitions with which the cluster was formed, over which correlation keys are hashed for ever;
// that there are more by now is in the state of partition 1 (record.Routing).
func New(partition, count int32, reader state.Reader, limits Limits) *Core {
	return NewWith(partition, count, reader, limits, state.NewDefinitions())
}

// NewWith is New with empty definitions of the caller's, whose parser may be a cache. No other core may use them.
func NewWith(partition, count int32, reader state.Reader, limits Limits, definitions *state.Definitions) *Core {
	if limits.MaxRecords == 0 {
		limits.MaxRecords = 5000
	}
	if limits.MaxBytes == 0 {
		limits.MaxBytes = 4 << 20
	}
	if limits.IdempotencyRetention == 0 {
		limits.IdempotencyRetention = defaultRetention
	}
	overlay := state.NewOverlay(reader)
	c := &Core{
		reader: reader, overlay: overlay, limits: limits,
		step: step.New(partition, count, limits.IdempotencyRetention, overlay, definitions),
		view: state.NewView(reader, definitions),
	}
	c.hash = c.view.LastHash()
	c.cursors = unknown()
	c.cursors.format = c.view.Format()
	return c
}

// ObserveWarnings sets [feel.Env.Observe] for the expressions of all later decisions. It is for tests of models, and changes no decision.
func (c *Core) ObserveWarnings(observe func(source string, w feel.Warning)) {
	c.step.Env.Observe = observe
}

// Input is everything a decision depends on.
type Input struct {
	// Now is the time in milliseconds since the Unix epoch; a decision never goes back behind
	// the one before it.
	Now int64
	// Seed feeds what expressions draw at random.
	Seed uint64
	// Format is the data format that the cluster writes, as far as this node knows. The partition writes at least
	// [dataformat.OldestWritten], and keeps a newer one that it has in its log.
	Format int
	// ConfigurationOnly is for a cluster that waits for the raise of its format. Commands has only updates of the cluster's
	// configuration, which every release reads. Nothing else is processed, and the partition keeps its format.
	ConfigurationOnly bool
	// RestoredAt is when this node restored the partition from a backup, in ms since the epoch; 0 if it did not.
	RestoredAt int64
	// RestoredFrom is the first position after that backup, or [RestoredElsewhere]. With 0, any later time counts as another restore.
	RestoredFrom int64
	Commands     []Command
	// Streams are the workers that have jobs pushed to them; nil if there are none.
	Streams Streams
	// LeavePutOff leaves what earlier decisions put off where it is: because going on with it
	// makes the engine fail.
	LeavePutOff bool
	// Yield gives deferred commands only a small share of the decision.
	Yield bool
}

// Output is what a decision comes to. Nothing of it may leave the partition before the batch is
// committed.
type Output struct {
	Batch     *record.Batch // nil if nothing happened
	Responses []Response
	Pushes    []Push
	// Sends are the batch's, for the courier.
	Sends []record.Send
	// Checkpoint, unless 0, is the number under which the state is to be kept for a backup: after
	// this batch is committed and before the next decision.
	Checkpoint int64
	// DeferredSends reports that sends, such as those that correlate a message, now wait behind deferred commands.
	DeferredSends bool
}

// Decide processes the commands and what is due. The state stays as it is until the batch has
// been applied and Committed called; until then Decide may be called again, as if it had not been.
func (c *Core) Decide(in Input) Output {
	c.overlay.Reset()
	c.decided = c.cursors
	if in.ConfigurationOnly {
		c.step.Begin(in.Now, in.Seed, 0, nil)
		return c.decideCommands(in.Commands)
	}
	raised := 0
	if format := max(in.Format, dataformat.OldestWritten); format > c.decided.format {
		raised, c.decided.format = format, format
	}
	c.step.Begin(in.Now, in.Seed, raised, in.Streams)
	if in.RestoredAt != 0 {
		noteRestore(c.step, &in)
	}
	due := c.collectDue(&c.decided)
	if c.leaving = in.LeavePutOff; !c.leaving {
		c.resume(&in)
	}
	c.decideDue(due)
	return c.decideCommands(in.Commands)
}

// decideCommands processes the commands, and finishes the decision.
func (c *Core) decideCommands(commands []Command) Output {
	for i := range commands {
		if process.RejectWithoutSteps(c.step, commands[i].RequestID, &commands[i].Record) {
			continue
		}
		c.step.Take(commands[i].RequestID, commands[i].Record)
		process.Command(c.step, &commands[i].Record)
		c.followUp()
	}
	c.decided.followUps = c.decided.followUps || c.step.HasPutOff()
	result := c.step.Finish(c.overlay, c.hash)
	out := Output{Batch: result.Batch, Responses: result.Responses, Pushes: result.Pushes, Checkpoint: result.Checkpoint, DeferredSends: c.step.DeferredSends()}
	if out.Batch == nil {
		c.cursors = c.decided
		return out
	}
	out.Sends = out.Batch.Sends
	return out
}

// followUp processes what a command has led to, up to the limit; the rest is put off. Whatever the
// limit, an instance is there once its key is told: a command that names it, say to cancel it, must
// not be processed before its activation and find nothing. Zeebe processes commands in the order of
// its log; here new ones do not wait until all that was put off is done.
//
// A command that finds the decision full still gets a share of its own, so that a short step never queues behind the
// work of a busy instance.
func (c *Core) followUp() {
	const share, most = 25, 2 // a 25th of the limits each, up to twice the limits
	records, bytes := c.limits.MaxRecords, c.limits.MaxBytes
	c.followUpUntil(min(max(records, c.step.Size()+records/share), most*records), min(max(bytes, c.step.Written()+bytes/share), most*bytes))
}

// followUpUntil processes follow-up commands until the decision has that many records or bytes.
func (c *Core) followUpUntil(records, bytes int) {
	for {
		full := c.step.Size() >= records || c.step.Written() >= bytes
		if full && !step.BeginsInstance(c.step) {
			c.step.PutOff()
			return
		}
		command, ok := c.step.NextFollowUp()
		if !ok {
			return
		}
		process.Command(c.step, command)
	}
}

// resumed is how many commands that were put off one decision takes up again.
const resumed = 100

// resume goes on with what earlier decisions put off. While commands wait it takes a tenth of the decision only, and a
// hundredth if it yields.
func (c *Core) resume(in *Input) {
	if !c.cursors.followUps {
		return
	}
	n := c.step.Resume(resumed)
	c.decided.followUps = n == resumed
	switch {
	case in.Yield:
		c.followUpUntil(c.limits.MaxRecords/100+1, c.limits.MaxBytes/100+1)
	case len(in.Commands) > 0:
		c.followUpUntil(c.limits.MaxRecords/10+1, c.limits.MaxBytes/10+1)
	default:
		c.followUp()
	}
}

// Committed takes note that a decision's batch has been committed and applied.
func (c *Core) Committed(batch *record.Batch) {
	if batch == nil {
		return
	}
	c.hash = batch.Hash
	c.cursors = c.decided
	c.cursors.note(batch)
}

// Hash is the hash of the last committed batch, which stands for everything before it.
func (c *Core) Hash() [record.HashSize]byte { return c.hash }
