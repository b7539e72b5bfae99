package places

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/httpguard"
	"github.com/payhub/payhub/internal/platform/rejection"
)

// EventsPath begins the path of a rail's own handler. One of the rail's keys follows, so the path must not be logged. It has no id,
// because M-PESA rejects an address with its own name in it.
const EventsPath = "/rails/events/"

// Intake starts incoming payments.
type Intake struct {
	// Receive stores a payment once.
	Receive   func(ctx context.Context, on *Configured, in rail.Incoming) error
	Validator Validator
	// URL is the hub's public address; empty if it has none.
	URL string
}

// HasKey compares digests, so that its time depends on neither the content nor the length of a key.
func (c *Configured) HasKey(key string) bool {
	given := sha256.Sum256([]byte(key))
	return key != "" && slices.ContainsFunc(c.Keys, func(own string) bool {
		want := sha256.Sum256([]byte(own))
		return subtle.ConstantTimeCompare(given[:], want[:]) == 1
	})
}

// authenticate returns the rail that a request's path names. Without one of its keys, it rejects the request and returns nil.
func (s Set) authenticate(w http.ResponseWriter, r *http.Request) *Configured {
	on := s.Find(r.PathValue("tenant"), r.PathValue("rail"))
	scheme, key, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if on == nil || !strings.EqualFold(scheme, "Bearer") || !on.HasKey(key) {
		w.Header().Set("WWW-Authenticate", `Bearer realm="payhub"`)
		httpguard.Reject(w, http.StatusUnauthorized, "this needs one of the rail's incomingKeys as a bearer token")
		return nil
	}
	rejection.Note(r.Context()).FromRail(on.Place.Tenant, on.Place.Rail)
	return on
}

// rejectInvalid rejects a rail's message. The record names the payment if the body has a readable reference.
func rejectInvalid(w http.ResponseWriter, r *http.Request, body []byte, cause error) {
	var named struct{ Reference string }
	_ = json.Unmarshal(body, &named) // Any other body names no payment.
	note := rejection.Note(r.Context())
	note.Subject, note.Cause = transactionOf(rail.ExpandReference(named.Reference)), cause.Error()
	httpguard.Reject(w, http.StatusBadRequest, cause.Error())
}

// Listen connects the rails that have keys and a handler of their own, and adds their route to a mux.
func (s Set) Listen(mux *http.ServeMux, intake Intake) {
	for _, c := range s {
		if listener, listens := c.Rail.(rail.Listener); listens && len(c.Keys) > 0 {
			c.listener = listener.Listen(hub{c, intake})
		}
	}
	mux.HandleFunc(EventsPath+"{key}/{path...}", func(w http.ResponseWriter, r *http.Request) {
		i := slices.IndexFunc(s, func(c *Configured) bool { return c.listener != nil && c.HasKey(r.PathValue("key")) })
		if i < 0 {
			httpguard.Reject(w, http.StatusNotFound, "no rail has this address")
			return
		}
		rejection.Note(r.Context()).FromRail(s[i].Place.Tenant, s[i].Place.Rail)
		inner := r.Clone(r.Context())
		inner.URL.Path, inner.URL.RawPath = "/"+r.PathValue("path"), ""
		recorded := &statusRecorder{ResponseWriter: w}
		s[i].listener.ServeHTTP(recorded, inner)
		if recorded.status >= http.StatusBadRequest {
			s[i].Log.Warn("a rail rejected a request of its provider", "path", inner.URL.Path, "status", recorded.status)
		}
	})
}

type statusRecorder struct {
	http.ResponseWriter
	status int
}

// WriteHeader implements http.ResponseWriter.
func (r *statusRecorder) WriteHeader(status int) {
	r.status = status
	r.ResponseWriter.WriteHeader(status)
}

// hub is the rail.Hub of one rail.
type hub struct {
	on     *Configured
	intake Intake
}

func (h hub) URL() string {
	if h.intake.URL == "" {
		return ""
	}
	return strings.TrimSuffix(h.intake.URL, "/") + EventsPath + url.PathEscape(h.on.Keys[0])
}

// Accepts reports true if the account cannot be checked, because suspense takes money that turns out to have none.
func (h hub) Accepts(ctx context.Context, in rail.Incoming) bool {
	result, err := h.intake.Validator.Validate(ctx, h.on, in)
	return err != nil || result.Valid
}

func (h hub) Receive(ctx context.Context, in rail.Incoming) error {
	if err := h.store(ctx, in); err != nil {
		return err
	}
	can, _ := h.on.Capabilities(ctx) // storing the payment has read them
	if now := h.on.Now(); !can.ListsFrom.IsZero() && now.After(can.ListsFrom) {
		h.on.Pulls.notified(in.ProviderReference, now)
	}
	return nil
}

// store outlasts its caller, because a provider that hangs up may never repeat the notification.
func (h hub) store(ctx context.Context, in rail.Incoming) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callbackTimeout)
	defer cancel()
	err := h.intake.Receive(ctx, h.on, in)
	if err != nil {
		h.on.Log.Error("an incoming payment was not stored", "providerReference", in.ProviderReference, "error", err)
	}
	return err
}

// Push implements rail.PushHub.
func (h hub) Push(ctx context.Context, push rail.Push) error {
	if err := push.Validate(); err != nil {
		return err
	}
	if h.on.push == nil {
		return errors.New("this node has no inbox, so it takes no results")
	}
	_, err := h.on.push(ctx, h.on, push)
	return err
}

func (h hub) SetBalance(available money.Amount) { h.on.setBalance(available) }

func (h hub) Halt(ctx context.Context, reason string) { h.on.halt(ctx, reason, h.on.Now()) }

const (
	// recoverBack is how far the first recovery reaches back. Each later one overlaps by recoverOverlap, because a provider lists late.
	recoverBack    = 47 * time.Hour
	recoverOverlap = 30 * time.Minute
	listTimeout    = 10 * time.Minute
)

// ErrConflict means that a payment can never be stored, so repeating it is pointless.
var ErrConflict = errors.New("the payment is invalid, or its reference was reported before with other details")

// Recover stores the incoming payments that the provider lists and whose notification was lost. It is not safe for concurrent use.
func (c *Configured) Recover(ctx context.Context, intake Intake) error {
	recoverer, recovers := c.Rail.(rail.Recoverer)
	if !recovers || c.listener == nil {
		return nil
	}
	now := c.Now()
	from := now.Add(-recoverBack)
	if since := c.recovered.Add(-recoverOverlap); since.After(from) {
		from = since
	}
	payments, err := listReceived(ctx, recoverer, from, now)
	if err != nil {
		err = fmt.Errorf("a rail's incoming payments cannot be listed: %w", err)
	}
	c.Pulls.pulled(payments, now)
	for _, in := range payments {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if failure := (hub{c, intake}).store(ctx, in); err == nil && !errors.Is(failure, ErrConflict) {
			err = failure
		}
	}
	if err == nil {
		c.recovered = now
	}
	return err
}

// listReceived halves a period that has too many payments for one listing. Each later attempt would otherwise end at the same page.
func listReceived(ctx context.Context, r rail.Recoverer, from, to time.Time) ([]rail.Incoming, error) {
	listing, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	payments, err := r.Received(listing, from, to)
	tooMany := err != nil && len(payments) > 0 && errors.Is(listing.Err(), context.DeadlineExceeded)
	if !tooMany || to.Sub(from) < listTimeout {
		return payments, err
	}
	middle := from.Add(to.Sub(from) / 2)
	if payments, err = listReceived(ctx, r, from, middle); err != nil {
		return payments, err
	}
	later, err := listReceived(ctx, r, middle, to)
	return append(payments, later...), err
}

// ErrNoRegistration means that the rail's provider needs none.
var ErrNoRegistration = errors.New("this kind of rail has no addresses to register")

// Register gives the provider the hub's addresses.
func (c *Configured) Register(ctx context.Context) error {
	registrar, registers := c.Rail.(rail.Registrar)
	if !registers {
		return ErrNoRegistration
	}
	return registrar.Register(ctx)
}
