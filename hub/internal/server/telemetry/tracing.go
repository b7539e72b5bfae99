package telemetry

import (
	"context"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/server/tracing"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// StartTracing exports spans to tracing.endpoint. Without one, the traces of callers only pass through. stop flushes the last spans.
func (t *Telemetry) StartTracing(ctx context.Context) (stop func(context.Context) error, err error) {
	if t.config.Tracing.Endpoint == "" {
		return func(context.Context) error { return nil }, nil
	}
	exporter, err := tracing.Open(ctx, t.config.Tracing.Endpoint, t.version, t.config.Engine.NodeID, t.Log)
	if err != nil {
		return nil, err
	}
	t.Record = func(s trace.Span) { exporter.Record(t.masker.span(s)) }
	return func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		if err := exporter.Close(ctx); err != nil {
			t.Log.Warn("the last spans are not delivered", "error", err)
		}
		return nil
	}, nil
}

// traced continues a caller's trace, or starts one for a sample of the requests that write. The payment carries it from there.
func (t *Telemetry) traced(endpoints *http.ServeMux, next http.Handler) http.Handler {
	if t.Record == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		span, continued := trace.Parse(r.Header.Get(trace.Parent), r.Header.Get(trace.State))
		switch {
		case continued:
			span = span.Child()
		case r.Method == http.MethodGet || r.Method == http.MethodHead || rand.IntN(100) >= t.config.Tracing.Percent:
			next.ServeHTTP(w, r)
			return
		default:
			span = trace.New()
		}
		r.Header.Set(trace.Parent, span.String())
		_, endpoint := endpoints.Handler(r)
		start, seen := time.Now(), &httpguard.StatusWriter{ResponseWriter: w, Status: http.StatusOK}
		next.ServeHTTP(seen, r)
		if span.Sampled {
			t.Record(trace.Span{
				Context: span, Name: endpoint, Kind: trace.Server, Start: start, End: time.Now(), Failed: seen.Status >= http.StatusInternalServerError,
				Attributes: map[string]string{"http.request.method": r.Method, "http.route": endpoint, "http.response.status_code": strconv.Itoa(seen.Status)},
			})
		}
	})
}

// paymentSpan covers a payment from start to end, in the trace that it carries.
func paymentSpan(v *record.CreatedOnce, state string) (s trace.Span, ok bool) {
	parent, found := v.Variables.Get(trace.Parent)
	if !found {
		return s, false
	}
	span, ok := trace.Parse(strings.Trim(string(parent.Value), `"`), "")
	return trace.Span{
		Context: span.Child(), Name: "payment " + v.BpmnProcessID, Start: time.UnixMilli(v.CreatedAt), End: time.UnixMilli(v.EndedAt),
		Attributes: map[string]string{
			"payhub.transaction_id": v.IdempotencyKey, "payhub.process_instance_key": strconv.FormatInt(v.ProcessInstanceKey, 10),
			"payhub.tenant": v.TenantID, "payhub.state": state,
		},
	}, ok && span.Sampled
}
