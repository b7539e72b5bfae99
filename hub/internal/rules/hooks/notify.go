package hooks

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// apiNotification is the namespace of the idempotency keys of payment-notification and of the hooks that it starts.
const apiNotification = "hook.notification"

// doubtAfter keeps a payment that is in doubt for a moment from being reported so.
const doubtAfter = 10 * time.Second

// Engine starts and reads instances; *sdk.Client is one.
type Engine interface {
	journal.Engine
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
}

func notificationKey(n contract.Notification) sdk.OnceKey {
	key := sdk.OnceKey{Tenant: n.Owner, API: apiNotification, Key: n.TransactionID + ":" + n.Role}
	if n.Entry > 0 {
		key.Key += ":" + strconv.Itoa(n.Entry)
	}
	if n.Late {
		key.Key += ":late"
	}
	return key
}

// watcher is the start of payment-notification. Its hash is constant, so that a repeated request finds it after a change of the binding.
func watcher(n contract.Notification) sdk.Once {
	return sdk.Once{
		OnceKey: notificationKey(n), BodyHash: []byte{1}, ProcessID: contract.PaymentNotification,
		Variables: map[string]any{contract.VarNotification: n},
	}
}

// Notify starts the hook once for each outcome of a payment, and returns the next state of the notification.
func Notify(ctx context.Context, engine Engine, now time.Time, n contract.Notification) (contract.Notification, error) {
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: n.Owner, API: n.API, Key: n.TransactionID})
	if err != nil {
		return n, err
	}
	p, err := journal.Load(ctx, engine, n.Owner, n.TransactionID, view)
	if err != nil {
		return n, err
	}
	outcome := p.Event(view.Key)
	n.Final = p.History.Final != ""
	doubt := outcome.State == contract.InDoubt && (view.Ended || now.Sub(view.CreatedAt) >= doubtAfter)
	if !n.Final && !doubt || outcome.State == n.Notified {
		return n, nil
	}
	if n.Tenant != n.Owner {
		outcome = public.EventFor(p, n.Tenant, outcome)
	}
	key := notificationKey(n)
	key.Key += ":" + string(outcome.State)
	call := contract.HookCall{Binding: contract.Binding{Process: n.Process}, Tenant: n.Tenant, Role: n.Role, Hook: contract.HookNotification}
	once := sdk.Once{
		OnceKey: key, BodyHash: []byte{1}, ProcessID: n.Process,
		Variables: withTraceOf(view, map[string]any{"payment": outcome, "role": n.Role}),
	}
	if p.Terms.Ruleset().Products {
		once.Journal = entry.SubjectOfHook(p, call).Open()
	}
	if _, _, err = engine.CreateOnce(ctx, once); status.Code(err) == codes.NotFound {
		err = &BindingError{NotDeployed(call)}
	}
	n.Notified = outcome.State
	return n, err
}

// withTraceOf adds a payment's traceparent to a hook's variables, if it has one.
func withTraceOf(view sdk.InstanceView, variables map[string]any) map[string]any {
	for name, value := range fastjson.Members(view.Variables) {
		if string(name) == trace.Parent {
			variables[trace.Parent] = json.RawMessage(value)
		}
	}
	return variables
}

// NotifyAgain watches a payment again whose final state has changed, such as an ABORTED one that succeeded late. It is idempotent,
// and does nothing for a payment without a notification hook.
func NotifyAgain(ctx context.Context, engine Engine, p contract.EndedPayment) error {
	for _, role := range []string{contract.RolePayer, contract.RolePayee} {
		n := contract.Notification{Owner: cmp.Or(p.Tenant, p.PayeeTenant), TransactionID: p.TransactionID, Role: role}
		for ; ; n.Entry++ {
			first, err := engine.Lookup(ctx, notificationKey(n))
			if errors.Is(err, sdk.ErrNotFound) {
				break
			}
			if err == nil {
				err = watchAgain(ctx, engine, first)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func watchAgain(ctx context.Context, engine Engine, first sdk.InstanceView) error {
	var v struct {
		Notification contract.Notification `json:"notification"`
	}
	err := json.Unmarshal(first.Variables, &v)
	// A watcher that last reported IN_DOUBT is still polling. Any other may have read a final state that no longer holds.
	if n := v.Notification; err == nil && n.Notified != contract.InDoubt {
		n.Late, n.Final = true, false
		_, _, err = engine.CreateOnce(ctx, watcher(n))
	}
	return err
}
