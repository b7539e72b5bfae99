package api

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// repeat recognizes a valid request that was accepted before, without the tenant's routes, rails, flows and default payee.
type repeat struct {
	api string
	// named is the institution or scheme that the caller has named, and headers are the further values of the request's hash.
	named   string
	headers []string
	answer  any
}

// or returns the first response if the request is a repeat, and otherwise the reply that today's configuration has given. Only a
// rejected request is looked up, so a new payment costs no read.
func (r repeat) or(ctx context.Context, engine Engine, in posted, today reply) reply {
	if !dependsOnConfiguration(today.problem) {
		return today
	}
	repeated, err := r.find(ctx, engine, in)
	switch {
	case repeated:
		return reply{status: http.StatusOK, header: http.Header{headerReplayed: {"true"}}, body: r.answer, transactionID: in.id}
	case err == nil, errors.Is(err, sdk.ErrNotFound), errors.Is(err, sdk.ErrNotSupported):
		return today
	}
	return refuse(engineProblem(ctx, err, "")) // a rejection would invite a second payment
}

// dependsOnConfiguration reports whether a problem of a valid request is final. After any other, the caller repeats the request.
func dependsOnConfiguration(p *Problem) bool {
	return p != nil && slices.Contains([]int{http.StatusBadRequest, http.StatusConflict, http.StatusNotImplemented}, p.status)
}

func (r repeat) find(ctx context.Context, engine Engine, in posted) (bool, error) {
	key := sdk.OnceKey{Tenant: in.caller.ID, API: r.api, Key: in.id}
	first, err := engine.Lookup(ctx, key)
	if err != nil {
		return false, err
	}
	institutions := []string{r.named}
	if r.named == "" { // the stored hash has no institution if a route was taken, and otherwise the default of that time
		stored, err := fastjson.Decode[struct {
			Payee string `json:"payeeTenantId"`
			Other string `json:"destinationFspId"`
		}](first.Variables)
		if err != nil {
			return false, err
		}
		institutions = append(institutions, stored.Payee, stored.Other, in.caller.DefaultPayee)
		slices.Sort(institutions)
	}
	for _, institution := range slices.Compact(institutions) {
		_, _, err := engine.CreateOnce(ctx, intake.Probe(key, in.hash(institution, r.headers...)))
		if !errors.Is(err, sdk.ErrKeyReused) {
			return err == nil, err
		}
	}
	return false, nil
}
