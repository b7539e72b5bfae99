// Package tracing sends spans to an OpenTelemetry collector, over OTLP/HTTP. The places of spans are those of connectors/sdk/trace:
// they travel with payments, through the log, and are only told here.
package tracing

import (
	"context"
	"encoding/hex"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	oteltrace "go.opentelemetry.io/otel/trace"
)

// Exporter sends spans in batches. Its methods may be called from many goroutines. Spans that the collector does not take in
// time are dropped, and the log says so.
type Exporter struct {
	provider *sdk.TracerProvider
	tracer   oteltrace.Tracer
}

// Open makes an exporter to a collector, http://host:4318; without a path it is OTLP's own, /v1/traces. The collector
// need not be there yet. Close it.
func Open(ctx context.Context, endpoint, version string, nodeID int, log *slog.Logger) (*Exporter, error) {
	u, err := url.Parse(endpoint)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, fmt.Errorf("%q is not a collector URL (write http://host:4318)", endpoint)
	}
	if u.Path == "" || u.Path == "/" {
		u.Path = "/v1/traces"
	}
	client, err := otlptracehttp.New(ctx, otlptracehttp.WithEndpointURL(u.String()))
	if err != nil {
		return nil, err
	}
	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) { log.Warn("traces are not delivered; payments continue", "error", err) }))
	host, err := os.Hostname() // The nodes without an engine may all have the id 0.
	if err != nil {
		return nil, err
	}
	provider := sdk.NewTracerProvider(
		sdk.WithBatcher(client, sdk.WithBatchTimeout(time.Second)), sdk.WithIDGenerator(places{}), sdk.WithSampler(sdk.AlwaysSample()),
		sdk.WithResource(resource.NewSchemaless(
			attribute.String("service.name", "payhub"), attribute.String("service.version", version),
			attribute.String("service.instance.id", host+"/"+strconv.Itoa(nodeID)),
			attribute.String("host.name", host), attribute.Int("payhub.node_id", nodeID),
		)),
	)
	return &Exporter{provider, provider.Tracer("payhub")}, nil
}

// Close sends what is left.
func (e *Exporter) Close(ctx context.Context) error { return e.provider.Shutdown(ctx) }

var kinds = map[trace.Kind]oteltrace.SpanKind{
	trace.Server: oteltrace.SpanKindServer, trace.Client: oteltrace.SpanKindClient, trace.Consumer: oteltrace.SpanKindConsumer,
}

// Record is a trace.Recorder.
func (e *Exporter) Record(s trace.Span) {
	traceID, ok := traceIDOf(s.TraceID)
	if !ok {
		return
	}
	ctx := context.WithValue(context.Background(), placeKey{}, s.Context)
	if parent, ok := spanIDOf(s.ParentID); ok {
		ctx = oteltrace.ContextWithRemoteSpanContext(ctx, oteltrace.NewSpanContext(oteltrace.SpanContextConfig{
			TraceID: traceID, SpanID: parent, TraceFlags: oteltrace.FlagsSampled, Remote: true,
		}))
	}
	attributes := make([]attribute.KeyValue, 0, len(s.Attributes))
	for name, value := range s.Attributes {
		attributes = append(attributes, attribute.String(name, value))
	}
	_, span := e.tracer.Start(ctx, s.Name, oteltrace.WithSpanKind(kinds[s.Kind]), oteltrace.WithTimestamp(s.Start), oteltrace.WithAttributes(attributes...))
	if s.Failed {
		span.SetStatus(codes.Error, "")
	}
	span.End(oteltrace.WithTimestamp(s.End))
}

type placeKey struct{}

// places gives a span the ids that its place has already.
type places struct{}

// NewIDs implements sdk.IDGenerator.
func (p places) NewIDs(ctx context.Context) (oteltrace.TraceID, oteltrace.SpanID) {
	c, _ := ctx.Value(placeKey{}).(trace.Context)
	id, _ := traceIDOf(c.TraceID) // Record has checked it
	return id, p.NewSpanID(ctx, id)
}

// NewSpanID implements sdk.IDGenerator.
func (places) NewSpanID(ctx context.Context, _ oteltrace.TraceID) oteltrace.SpanID {
	c, _ := ctx.Value(placeKey{}).(trace.Context)
	id, _ := spanIDOf(c.SpanID)
	return id
}

func traceIDOf(text string) (id oteltrace.TraceID, ok bool) {
	n, err := hex.Decode(id[:], []byte(text))
	return id, err == nil && n == len(id)
}

func spanIDOf(text string) (id oteltrace.SpanID, ok bool) {
	n, err := hex.Decode(id[:], []byte(text))
	return id, err == nil && n == len(id)
}
