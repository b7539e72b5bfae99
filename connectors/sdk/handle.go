package sdk

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk/schema"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Handling is everything that can be said about how jobs of one type are done that always know their outcome. Only Do
// is required.
type Handling[In, Out any] struct {
	// Do carries the job out. It must pass Job.IdempotencyKey (or a key of its own that is as stable) to whatever
	// it calls, because a job may be delivered more than once.
	Do func(context.Context, Job[In]) Outcome[Out]

	// Key gives the business key of the work; it becomes Job.IdempotencyKey. An empty one means the default.
	Key func(In) string

	// Calls names what the job depends on, such as the institution whose system it calls. One that hangs then leaves room for jobs that call
	// others; its own are put back, at no cost of a retry. Nil: whoever comes first has the places.
	Calls func(In) string

	// OnRejected, when set, turns a rejection into an ordinary answer instead of a BPMN error.
	OnRejected func(Rejection) Out
}

// Resolving is how jobs are done whose outcome may be unknown. Only Do is required; see [HandleResolving].
type Resolving[In, Out any] struct {
	// Do carries the job out, as in [Handling]; it may answer Unknown.
	Do func(context.Context, Job[In]) MaybeUnknown[Out]

	// Key gives the business key of the work; it becomes Job.IdempotencyKey. An empty one means the default.
	Key func(In) string

	// Calls names what the job depends on, as in [Handling].
	Calls func(In) string

	// OnRejected, when set, turns a rejection into an ordinary answer instead of a BPMN error.
	OnRejected func(Rejection) Out

	// AskFirst says of which jobs the resolver is asked before anything is sent, for targets that know no idempotency keys: a worker that
	// was killed after its request leaves no sign of it, unless it has called [JobInfo.Announce]. It narrows the gap and does not close
	// it: two workers that have the same job at the same time may both be told that nothing happened.
	AskFirst func(In) bool

	// OnUnknown, when set, turns an outcome that the resolver could not clear up into an ordinary answer, for
	// flows that ask themselves; else the job fails with back-off and is resolved first when it comes again.
	OnUnknown func(error) Out
}

// Resolver finds out what became of a request whose outcome is unknown: Done or Rejected when it is known now, NotSent
// when surely nothing happened so that Do may run again (NotSent for [Busy] says that nobody could be asked), Unknown
// when it still is not known.
type Resolver[In, Out any] func(context.Context, Job[In]) MaybeUnknown[Out]

// Handler serves the jobs of one type; made by Handle, HandleWith or HandleResolving.
type Handler struct {
	jobType       string
	settings      settings
	reads         []string // names of the variables wanted; nil = all
	input, output *schema.Schema
	perform       func(ctx context.Context, a attempt) verdict
	resolves      bool
	shares        bool // its places, among what its jobs call
}

// Type is the job type that the handler serves.
func (h Handler) Type() string { return h.jobType }

// Variables names what the handler reads of a job's variables; nil is all.
func (h Handler) Variables() []string { return slices.Clone(h.reads) }

// Input describes the variables that a job must have. It must not be changed.
func (h Handler) Input() *schema.Schema { return h.input }

// Output describes what the handler answers. It must not be changed.
func (h Handler) Output() *schema.Schema { return h.output }

// Description is what people are told about the handler.
func (h Handler) Description() Description { return h.settings.description }

// With is the same handler with more options: for who serves a connector that somebody else made.
func (h Handler) With(options ...HandlerOption) Handler {
	h.settings.checks = slices.Clone(h.settings.checks)
	for _, o := range options {
		o(&h.settings)
	}
	return h
}

var ownVariables = []string{
	markerVariable, loopVariable, institutionVariable, trace.Parent, trace.State, transactionVariable, paymentVariable,
}

// fetch names the variables to ask the engine for: those that are read, and those the SDK reads itself.
func (h Handler) fetch() []string {
	if h.reads == nil {
		return nil
	}
	names := h.Variables()
	for _, own := range ownVariables {
		if !slices.Contains(names, own) {
			names = append(names, own)
		}
	}
	if h.settings.ownInputsOnly {
		names = append(names, localsVariable)
	}
	return names
}

// Resolves says whether the handler was made with a resolver: only then it can answer Unknown.
func (h Handler) Resolves() bool { return h.resolves }

// IsMappedOnly reports whether the handler has the option [MappedOnly].
func (h Handler) IsMappedOnly() bool { return h.settings.mappedOnly }

// Handle serves jobs of a type with a function that always knows its outcome (reads, and work without side effects).
func Handle[In, Out any](jobType string, do func(context.Context, Job[In]) Outcome[Out], options ...HandlerOption) Handler {
	return HandleWith(jobType, Handling[In, Out]{Do: do}, options...)
}

// HandleWith serves jobs of a type as the Handling says. It panics when the job type or Do is missing, as these are
// mistakes in the program and not of its input.
func HandleWith[In, Out any](jobType string, how Handling[In, Out], options ...HandlerOption) Handler {
	must(jobType != "" && how.Do != nil, "a handler needs a job type and a Do function")
	return makeHandler(jobType, untyped{
		inputType:  reflect.TypeFor[In](),
		outputType: reflect.TypeFor[Out](),
		do:         untypedJob(func(ctx context.Context, j Job[In]) MaybeUnknown[Out] { return how.Do(ctx, j) }),
		key:        untypedInput(how.Key),
		calls:      untypedInput(how.Calls),
		onRejected: untypedOutput(how.OnRejected),
	}, options)
}

// HandleResolving serves jobs of a type whose outcome may be unknown: requests that change something outside and whose
// answer may get lost. It panics when the job type, the resolver or Do is missing.
func HandleResolving[In, Out any](jobType string, resolve Resolver[In, Out], how Resolving[In, Out], options ...HandlerOption) Handler {
	must(jobType != "" && how.Do != nil && resolve != nil, "a resolving handler needs a job type, a resolver and a Do function")
	return makeHandler(jobType, untyped{
		inputType:  reflect.TypeFor[In](),
		outputType: reflect.TypeFor[Out](),
		do:         untypedJob(how.Do),
		resolve:    untypedJob(resolve),
		key:        untypedInput(how.Key),
		calls:      untypedInput(how.Calls),
		askFirst:   untypedInput(how.AskFirst),
		onRejected: untypedOutput(how.OnRejected),
		onUnknown:  untypedOutput(how.OnUnknown),
	}, options)
}

func makeHandler(jobType string, how untyped, options []HandlerOption) Handler {
	s := defaultSettings()
	for _, o := range options {
		o(&s)
	}
	input := schemaOf(how.inputType)
	constrained, secrets := input.Constrained(), holdsSecrets(input)
	validator := sync.OnceValues(input.Compile) // many handlers never see a job
	return Handler{
		jobType: jobType, settings: s, reads: variablesOf(how.inputType), resolves: how.resolve != nil, shares: how.calls != nil,
		input: input, output: schemaOf(how.outputType),
		perform: func(ctx context.Context, a attempt) verdict {
			a.input, a.validator, a.constrained, a.secretFields = input, validator, constrained, secrets
			return performer{how, a}.perform(ctx)
		},
	}
}

// schemas has the schema of each type that a handler has used. A hub makes the same handlers for every tenant, and again whenever its
// settings change.
var schemas sync.Map

// schemaOf returns a schema whose root is the caller's own. What is below the root is shared.
func schemaOf(t reflect.Type) *schema.Schema {
	shared, found := schemas.Load(t)
	if !found {
		shared, _ = schemas.LoadOrStore(t, schema.Of(t))
	}
	return new(*shared.(*schema.Schema))
}

// must panics over a mistake in the program.
func must(ok bool, mistake string) {
	if !ok {
		panic("sdk: " + mistake)
	}
}

// HandlerOption sets how jobs of one handler are taken.
type HandlerOption func(*settings)

type settings struct {
	maxJobs int
	lease   time.Duration
	timeout time.Duration
	backoff Backoff
	asks    int
	urgent  bool

	mappedOnly    bool
	ownInputsOnly bool
	description   Description
	checks        []check
}

func defaultSettings() settings {
	return settings{
		maxJobs: 32, lease: 30 * time.Second, timeout: 5 * time.Minute, asks: 3,
		backoff: Backoff{Min: time.Second, Max: time.Minute, Factor: 2},
	}
}

// MaxJobs bounds how many jobs of this type one worker does at the same time; default 32. Where the handler says what its jobs call, that is the
// bound for each of those, and all together have twice as many.
func MaxJobs(n int) HandlerOption { return func(s *settings) { s.maxJobs = max(n, 1) } }

// Urgent says that somebody waits for what jobs of this type are part of, such as a payment. While they wait long for workers, a hub takes no
// more payments (its setting hub.jobWait). What may take its time, or depends on one slow target, is not urgent.
func Urgent() HandlerOption { return func(s *settings) { s.urgent = true } }

// Lease is for how long a job belongs to a worker that gives no sign of life; default 30 s. The SDK extends it
// while the handler runs, so it need not cover the longest run.
func Lease(d time.Duration) HandlerOption {
	return func(s *settings) { s.lease = max(d, 100*time.Millisecond) }
}

// Timeout ends the context of a handler's run; default 5 min. After it the lease is extended no more.
func Timeout(d time.Duration) HandlerOption { return func(s *settings) { s.timeout = d } }

// Backoff is a growing pause: Min, then Factor times the one before, and at most Max. A worker draws each pause between half and all
// of that.
type Backoff = retry.Backoff

// RetryBackoff sets how long the engine waits before a job that failed is handed out again; default 1 s doubling
// up to 1 min, with jitter.
func RetryBackoff(b Backoff) HandlerOption { return func(s *settings) { s.backoff = b } }

// ResolveAttempts sets how often the resolver is asked before the job is given back; default 3.
func ResolveAttempts(n int) HandlerOption { return func(s *settings) { s.asks = max(n, 1) } }

// Description is what people are told about a handler: on its page and in the Modeler.
type Description struct {
	Title   string // a few words, as "Debit an account"
	Text    string // what it does, in sentences
	Version int    // of the element template; default 1
	Errors  []ErrorCode
}

// ErrorCode is a BPMN error that a handler may throw.
type ErrorCode struct{ Code, Meaning string }

// Describe says what people are told about the handler.
func Describe(d Description) HandlerOption { return func(s *settings) { s.description = d } }

// variablesOf names the variables that fit into a struct, so that only those travel. Anything but a struct of named
// fields wants all: nil.
func variablesOf(t reflect.Type) []string {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	names := []string{}
	for f := range t.Fields() {
		tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case tag == "-" || !f.IsExported() && !f.Anonymous:
		case f.Anonymous && tag == "":
			inner := variablesOf(f.Type)
			if inner == nil {
				return nil
			}
			names = append(names, inner...)
		case tag != "":
			names = append(names, tag)
		default:
			names = append(names, f.Name)
		}
	}
	return names
}
