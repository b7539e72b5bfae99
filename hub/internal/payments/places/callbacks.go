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
	"github.com/payhub/payhub/hub/internal/payments/executor"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/httpguard"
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

const callbackTimeout = 10 * time.Second

// Engine reads and appends to journals; *sdk.Client is one.
type Engine interface {
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
}

// Callbacks turns a callback into a signal, which makes the executor query the rail. Only a rail.CallbackReader sees the body.
type Callbacks struct {
	Engine Engine
	// WithLegs returns the payment of an instance whose legs the hub executes, and nil for any other instance.
	WithLegs func(sdk.InstanceView) *payment.Payment
	// Receive stores a message in the inbox, which looks for its payment under the idempotency namespaces in APIs.
	Receive func(ctx context.Context, in contract.Inbound) (contract.Receipt, error)
	APIs    []string
	Rails   Set
	Log     *slog.Logger
}

// Register adds the route to a mux. Some providers call back with PUT.
func (c Callbacks) Register(mux *http.ServeMux) {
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
	err := c.signal(ctx, r)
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

func (c Callbacks) signal(ctx context.Context, r *http.Request) error {
	owner, err := strconv.ParseInt(r.PathValue("journal"), 10, 64)
	if err != nil || owner <= 0 {
		return errNoOperation
	}
	view, err := c.Engine.LookupInstance(ctx, owner)
	if err != nil {
		return err
	}
	p := c.WithLegs(view)
	// A path segment is never empty, so a payment without a token matches none.
	if p == nil || subtle.ConstantTimeCompare([]byte(r.PathValue("token")), []byte(p.Terms.CallbackToken)) != 1 {
		return errNoOperation
	}
	o := p.Operation(r.PathValue("reference"))
	if o == nil || !p.PlaceOf(o).OnRail() {
		return errNoOperation
	}
	proven, err := c.read(ctx, r, owner, p, o)
	if err != nil {
		return err
	}
	notice := executor.Notice(o, proven)
	namesIt := proven.Receipt != "" || o.ProviderReference == "" && proven.ProviderReference != ""
	isNews := o.IsNews(notice) && (proven.State != rail.Pending || namesIt)
	confirmed := o.State == payment.Done && !o.ByOperator
	switch {
	case confirmed && proven.State == rail.Unknown, proven.State == rail.Returned && !isNews:
		return c.noteReturn(ctx, owner, p, o, proven)
	case proven.State == rail.Returned: // the notice has the return
	case notice != nil && !isNews:
		return nil
	case confirmed && proven.State == rail.Mismatch:
		if err := c.openException(ctx, p, o, proven); err != nil {
			return err
		}
	case confirmed && proven.State != rail.Done && proven.Receipt == "":
		return nil
	case isNews: // an operation has at most five notices
	case o.Unresolved() && p.Signals >= maxSignalsWhilePolled:
		return nil
	case p.Signals >= maxSignals:
		c.Log.Warn("a rail's callback was rejected, because the payment has had too many", "transactionId", p.Terms.TransactionID)
		return errTooManySignals
	}
	return appendSignal(ctx, c.Engine, owner, o, notice)
}

// messageOtherAmount is the name of a message that no flow waits for, so it goes to the exception queue.
const messageOtherAmount = "rail.other-amount"

// openException reports a callback that contradicts an operation for which money may have been posted already.
func (c Callbacks) openException(ctx context.Context, p *payment.Payment, o *payment.Operation, proven rail.Result) error {
	at := p.PlaceOf(o)
	variables, _ := json.Marshal(map[string]string{"reason": proven.Reason, "providerReference": proven.ProviderReference}) // strings
	var aliases []contract.Alias
	for _, api := range c.APIs {
		aliases = append(aliases, contract.Alias{API: api, Key: p.Terms.TransactionID})
	}
	_, err := c.Receive(ctx, contract.Inbound{
		Tenant: at.Tenant, Channel: "rail", Source: at.Rail, Name: messageOtherAmount, Key: p.Terms.TransactionID,
		ID: messageOtherAmount + " " + o.Reference, Variables: variables, Aliases: aliases, Facts: contract.Facts{State: "another amount"},
	})
	return err
}

const maxCallbackBytes = 64 << 10

// read returns what a callback proves.
func (c Callbacks) read(ctx context.Context, r *http.Request, owner int64, p *payment.Payment, o *payment.Operation) (rail.Result, error) {
	at := p.PlaceOf(o)
	on := c.Rails.Find(at.Tenant, at.Rail)
	if on == nil {
		return rail.Result{}, nil
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, maxCallbackBytes))
	if err != nil {
		return rail.Result{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, callbackTimeout/2) // a rail's own query must leave time to store the result
	defer cancel()
	return on.readCallback(ctx, executor.RailOperation(owner, p, o), r, body), nil
}

func appendSignal(ctx context.Context, engine Engine, owner int64, o *payment.Operation, notice *payment.Result) error {
	signal := payment.Signal{Reference: o.Reference, Notice: notice}
	_, _, err := engine.AppendJournal(ctx, sdk.Append{Instance: owner, Name: payment.SignalCallback, Variables: signal, Signal: true})
	return err
}
