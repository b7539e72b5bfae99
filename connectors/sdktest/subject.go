package sdktest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/secret"
)

// Subject is a connector under test: one job type, and what it takes to start it.
type Subject struct {
	JobType string
	// Variables are those of a job that the connector carries out with one effect; a JSON object. {work} in it stands for a number
	// that each piece of work has for itself, for connectors that find their key in the variables.
	Variables string
	Headers   map[string]string // of the job
	// Secret names the secret that the connector sends to its target; "" when it needs none.
	Secret string
	// Repeats says that the target takes a repeat under the same key for what it is, so that a request without an answer may be
	// sent again at once, and nobody need be asked.
	Repeats bool
	// Unknown is what the answer holds when nobody can say what became of the work, for connectors that leave it to the flow to
	// find out; "" for those whose jobs stay open until it is known.
	Unknown string
	// ReadOnly says that the job has no side effect. The kit then counts no effects, and injects its faults into the read, which a
	// custom target recognises with [API.Send]. The default target responds to any request.
	ReadOnly bool
	// AtMostOnce says that the target neither deduplicates nor can be queried. The kit then requires that no job is sent twice.
	AtMostOnce bool
	// Except are rows that have nothing to check at this connector, by name, with the reason.
	Except map[string]string
	// Start starts the connector and returns when it may be given jobs: [InProcess], [Command] or your own.
	Start func(Setup) (Process, error)
	// Target makes a fresh double; nil is a target that speaks [Payments].
	Target func() (Target, error)
}

// Setup is what a connector is started with.
type Setup struct {
	Gateway      string            // address of the gateway
	Target       Target            // what it calls
	CallTimeout  time.Duration     // when it gives a call of its target up
	Lease        time.Duration     // of its jobs
	RetryBackoff time.Duration     // before a job is tried again
	Secrets      map[string]string // values by name
	Log          io.Writer         // where everything goes that it logs or prints
}

// Options are the handler options of a Setup, for connectors of the Go SDK.
func (s Setup) Options() []sdk.HandlerOption {
	return []sdk.HandlerOption{
		sdk.Lease(s.Lease), sdk.Timeout(4 * s.CallTimeout),
		sdk.RetryBackoff(sdk.Backoff{Min: s.RetryBackoff, Max: 4 * s.RetryBackoff, Factor: 2}),
	}
}

// Environ is a Setup as environment variables, for connectors in processes of their own.
func (s Setup) Environ() []string {
	env := []string{
		"ZEEBE_ADDRESS=" + s.Gateway, "TARGET_URL=" + s.Target.URL(),
		fmt.Sprintf("CALL_TIMEOUT_MS=%d", s.CallTimeout.Milliseconds()), fmt.Sprintf("LEASE_MS=%d", s.Lease.Milliseconds()),
		fmt.Sprintf("RETRY_BACKOFF_MS=%d", s.RetryBackoff.Milliseconds()),
	}
	for name, value := range s.Secrets {
		env = append(env, "SECRET_"+name+"="+value)
	}
	return env
}

// Process is a connector that runs.
type Process interface {
	// Stop lets it finish what it does, and returns when it has ended.
	Stop() error
	// Kill ends it at once: nothing it does afterwards reaches the gateway.
	Kill()
}

// InProcess starts handlers of the Go SDK in this process.
func InProcess(handlers func(Setup) []sdk.Handler, options ...sdk.WorkerOption) func(Setup) (Process, error) {
	return func(s Setup) (Process, error) {
		w := &worker{ended: make(chan error, 1)}
		client, err := sdk.Dial(s.Gateway, sdk.WithLongPoll(300*time.Millisecond), sdk.WithGRPC(grpc.WithContextDialer(w.dial), grpc.WithUnaryInterceptor(w.call)))
		if err != nil {
			return nil, err
		}
		provider := secret.Func(func(_ context.Context, name string) (string, error) {
			if v, ok := s.Secrets[name]; ok {
				return v, nil
			}
			return "", fmt.Errorf("%w: %s", secret.ErrNotFound, name)
		})
		run := client.NewWorker(handlers(s), append([]sdk.WorkerOption{
			sdk.Logger(slog.New(slog.NewTextHandler(s.Log, &slog.HandlerOptions{Level: slog.LevelDebug}))), sdk.Name("kit"),
			sdk.Secrets(provider), sdk.DrainTimeout(5 * time.Second), sdk.PollInterval(50 * time.Millisecond),
			sdk.Reconnect(sdk.Backoff{Min: 5 * time.Millisecond, Max: 50 * time.Millisecond, Factor: 2}),
		}, options...)...)
		ctx, cancel := context.WithCancel(context.Background())
		w.cancel = cancel
		go func() {
			err := run.Run(ctx)
			w.ended <- errors.Join(err, client.Close())
		}()
		return w, nil
	}
}

// worker is a worker in this process whose connections can be cut.
type worker struct {
	cancel context.CancelFunc
	ended  chan error
	mu     sync.Mutex
	dead   bool
	open   []net.Conn
}

var errCut = errors.New("this worker was killed")

func (w *worker) dial(ctx context.Context, address string) (net.Conn, error) {
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.dead {
		_ = conn.Close()
		return nil, errCut
	}
	w.open = append(w.open, conn)
	return conn, nil
}

// call lets no call of a killed worker out, nor tried again.
func (w *worker) call(ctx context.Context, method string, request, answer any, conn *grpc.ClientConn, next grpc.UnaryInvoker, options ...grpc.CallOption) error {
	err := next(ctx, method, request, answer, conn, options...)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.dead && err != nil {
		return status.Error(codes.FailedPrecondition, errCut.Error())
	}
	return err
}

func (w *worker) Stop() error {
	w.cancel()
	err := <-w.ended
	w.ended <- nil // so that a second Stop does not wait
	return err
}

func (w *worker) Kill() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.dead = true
	for _, c := range w.open {
		_ = c.Close()
	}
	w.cancel()
}

// startTimeout only detects a hang: a JVM can take over half a minute to start on a busy machine.
const startTimeout = 2 * time.Minute

// Command starts a connector as a process: a program with its arguments in a folder. It gets the Setup as environment
// variables, must serve the gateway's jobs until SIGTERM, and print a line with the word "ready" when it does so.
func Command(dir string, environ []string, path string, arguments ...string) func(Setup) (Process, error) {
	return func(s Setup) (Process, error) {
		return CommandWith(dir, append(slices.Clone(environ), s.Environ()...), s.Log, path, arguments...)
	}
}

// CommandWith is Command with variables of your own in place of a Setup's; what the program prints goes to log.
func CommandWith(dir string, environ []string, log io.Writer, path string, arguments ...string) (Process, error) {
	c := exec.Command(path, arguments...)
	c.Dir = dir
	c.Env = append(os.Environ(), environ...)
	watch := &readiness{to: log, ready: make(chan struct{})}
	c.Stdout, c.Stderr = watch, watch
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // its children end with it
	if err := c.Start(); err != nil {
		return nil, err
	}
	p := &program{command: c, ended: make(chan struct{})}
	go func() {
		p.err = c.Wait()
		close(p.ended)
	}()
	select {
	case <-watch.ready:
		return p, nil
	case <-p.ended:
		return nil, fmt.Errorf("%s ended before it was ready: %w; its output:\n%s", path, p.err, watch.text())
	case <-time.After(startTimeout):
		p.Kill()
		return nil, fmt.Errorf("%s did not print \"ready\" within %v; its output:\n%s", path, startTimeout, watch.text())
	}
}

type program struct {
	command *exec.Cmd
	ended   chan struct{}
	err     error
	killed  atomic.Bool
}

func (p *program) Stop() error {
	_ = p.command.Process.Signal(syscall.SIGTERM) // it may have ended
	select {
	case <-p.ended:
	case <-time.After(15 * time.Second):
		p.Kill()
		return errors.New("the connector did not end within 15 s of SIGTERM")
	}
	if p.killed.Load() {
		return nil
	}
	return p.err
}

func (p *program) Kill() {
	p.killed.Store(true)
	_ = syscall.Kill(-p.command.Process.Pid, syscall.SIGKILL) // its own group; it may have ended
	<-p.ended
}

// readiness passes output on and notices the word ready.
type readiness struct {
	mu    sync.Mutex
	to    io.Writer
	all   bytes.Buffer
	ready chan struct{}
	said  bool
}

func (r *readiness) Write(text []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all.Write(text)
	if !r.said && bytes.Contains(r.all.Bytes(), []byte("ready")) {
		r.said = true
		close(r.ready)
	}
	return r.to.Write(text)
}

func (r *readiness) text() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.all.String()
}
