package api

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Watches lets callbacks wait at the engine for the changes of an API's payments.
func Watches(a *API, client *sdk.Client) callback.Watches {
	return func(key sdk.OnceKey) callback.Watch {
		w := &watch{Engine: a.engine, api: *a, client: client, payment: key}
		w.api.engine = w
		return w
	}
}

// watch stands between an API and its engine, to learn on which instance a status depends. For a request to pay or a refund, that is
// first the request and then its transfer.
type watch struct {
	Engine
	api     API
	client  *sdk.Client
	payment sdk.OnceKey

	// key and view are of that instance. key is zero if the status has read none that can change.
	key  sdk.OnceKey
	view sdk.InstanceView
	// awaited is the result of the last wait, which saves the next status a read.
	awaited map[sdk.OnceKey]sdk.InstanceView
}

// Status implements [callback.Watch].
func (w *watch) Status(ctx context.Context) (callback.Status, error) {
	w.key, w.view = sdk.OnceKey{}, sdk.InstanceView{}
	return w.api.Status(ctx, w.payment.Tenant, w.payment.API, w.payment.Key)
}

// Lookup implements [Engine].
func (w *watch) Lookup(ctx context.Context, key sdk.OnceKey) (view sdk.InstanceView, err error) {
	view, known := w.awaited[key]
	if !known {
		view, err = w.Engine.Lookup(ctx, key)
	}
	if err != nil || viewHasLegs(w.view) { // what a status reads after a payment with legs are its refunds
		return view, err
	}
	if !view.Ended || viewHasLegs(view) {
		w.key, w.view = key, view
	}
	return view, nil
}

// Wait implements [callback.Watch].
func (w *watch) Wait(ctx context.Context, atMost time.Duration) (bool, error) {
	if w.key == (sdk.OnceKey{}) {
		return false, nil
	}
	length := 0 // waits for the instance's end
	if viewHasLegs(w.view) {
		length = len(w.view.Journal)
	}
	began := w.api.now()
	if length == 0 || w.key != w.payment { // other instances bear on this status too, so it is also read again with a backoff
		atMost = min(atMost, max(200*time.Millisecond, began.Sub(w.view.CreatedAt)))
	}
	view, err := w.client.AwaitJournal(ctx, w.key, length, atMost)
	w.awaited = map[sdk.OnceKey]sdk.InstanceView{w.key: view}
	// An engine of an earlier release responds at once for an instance that has ended.
	changed := len(view.Journal) != len(w.view.Journal) || view.Ended != w.view.Ended
	return changed || w.api.now().Sub(began) >= atMost/2, err
}

func viewHasLegs(view sdk.InstanceView) bool {
	return len(view.Journal) > 0 && journal.Entry(view.Journal[0]).Opens()
}
