package server

import (
	"context"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/httpguard"
	"github.com/payhub/payhub/internal/tracing"
)

// startTracing sends spans to the collector of tracing.endpoint; without one nothing is recorded, and traces of callers only
// pass through.
func (n *node) startTracing(ctx context.Context) error {
	if n.Tracing.Endpoint == "" {
		return nil
	}
	exporter, err := tracing.Open(ctx, n.Tracing.Endpoint, n.version, n.log)
	if err != nil {
		return usage("configuration", "tracing.endpoint: "+err.Error(), "")
	}
	n.record = func(s trace.Span) { exporter.Record(n.outside.span(s)) }
	n.onStop("tracing", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		if err := exporter.Close(ctx); err != nil {
			n.log.Warn("the last spans are not delivered", "error", err)
		}
		return nil
	})
	return nil
}

// traced has what changes something begin a trace, or go on with its caller's: the payment carries it from there.
func (n *node) traced(endpoints *http.ServeMux, next http.Handler) http.Handler {
	if n.record == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		place, named := trace.Parse(r.Header.Get(trace.Parent), r.Header.Get(trace.State))
		switch {
		case named:
			place = place.Child()
		case r.Method == http.MethodGet || r.Method == http.MethodHead || rand.IntN(100) >= n.Tracing.Percent:
			next.ServeHTTP(w, r)
			return
		default:
			place = trace.New()
		}
		r.Header.Set(trace.Parent, place.String())
		_, endpoint := endpoints.Handler(r)
		start, seen := time.Now(), &httpguard.StatusWriter{ResponseWriter: w, Status: http.StatusOK}
		next.ServeHTTP(seen, r)
		if place.Sampled {
			n.record(trace.Span{
				Context: place, Name: endpoint, Kind: trace.Server, Start: start, End: time.Now(), Failed: seen.Status >= http.StatusInternalServerError,
				Attributes: map[string]string{"http.request.method": r.Method, "http.route": endpoint, "http.response.status_code": strconv.Itoa(seen.Status)},
			})
		}
	})
}

// paymentSpan is a payment from its begin to its end, in the trace that it carries.
func paymentSpan(v *record.CreatedOnce, state string) (s trace.Span, ok bool) {
	parent, found := v.Variables.Get(trace.Parent)
	if !found {
		return s, false
	}
	place, ok := trace.Parse(strings.Trim(string(parent.Value), `"`), "")
	return trace.Span{
		Context: place.Child(), Name: "payment " + v.BpmnProcessID, Start: time.UnixMilli(v.CreatedAt), End: time.UnixMilli(v.EndedAt),
		Attributes: map[string]string{
			"payhub.transaction_id": v.IdempotencyKey, "payhub.process_instance_key": strconv.FormatInt(v.ProcessInstanceKey, 10),
			"payhub.tenant": v.TenantID, "payhub.state": state,
		},
	}, ok && place.Sampled
}
