// Package serve makes a program of handlers: [Main] is all that a connector's main function needs. What the program is
// told, it is told by environment variables:
//
//	ZEEBE_ADDRESS      the gateway; default 127.0.0.1:26500
//	TARGET_URL         what the connector calls
//	CALL_TIMEOUT_MS    when it gives a call up; default 10000
//	LEASE_MS           of its jobs; default 30000
//	RETRY_BACKOFF_MS   before a job is tried again, growing; default 1000
//	SECRET_NAME        the value of {{secrets.NAME}}
//	SECRETS_DIR        a folder with a file per secret, when the environment has none of the name
//	LISTEN             address for /health and /metrics; default none
//	LOG_LEVEL          debug, info, warn or error; default info
//
// With the arguments "describe DIR" it writes the element template, the page and the schemas of each handler into a folder
// instead; with "compare DIR" it says what has changed since then that breaks processes (see package schema), and fails.
package serve

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/cassette"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/connectors/sdk/trace"
)

// Connector is a program's content.
type Connector struct {
	Name     string
	Limits   limit.Limits // of each host that it calls
	Handlers func(Settings) []sdk.Handler
}

// Settings are what the handlers need to know.
type Settings struct {
	Target       string // base URL
	CallTimeout  time.Duration
	Lease        time.Duration
	RetryBackoff time.Duration
	HTTP         *http.Client // with trace, limits and cassettes
}

// Options are the handler options of the settings.
func (s Settings) Options() []sdk.HandlerOption {
	return []sdk.HandlerOption{
		sdk.Lease(s.Lease), sdk.Timeout(4 * s.CallTimeout),
		sdk.RetryBackoff(sdk.Backoff{Min: s.RetryBackoff, Max: 60 * s.RetryBackoff, Factor: 2}),
	}
}

// Main serves the connector until SIGTERM or SIGINT and ends the process: with 0 after a graceful end.
func Main(c Connector) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	err := Run(ctx, c, os.Args[1:], os.LookupEnv, os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", c.Name, err)
		os.Exit(1)
	}
}

// Run is Main without the process: it ends with ctx. It prints a line with the word ready once jobs are taken.
func Run(ctx context.Context, c Connector, args []string, env func(string) (string, bool), out io.Writer) error {
	e := environment{env: env}
	settings := Settings{
		Target: e.text("TARGET_URL", ""), CallTimeout: e.ms("CALL_TIMEOUT_MS", 10*time.Second),
		Lease: e.ms("LEASE_MS", 30*time.Second), RetryBackoff: e.ms("RETRY_BACKOFF_MS", time.Second),
	}
	log := slog.New(sdk.Masking(slog.NewTextHandler(out, &slog.HandlerOptions{Level: e.level()})))
	if e.err != nil {
		return e.err
	}
	seen := &secret.Redactor{}
	transport, err := cassette.FromEnv(limit.Transport(limit.New(limit.Same(c.Limits)), nil), seen)
	if err != nil {
		return err
	}
	settings.HTTP = &http.Client{Transport: trace.Transport(transport)}
	handlers := c.Handlers(settings)
	switch {
	case len(args) == 2 && args[0] == "describe":
		return Describe(handlers, args[1])
	case len(args) == 2 && args[0] == "compare":
		return compare(handlers, args[1])
	case len(args) > 0:
		return errors.New(`expected no arguments, "describe DIR" or "compare DIR"`)
	}
	client, err := sdk.DialEnvironment(func(name string) string { return e.text(name, "") })
	if err != nil {
		return err
	}
	defer client.Close()
	registry := prometheus.NewRegistry()
	metrics, err := sdk.NewMetrics(registry)
	if err != nil {
		return err
	}
	worker := client.NewWorker(handlers, sdk.Logger(log), sdk.Observe(metrics), sdk.Secrets(e.secrets()), sdk.Redact(seen))
	if address := e.text("LISTEN", ""); address != "" {
		end, err := listen(address, worker, registry, log)
		if err != nil {
			return err
		}
		defer end()
	}
	fmt.Fprintf(out, "%s is ready\n", c.Name)
	return worker.Run(ctx)
}

// listen serves health and metrics until end is called.
func listen(address string, worker *sdk.Worker, registry *prometheus.Registry, log *slog.Logger) (end func(), err error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.Handle("GET /health", worker.Health())
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			log.Error("health and metrics are no longer served", "error", err)
		}
	}()
	log.Info("health and metrics", "address", listener.Addr().String())
	return func() { _ = server.Close(); <-ended }, nil
}

// environment reads variables and keeps the first error.
type environment struct {
	env func(string) (string, bool)
	err error
}

func (e *environment) text(name, standard string) string {
	if v, ok := e.env(name); ok && v != "" {
		return v
	}
	return standard
}

func (e *environment) ms(name string, standard time.Duration) time.Duration {
	text := e.text(name, "")
	if text == "" {
		return standard
	}
	n, err := strconv.Atoi(text)
	if (err != nil || n <= 0) && e.err == nil {
		e.err = fmt.Errorf("%s is %q, and must be a number of milliseconds", name, text)
	}
	return time.Duration(n) * time.Millisecond
}

func (e *environment) level() (l slog.Level) {
	text := e.text("LOG_LEVEL", "info")
	if err := l.UnmarshalText([]byte(text)); err != nil && e.err == nil {
		e.err = fmt.Errorf("LOG_LEVEL is %q, and must be debug, info, warn or error", text)
	}
	return l
}

func (e *environment) secrets() secret.Provider {
	p := secret.Func(func(_ context.Context, name string) (string, error) {
		if v, ok := e.env("SECRET_" + name); ok {
			return v, nil
		}
		return "", fmt.Errorf("%w: the variable SECRET_%s is not set", secret.ErrNotFound, name)
	})
	if dir := e.text("SECRETS_DIR", ""); dir != "" {
		return secret.First(p, secret.Folder(dir))
	}
	return p
}
