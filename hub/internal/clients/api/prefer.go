package api

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/await"
)

// Ending ends the waiting for payments with its context, so that a hub that stops answers at once how they stand; default never.
func Ending(ctx context.Context) Option { return func(a *API) { a.ending = ctx } }

// waiting is the API whose look-ups wait for the end of what they find, as long as the caller prefers to. It says so in the answer.
func (a *API) waiting(r *http.Request, answer *reply) *API {
	wait := await.Preferred(r.Header)
	if wait == 0 {
		return a
	}
	answer.header = http.Header{"Preference-Applied": {"wait=" + strconv.Itoa(int(wait/time.Second))}}
	patient := *a
	patient.engine = patientEngine{a.engine, a.ending, time.Now().Add(wait)}
	return &patient
}

// patientEngine waits for the ends of instances, until a time or until the hub ends.
type patientEngine struct {
	Engine
	ending context.Context
	until  time.Time
}

func (e patientEngine) Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	left := time.Until(e.until)
	if left <= 0 || e.ending.Err() != nil {
		return e.Engine.Lookup(ctx, key)
	}
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(e.ending, cancel)()
	view, err := await.Instance(waiting, e.Engine, key, left)
	if err != nil && e.ending.Err() != nil {
		return e.Engine.Lookup(ctx, key)
	}
	return view, err
}
