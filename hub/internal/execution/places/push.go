package places

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
)

// ResultsPath begins the path to which an adapter pushes results. The tenant's id and the rail's follow.
const ResultsPath = "/rails/results/"

// MessagePush is the name of a pushed result in the inbox. It fitted no operation when it came.
const MessagePush = "rail.result"

// pushes gives the results that rails push to their operations.
type pushes struct{ Callbacks }

func (c pushes) serve(w http.ResponseWriter, r *http.Request) {
	on := c.Rails.authenticate(w, r)
	if on == nil {
		return
	}
	body, unread := io.ReadAll(http.MaxBytesReader(w, r.Body, maxCallbackBytes))
	push, invalid := railhttp.ReadPush(body)
	if err := cmp.Or(unread, invalid); err != nil {
		rejectInvalid(w, r, body, err)
		return
	}
	matched, err := c.accept(r.Context(), on, push)
	if err == nil && !matched {
		w.WriteHeader(http.StatusAccepted)
		return
	}
	c.respond(w, err)
}

// accept gives a push to its operation, or else to the inbox.
func (c pushes) accept(ctx context.Context, on *Configured, push rail.Push) (matched bool, err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callbackTimeout) // the provider may not call again
	defer cancel()
	if _, err := c.apply(ctx, on, push); !errors.Is(err, errNoOperation) {
		return err == nil, err
	}
	return false, c.store(ctx, on, push)
}

// Filter reports whether an operation is to take a push that names it.
type Filter func(*payment.Payment, *payment.Operation) bool

// Apply gives a push to its operation, unless a filter declines that. It does not store a push that fits no operation.
func (c Callbacks) Apply(ctx context.Context, on *Configured, push rail.Push, takes Filter) (matched bool, err error) {
	_, err = pushes{c}.applyIf(ctx, on, push, takes)
	if errors.Is(err, errNoOperation) {
		return false, nil
	}
	return err == nil, err
}

// apply returns the key of the payment that has taken a push, or errNoOperation.
func (c pushes) apply(ctx context.Context, on *Configured, push rail.Push) (instance int64, err error) {
	return c.applyIf(ctx, on, push, func(*payment.Payment, *payment.Operation) bool { return true })
}

func (c pushes) applyIf(ctx context.Context, on *Configured, push rail.Push, takes Filter) (instance int64, err error) {
	if push.Reference == "" {
		if push.Reference, err = c.referenceOf(ctx, on, push); err != nil {
			return 0, err
		}
	}
	reference := rail.ExpandReference(push.Reference)
	view, err := c.lookUp(ctx, on.Place.Tenant, transactionOf(reference))
	if errors.Is(err, sdk.ErrNotFound) {
		return c.applyExpired(ctx, on.Place, reference, func(p *payment.Payment, o *payment.Operation) rail.Result {
			if !takes(p, o) {
				return rail.Result{State: rail.Done} // as it was
			}
			return push.ResultFor(executor.RailOperation(0, p, o))
		})
	}
	if err != nil {
		return 0, err
	}
	p := c.Read(view)
	o := p.AdmittedOperation(reference)
	if o == nil || p.PlaceOf(o) != on.Place {
		return 0, errNoOperation
	}
	if !takes(p, o) {
		return view.Key, nil
	}
	op := executor.RailOperation(view.Key, p, o)
	return view.Key, c.signal(ctx, view.Key, p, o, on.observe(ctx, op, push.ResultFor(op)))
}

// referenceOf finds the one operation of a rail that has a provider's reference. Only the operations store has such an index.
func (c pushes) referenceOf(ctx context.Context, on *Configured, push rail.Push) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, archiveTimeout)
	defer cancel()
	named, err := c.Archive.Named(ctx, push.Result.ProviderReference)
	if err != nil {
		return "", err
	}
	var matches []namedOperation
	for _, p := range named {
		if p.Terms.ReturnOf != "" { // a provider may give a return the id of what it undoes
			continue
		}
		for _, o := range p.Operations {
			if p.PlaceOf(o) == on.Place && push.Names(executor.RailOperation(0, p, o)) {
				matches = append(matches, namedOperation{p, o})
			}
		}
	}
	matches = slices.CompactFunc(matches, func(a, b namedOperation) bool { return a.Reference == b.Reference })
	if len(matches) != 1 && push.Result.State == rail.Returned {
		matches = duplicatesOf(named, matches, on.Place, push.Result.ProviderReference)
	}
	if len(matches) != 1 {
		return "", errNoOperation
	}
	return matches[0].Reference, nil
}

type namedOperation struct {
	payment *payment.Payment
	*payment.Operation
}

// duplicatesOf returns the duplicates that can take the reversal of a receipt which no one operation has: a rejected report, which has
// given the receipt up, or the second of two credits of the same amount. Each passes on what it cannot book.
func duplicatesOf(named []*payment.Payment, matches []namedOperation, at payment.Place, receipt string) (found []namedOperation) {
	for _, p := range named {
		holder, o := payment.HolderOf(p), p.Collection()
		if holder == "" || o == nil || p.Terms.ReturnOf != "" || p.PlaceOf(o) != at {
			continue
		}
		isItsHolder := func(m namedOperation) bool {
			return m.payment.Terms.TransactionID == holder && m.payment.Terms.Amount == p.Terms.Amount
		}
		wasRejected := len(matches) == 0 && p.Terms.Received == receipt
		isSecond := len(matches) == 2 && o.ProviderReference == receipt && slices.ContainsFunc(matches, isItsHolder)
		if wasRejected || isSecond {
			found = append(found, namedOperation{p, o})
		}
	}
	return found
}

// storedPush has the variables of a [MessagePush], whose body is the push. Proof is made with the rail's key, so that a message from any
// other source proves nothing.
type storedPush struct {
	Rail  string `json:"rail"`
	State string `json:"state"`
	Proof string `json:"proof"`
}

func pushProof(key string, at payment.Place, body string) string {
	mac := hmac.New(sha256.New, []byte(key))
	fmt.Fprintf(mac, "%q %q %q", at.Tenant, at.Rail, body)
	return hex.EncodeToString(mac.Sum(nil))
}

// store puts a push into the inbox. It may have overtaken the response that has its provider's reference, or belong to a peer hub.
func (c pushes) store(ctx context.Context, on *Configured, push rail.Push) error {
	body, err := json.Marshal(pushBodyOf(push))
	if err != nil {
		return err
	}
	stored := storedPush{Rail: on.Place.Rail, State: push.Result.State.String(), Proof: pushProof(on.Keys[0], on.Place, string(body))}
	variables, _ := json.Marshal(stored) // strings
	key := cmp.Or(transactionOf(rail.ExpandReference(push.Reference)), push.Reference, push.Result.ProviderReference)
	_, err = c.Receive(ctx, contract.Inbound{
		Tenant: on.Place.Tenant, Channel: channelRail, Source: on.Place.Rail, Name: MessagePush, Key: key,
		ID: fmt.Sprint(stored.Proof, c.Now().Truncate(unmatchedTTL).Unix()), Variables: variables,
		Raw:     contract.RawMessage{Method: http.MethodPost, Path: ResultsPath, Body: string(body)},
		Aliases: c.aliases(key), PatienceSeconds: int(unmatchedTTL.Seconds()),
	})
	return err
}

// DeliverPush is [Callbacks.Deliver] for a [MessagePush].
func (c Callbacks) DeliverPush(ctx context.Context, m contract.Inbound) (instance int64, err error) {
	var stored storedPush
	var body pushBody
	if json.Unmarshal(m.Variables, &stored) != nil || json.Unmarshal([]byte(m.Raw.Body), &body) != nil {
		return 0, nil
	}
	on := c.Rails.Find(m.Tenant, stored.Rail)
	proves := func(key string) bool {
		return hmac.Equal([]byte(stored.Proof), []byte(pushProof(key, on.Place, m.Raw.Body)))
	}
	if on == nil || !slices.ContainsFunc(on.Keys, proves) {
		return 0, nil
	}
	return delivered(pushes{c}.apply(ctx, on, body.push()))
}
