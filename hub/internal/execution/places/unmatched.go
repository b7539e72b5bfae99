package places

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// MessageCallback is the name of a callback in the inbox. It fits no operation of the hub that has received it.
const MessageCallback = "rail.callback"

// unmatchedTTL is how long such a callback waits for its payment before an operator sees it.
const unmatchedTTL = 30 * time.Second

// storedCallback has the variables of such a message. The token stays out of the inbox, which staff and exporters read. Proof shows the
// hub that has the payment that the caller knew it, so that a message from any other source proves nothing.
type storedCallback struct {
	Reference string `json:"reference"`
	From      string `json:"from"`
	Proof     string `json:"proof"`
}

func (s storedCallback) proof(token string, raw contract.RawMessage) string {
	mac := hmac.New(sha256.New, []byte(token))
	fmt.Fprintf(mac, "%q %q %q %q", s.Reference, s.From, raw.Path, raw.Body)
	return hex.EncodeToString(mac.Sum(nil))
}

func transactionOf(reference string) string {
	id, _, _ := strings.Cut(reference, ":")
	return id
}

// store puts a callback into the inbox, which offers it to the peer hubs and then to an operator.
func (c Callbacks) store(ctx context.Context, tenant, token string, call callback) error {
	r := call.request
	withoutToken := func(text string) string {
		return strings.ToValidUTF8(strings.ReplaceAll(text, token, "token"), "\uFFFD")
	}
	raw := contract.RawMessage{
		Method: r.Method, Path: withoutToken(r.URL.Path), Body: withoutToken(string(call.body)), Headers: map[string]string{},
	}
	for name := range r.Header {
		if !slices.Contains([]string{"Authorization", "Proxy-Authorization", "Cookie"}, name) {
			raw.Headers[name] = withoutToken(r.Header.Get(name))
		}
	}
	stored := storedCallback{Reference: withoutToken(call.reference)}
	stored.From, _, _ = net.SplitHostPort(r.RemoteAddr) // a rail with sources rejects a callback without one
	stored.Proof = stored.proof(token, raw)
	variables, _ := json.Marshal(stored) // strings
	id := transactionOf(call.reference)
	// Callbacks that only cause a query all look alike, so one counts as a copy only while the first may still be on its way.
	period := c.Now().Truncate(unmatchedTTL).Unix()
	_, err := c.Receive(ctx, contract.Inbound{
		Tenant: tenant, Channel: channelRail, Name: MessageCallback, Key: id, ID: fmt.Sprint(stored.Proof, period),
		Variables: variables, Raw: raw, Aliases: c.aliases(id), PatienceSeconds: int(unmatchedTTL.Seconds()),
	})
	return err
}

func (c Callbacks) aliases(transactionID string) (aliases []contract.Alias) {
	for _, api := range c.APIs {
		aliases = append(aliases, contract.Alias{API: api, Key: transactionID})
	}
	return aliases
}

// Deliver gives a stored callback to its operation, and returns the key of that payment; 0 if this hub has no such operation.
func (c Callbacks) Deliver(ctx context.Context, m contract.Inbound) (instance int64, err error) {
	var stored storedCallback
	if json.Unmarshal(m.Variables, &stored) != nil {
		return 0, nil
	}
	r := &http.Request{
		Method: m.Raw.Method, URL: &url.URL{Path: m.Raw.Path}, Header: http.Header{}, Body: http.NoBody,
		RemoteAddr: net.JoinHostPort(stored.From, "0"),
	}
	for name, value := range m.Raw.Headers {
		r.Header.Set(name, value)
	}
	call := callback{
		reference: stored.Reference, request: r.WithContext(ctx), body: []byte(m.Raw.Body),
		hasToken: func(token string) bool { return hmac.Equal([]byte(stored.Proof), []byte(stored.proof(token, m.Raw))) },
	}
	return delivered(c.applyByID(ctx, m.Tenant, call))
}

// delivered leaves a message in the inbox if no payment can take it.
func delivered(instance int64, err error) (int64, error) {
	if errors.Is(err, errNoOperation) || errors.Is(err, errTooManySignals) {
		return 0, nil
	}
	return instance, err
}

// applyByID finds the payment of a callback by its id. A restore or another hub has given it another key than the address has.
func (c Callbacks) applyByID(ctx context.Context, tenant string, call callback) (instance int64, err error) {
	id := transactionOf(call.reference)
	view, err := c.lookUp(ctx, tenant, id)
	switch {
	case err == nil:
		return view.Key, c.apply(ctx, view, call)
	case !errors.Is(err, sdk.ErrNotFound):
		return 0, err
	case !call.hasToken(c.Addresses.Token(tenant, id)):
		return 0, errNoOperation
	}
	return c.applyExpired(ctx, payment.Place{Tenant: tenant}, call.reference, func(p *payment.Payment, o *payment.Operation) rail.Result {
		return c.read(ctx, call, 0, p, o)
	})
}

// lookUp finds a payment in the engine, or returns sdk.ErrNotFound.
func (c Callbacks) lookUp(ctx context.Context, tenant, transactionID string) (sdk.InstanceView, error) {
	if transactionID == "" {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	for _, api := range c.APIs {
		view, err := c.Engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: api, Key: transactionID})
		if !errors.Is(err, sdk.ErrNotFound) {
			return view, err
		}
	}
	return sdk.InstanceView{}, sdk.ErrNotFound
}

// provesNothing reports whether a callback about an operation that the payment lacks has no outcome. The audit after a restore queries
// such operations, and some providers respond by callback.
func (c Callbacks) provesNothing(ctx context.Context, owner int64, p *payment.Payment, call callback) bool {
	return slices.ContainsFunc(append([]string{p.Terms.PayeeRail}, p.Terms.Route...), func(id string) bool {
		candidate := &payment.Operation{Reference: call.reference, Kind: payment.Payout, Leg: payment.PayeeLeg, Rail: id}
		return c.read(ctx, call, owner, p, candidate).State == rail.Pending
	})
}
