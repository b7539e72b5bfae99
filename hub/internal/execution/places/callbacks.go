package places

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/httpguard"
	"github.com/payhub/payhub/internal/platform/rejection"
)

// CallbackPath begins the path of every callback. The path has a secret, so it must not be logged.
const CallbackPath = "/rails/callbacks/"

// CallbackURL returns the address at which a rail reports news about an operation. hub is the hub's public address, and owner is the
// key of the payment's journal.
func CallbackURL(hub string, owner int64, p *payment.Payment, o *payment.Operation) string {
	segments := []string{strconv.FormatInt(owner, 10), url.PathEscape(o.Reference), url.PathEscape(p.Terms.CallbackToken)}
	return strings.TrimSuffix(hub, "/") + CallbackPath + strings.Join(segments, "/")
}

// Every job carries its payment's journal, so the number of signals is bounded. An unresolved operation is polled anyway. Only a
// callback reveals the late success of a resolved one, so the callbacks before its outcome cannot use up its share.
const (
	maxSignalsWhilePolled = 20
	maxSignals            = 60
)

const (
	callbackTimeout = 10 * time.Second
	// archiveTimeout leaves a callback the time to be stored if the operations store hangs.
	archiveTimeout = 2 * time.Second
)

// Engine reads and appends to journals; *sdk.Client is one.
type Engine interface {
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	Cancel(ctx context.Context, processInstanceKey int64) error
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
}

// Reader returns the payment of any instance. It is journal.Read, whose dependencies this package must not have.
type Reader func(sdk.InstanceView) *payment.Payment

// Archive reads the operations store; *archive.Archive is one.
type Archive interface {
	Named(ctx context.Context, reference string) ([]*payment.Payment, error)
	ExpiredPayment(ctx context.Context, id string, matches func(*payment.Payment) bool) (p *payment.Payment, instance int64, err error)
}

// Callbacks turns a callback into a signal, which makes the executor query the rail. Only a rail.CallbackReader sees the body.
type Callbacks struct {
	Engine Engine
	Read   Reader
	// Receive stores a message in the inbox, which looks for its payment under the idempotency namespaces in APIs.
	Receive   func(ctx context.Context, in contract.Inbound) (contract.Receipt, error)
	APIs      []string
	Rails     Set
	Addresses Addresses
	Now       func() time.Time
	Log       *slog.Logger
	// Archive finds payments by a provider's reference, and those that have left the engine.
	Archive Archive
	// Report stores a return with its payment. The key of a rail's report is empty.
	Report func(ctx context.Context, p *payment.Payment, r payment.Return, key string) (payment.Booking, error)
}

// Register adds the routes to a mux, and lets the rails push results. Some providers call back with PUT.
func (c Callbacks) Register(mux *http.ServeMux) {
	mux.HandleFunc(http.MethodPost+" "+ResultsPath+"{tenant}/{rail}", pushes{c}.serve)
	for _, on := range c.Rails {
		on.push = pushes{c}.accept
	}
	for _, method := range []string{http.MethodPost, http.MethodPut} {
		mux.HandleFunc(method+" "+CallbackPath+"{journal}/{reference}/{token}", c.serve)
		mux.HandleFunc(method+" "+CallbackPath+"{journal}/{reference}/{token}/{kind}", c.serve)
		mux.HandleFunc(method+" "+probePath, acknowledge)
		mux.HandleFunc(method+" "+probePath+"/{kind}", acknowledge)
	}
}

func acknowledge(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) }

var (
	errNoOperation    = errors.New("no operation has this callback address")
	errTooManySignals = errors.New("this payment has had too many callbacks")
)

func (c Callbacks) serve(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), callbackTimeout) // the provider may not call again
	defer cancel()
	c.respond(w, c.accept(ctx, r))
}

func (c Callbacks) respond(w http.ResponseWriter, err error) {
	switch {
	case err == nil:
		w.WriteHeader(http.StatusOK)
	case errors.Is(err, errNoOperation), errors.Is(err, sdk.ErrNotFound):
		httpguard.Reject(w, http.StatusNotFound, errNoOperation.Error())
	case errors.Is(err, errTooManySignals):
		httpguard.Reject(w, http.StatusTooManyRequests, err.Error())
	default:
		c.Log.Warn("a rail's callback was not stored", "error", err)
		w.Header().Set("Retry-After", "1")
		httpguard.Reject(w, http.StatusServiceUnavailable, "the callback was not stored; repeat it")
	}
}

// callback is a request to the address of an operation.
type callback struct {
	reference string
	request   *http.Request
	body      []byte
	// hasToken reports whether the address had a token.
	hasToken func(token string) bool
}

// accept gives a callback to its operation, or else to the inbox if this hub or a peer has issued its address.
func (c Callbacks) accept(ctx context.Context, r *http.Request) error {
	owner, err := strconv.ParseInt(r.PathValue("journal"), 10, 64)
	if err != nil || owner <= 0 {
		return errNoOperation
	}
	token := r.PathValue("token") // a path segment is never empty
	call := callback{reference: r.PathValue("reference"), request: r}
	call.hasToken = func(own string) bool { return subtle.ConstantTimeCompare([]byte(token), []byte(own)) == 1 }
	if call.body, err = io.ReadAll(io.LimitReader(r.Body, maxCallbackBytes)); err != nil {
		return err
	}
	view, err := c.Engine.LookupInstance(ctx, owner)
	if err == nil {
		if err = c.apply(ctx, view, call); !errors.Is(err, errNoOperation) {
			return err
		}
	}
	// The key may be that of another hub, whose partitions this one lacks, so any failure to find it leads here.
	tenant, issued := c.Addresses.tenantOf(transactionOf(call.reference), token)
	if !issued {
		return err
	}
	if _, err := c.applyByID(ctx, tenant, call); !errors.Is(err, errNoOperation) {
		return err
	}
	return c.store(ctx, tenant, token, call)
}

// isAddressed reports whether a callback has a payment's token. A payment that a recovery has recreated lacks the one that it had.
func (c Callbacks) isAddressed(t payment.Terms, call callback) bool {
	if t.CallbackToken == "" {
		return false
	}
	return call.hasToken(t.CallbackToken) || call.hasToken(c.Addresses.Token(t.Owner(), t.TransactionID))
}

// apply gives a callback to a payment. It returns errNoOperation if the callback is not for one of that payment's operations.
func (c Callbacks) apply(ctx context.Context, view sdk.InstanceView, call callback) error {
	p := c.Read(view)
	if !c.isAddressed(p.Terms, call) {
		return errNoOperation
	}
	o := p.AdmittedOperation(call.reference)
	if o == nil && c.provesNothing(ctx, view.Key, p, call) {
		return nil
	}
	if o == nil || !p.PlaceOf(o).OnRail() {
		return errNoOperation
	}
	// Nobody can read this callback or query its rail, and it may report a late success or a return.
	if at := p.PlaceOf(o); !o.Unresolved() && c.Rails.Find(at.Tenant, at.Rail) == nil {
		reason := "the rail " + at.Rail + " has called back, and is no longer configured: add it again, or ask its provider about the payment"
		if err := c.openException(ctx, messageRemovedRail, p, o, rail.Result{Reason: reason}); err != nil {
			return err
		}
	}
	return c.signal(ctx, view.Key, p, o, c.read(ctx, call, view.Key, p, o))
}

// signal records what a callback has proved about an operation.
func (c Callbacks) signal(ctx context.Context, owner int64, p *payment.Payment, o *payment.Operation, proven rail.Result) error {
	proven, err := c.requeryRejected(ctx, owner, p, o, proven)
	if err != nil {
		return err
	}
	proven, _ = executor.RejectionOfReturned(p, o, proven)
	notice := executor.Notice(o, proven)
	namesIt := proven.Receipt != "" || o.ProviderReference == "" && proven.ProviderReference != ""
	isNews := o.IsNews(notice) && (proven.State != rail.Pending || namesIt)
	confirmed := o.State == payment.Done && !o.ByOperator
	if name := contradiction(o, proven); name != "" {
		if err := c.openException(ctx, name, p, o, proven); err != nil {
			return err
		}
	}
	switch {
	case confirmed && proven.State == rail.Unknown, proven.State == rail.Returned && !isNews:
		return c.noteReturn(ctx, owner, p, o, proven)
	case proven.State == rail.Returned && needsReport(p, *notice.Return):
		if err := c.noteReturn(ctx, owner, p, o, proven); err != nil {
			return err
		}
	case proven.State == rail.Returned: // the notice has the return
	case notice != nil && !isNews:
		return nil
	case confirmed && proven.State == rail.Rejected, confirmed && proven.State == rail.Pending && proven.Receipt == "":
		return nil
	case isNews: // an operation has at most five notices
	case o.Unresolved() && p.Signals >= maxSignalsWhilePolled:
		return nil
	case p.Signals >= maxSignals:
		c.Log.Warn("a rail's callback was rejected, because the payment has had too many", "transactionId", p.Terms.TransactionID)
		return errTooManySignals
	}
	if err := appendSignal(ctx, c.Engine, owner, o, notice); err != nil {
		return err
	}
	if p.Flow.Ended || p.History.Final == "" { // The settlement or a task reads the signal.
		return nil
	}
	return EndOverturnedFlow(ctx, c.Engine, c.Read, owner)
}

const channelRail = "rail"

// No flow waits for these messages, so they go to the exception queue.
const (
	messageOtherAmount  = "rail.other-amount"
	messageOtherOutcome = "rail.other-outcome"
	messageRemovedRail  = "rail.not-configured"
)

// contradiction returns the name of the message for a callback that contradicts a success; empty if it does not.
func contradiction(o *payment.Operation, proven rail.Result) string {
	noticedDone := o.Notice != nil && o.Notice.Finding == payment.FoundDone
	succeeded := noticedDone || o.State == payment.Done && !o.ByOperator
	switch {
	case succeeded && proven.State == rail.Mismatch:
		return messageOtherAmount
	case succeeded && proven.State == rail.Rejected:
		return messageOtherOutcome
	}
	return ""
}

// openException reports a callback that may contradict an operation for which money may have been posted already.
func (c Callbacks) openException(ctx context.Context, name string, p *payment.Payment, o *payment.Operation, proven rail.Result) error {
	at := p.PlaceOf(o)
	variables, _ := json.Marshal(map[string]string{"reason": proven.Reason, "providerReference": proven.ProviderReference}) // strings
	states := map[string]string{messageOtherAmount: "another amount", messageOtherOutcome: "another outcome", messageRemovedRail: "unknown"}
	_, err := c.Receive(ctx, contract.Inbound{
		Tenant: at.Tenant, Channel: channelRail, Source: at.Rail, Name: name, Key: p.Terms.TransactionID, ID: name + " " + o.Reference,
		Variables: variables, Aliases: c.aliases(p.Terms.TransactionID), Facts: contract.Facts{State: states[name]},
	})
	return err
}

const maxCallbackBytes = 64 << 10

// read returns what a callback proves.
func (c Callbacks) read(ctx context.Context, call callback, owner int64, p *payment.Payment, o *payment.Operation) rail.Result {
	at := p.PlaceOf(o)
	on := c.Rails.Find(at.Tenant, at.Rail)
	if on == nil {
		return rail.Result{}
	}
	ctx, cancel := context.WithTimeout(ctx, callbackTimeout/2) // a rail's own query must leave time to store the result
	defer cancel()
	note := rejection.Note(ctx)
	note.FromRail(at.Tenant, at.Rail)
	note.Subject, note.Cause = p.Terms.TransactionID, ""
	proven := readCallback(ctx, on, executor.RailOperation(owner, p, o), call.request, call.body)
	if proven.State == rail.Unknown {
		note.Cause = proven.Reason
	}
	return proven
}

func appendSignal(ctx context.Context, engine Engine, owner int64, o *payment.Operation, notice *payment.Result) error {
	signal := payment.Signal{Reference: o.Reference, Notice: notice}
	_, _, err := engine.AppendJournal(ctx, sdk.Append{Instance: owner, Name: payment.SignalCallback, Variables: signal, Signal: true})
	return err
}
