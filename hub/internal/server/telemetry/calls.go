package telemetry

import (
	"context"
	"net/http"
	"path"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
)

// callMetrics count the calls that a node serves.
type callMetrics struct {
	grpc  *prometheus.CounterVec
	http  *prometheus.HistogramVec
	known sync.Map // grpcCall → prometheus.Counter
}

type grpcCall struct {
	method string // /service/method
	code   uint32
}

func newCallMetrics(r prometheus.Registerer) *callMetrics {
	m := &callMetrics{
		grpc: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "grpc_server_handled_total", Help: "gRPC calls that have ended.",
		}, []string{"grpc_service", "grpc_method", "grpc_code"}),
		http: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "payhub_http_request_duration_seconds", Help: "How long HTTP requests took.",
			Buckets: []float64{0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10},
		}, []string{"endpoint", "code"}),
	}
	r.MustRegister(m.grpc, m.http)
	return m
}

// GRPCOptions make a gRPC server count its calls. Counters are cached, so a call allocates nothing.
func (t *Telemetry) GRPCOptions() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.ChainUnaryInterceptor(t.CountCall),
		grpc.ChainStreamInterceptor(t.CountStream),
	}
}

// CountStream is the stream interceptor of GRPCOptions.
func (t *Telemetry) CountStream(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
	err := handler(service, stream)
	t.calls.ended(info.FullMethod, err)
	return err
}

// CountCall is the unary interceptor of GRPCOptions.
func (t *Telemetry) CountCall(ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
	response, err := handler(ctx, request)
	t.calls.ended(info.FullMethod, err)
	return response, err
}

func (m *callMetrics) ended(method string, err error) {
	call := grpcCall{method, uint32(status.Code(err))}
	c, ok := m.known.Load(call)
	if !ok {
		c = m.grpc.WithLabelValues(path.Dir(method)[1:], path.Base(method), status.Code(err).String())
		m.known.Store(call, c)
	}
	c.(prometheus.Counter).Inc()
}

// endpointKey is the context key of a request's route pattern.
type endpointKey struct{}

// serve measures requests by route pattern, because paths contain ids.
func (m *callMetrics) serve(next *http.ServeMux) http.Handler {
	measured := promhttp.InstrumentHandlerDuration(m.http, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, pattern := next.Handler(r)
		*r.Context().Value(endpointKey{}).(*string) = pattern
		next.ServeHTTP(w, r)
	}), promhttp.WithLabelFromCtx("endpoint", func(ctx context.Context) string { return *ctx.Value(endpointKey{}).(*string) }))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		measured.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), endpointKey{}, new(string))))
	})
}
