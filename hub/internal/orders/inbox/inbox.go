package inbox

import (
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/inboxkey"
)

// Engine is what the inbox needs of the engine; an [sdk.Client] has it.
type Engine interface {
	Create(ctx context.Context, processID string, variables any) (sdk.Instance, error)
	CreateOnce(ctx context.Context, once sdk.Once) (i sdk.Instance, created bool, err error)
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	Bind(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) error
	BindShared(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) ([]int64, error)
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
	Correlate(ctx context.Context, m sdk.Message, r sdk.Receipt) (sdk.PublishOutcome, error)
	LookupFirstMessage(ctx context.Context, name, correlationKey string) (sdk.InstanceView, error)
	PublishRemembered(ctx context.Context, m sdk.Message, memory time.Duration) (sdk.PublishOutcome, error)
	Withdraw(ctx context.Context, m sdk.Message) (sdk.PublishOutcome, error)
}

// What is wrong with a message that is not taken.
var (
	// ErrUnknownTenant means that this hub does not serve the tenant that the message is for.
	ErrUnknownTenant = errors.New("inbox: this hub does not serve the tenant")
	// ErrInvalid means that the message lacks what nobody could do without.
	ErrInvalid = errors.New("inbox: the message is not complete")
)

// The namespaces of the inbox among idempotency keys.
const (
	apiInbox  = inboxkey.API   // key: of a message
	apiAnswer = "inbox.answer" // key: of a question that was answered; leads to the message that did
)

// margin is how much longer the engine keeps a message than the flow waits: so that it is always taken back, or told who got
// it, and never expires unseen.
const margin = 10 * time.Minute

// memory is how long the engine remembers who got a message after it is gone, for jobs that are done again.
const memory = 24 * time.Hour

// peerPatience is how long a message is kept for a peer that does not answer, before a person has to look.
const peerPatience = 24 * time.Hour

// Inbox takes messages from outside. It is safe for use by many goroutines.
type Inbox struct {
	engine     Engine
	serves     func(tenant string) bool
	now        func() time.Time
	log        *slog.Logger
	peers      []Peer
	key        ed25519.PrivateKey
	actions    map[contract.InboxAction]string
	collect    string // the process that compensates a collection
	changed    func(ctx context.Context, payment contract.EndedPayment, change contract.Change) error
	metrics    *Metrics
	heeds      func(context.Context, contract.Inbound) (bool, error)
	refunds    func(ctx context.Context, tenant, original string) (string, contract.Status, error)
	recipients map[string]Recipient
	late       LateResults
	// transferQueries has the tenants that take part in a Mojaloop scheme.
	transferQueries map[string]TransferQuery
}

// Option sets something of an inbox.
type Option func(*Inbox)

// Tenants says which tenants this hub serves; without it every name is taken.
func Tenants(serves func(tenant string) bool) Option { return func(b *Inbox) { b.serves = serves } }

// Peers names the hubs that messages may be handed over to and taken from. Requests to them are signed with this hub's key.
func Peers(key ed25519.PrivateKey, peers ...Peer) Option {
	return func(b *Inbox) { b.key, b.peers = key, peers }
}

// Heeds says whether the sender of a message may say what it says. It is asked about what peers hand over: they do not know the payment.
// Adapters ask for themselves before they call Receive.
func Heeds(heeds func(context.Context, contract.Inbound) (bool, error)) Option {
	return func(b *Inbox) { b.heeds = heeds }
}

// Action names the process that carries out an action of the desk: contract.InboxCompensate or contract.InboxRefund. An
// action without a process cannot be chosen.
func Action(action contract.InboxAction, processID string) Option {
	return func(b *Inbox) { b.actions[action] = processID }
}

// Collections names the process that carries out contract.InboxCompensate for a message about money that its channel has collected: the payer
// has paid already. Without it such a message cannot be compensated.
func Collections(processID string) Option { return func(b *Inbox) { b.collect = processID } }

// Refunds finds the last refund that a tenant gave of a payment, with its state; sdk.ErrNotFound if there is none. What was given back is
// not reversed as well. Without it nobody gives payments back here.
func Refunds(find func(ctx context.Context, tenant, original string) (id string, now contract.Status, err error)) Option {
	return func(b *Inbox) { b.refunds = find }
}

// TransferQuery sends GET /transfers/{id} to a Mojaloop switch. The response comes to the inbox as a callback.
type TransferQuery func(ctx context.Context, transferID, destination string) error

// TransferQueries names the tenants that take part in a Mojaloop scheme. Their switch is queried before an action moves the money of a
// transfer.
func TransferQueries(byTenant map[string]TransferQuery) Option {
	return func(b *Inbox) { b.transferQueries = byTenant }
}

// Changed is told that something came about a payment which had ended, and that its status may be another one from now on. It may be told
// so again.
func Changed(changed func(ctx context.Context, payment contract.EndedPayment, change contract.Change) error) Option {
	return func(b *Inbox) { b.changed = changed }
}

// Observe counts what becomes of messages.
func Observe(m *Metrics) Option { return func(b *Inbox) { b.metrics = m } }

// Logger takes lines about what is odd; default none.
func Logger(log *slog.Logger) Option { return func(b *Inbox) { b.log = log } }

// Clock replaces time.Now.
func Clock(now func() time.Time) Option { return func(b *Inbox) { b.now = now } }

// New makes an inbox over an engine.
func New(engine Engine, options ...Option) *Inbox {
	b := &Inbox{
		engine: engine, serves: func(string) bool { return true }, now: time.Now, log: slog.New(slog.DiscardHandler),
		actions: map[contract.InboxAction]string{}, recipients: map[string]Recipient{}, late: executed{},
		changed: func(context.Context, contract.EndedPayment, contract.Change) error { return nil },
		heeds:   func(context.Context, contract.Inbound) (bool, error) { return true, nil },
		refunds: func(context.Context, string, string) (string, contract.Status, error) {
			return "", contract.Status{}, sdk.ErrNotFound
		},
	}
	for _, o := range options {
		o(b)
	}
	return b
}

// Handlers serve the jobs of inbound messages.
func (b *Inbox) Handlers() []sdk.Handler {
	again := sdk.RetryBackoff(sdk.Backoff{Min: 200 * time.Millisecond, Max: time.Minute, Factor: 2})
	return []sdk.Handler{
		sdk.Handle(contract.JobInboxDeliver, b.deliver, sdk.MaxJobs(128), again),
		sdk.Handle(contract.JobInboxHandover, b.handOver, again),
		sdk.Handle(contract.JobInboxCheck, b.check, sdk.MaxJobs(64), again),
		sdk.Handle(contract.JobInboxDecide, b.decide, again),
	}
}
