package oracle

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/payhub/payhub/engine/coretest"
	"github.com/payhub/payhub/internal/platform/freeport"
)

// ErrAbsent is returned by Start where no Zeebe is there to compare with.
var ErrAbsent = errors.New("no Zeebe to compare with: set PAYHUB_ORACLE to the program that runs it")

var errNotExtended = errors.New("this oracle has no POST /command, which user task steps need")

// Server is a running Zeebe engine.
type Server struct {
	GRPC    string // address of the gateway
	control string // base URL
	process *exec.Cmd
}

// Program returns the path of the program that runs Zeebe, for a repository at root.
func Program(root string) string {
	if path := os.Getenv("PAYHUB_ORACLE"); path != "" {
		return path
	}
	return filepath.Join(root, "..", "shared", "oracle", "run")
}

// Start starts Zeebe's engine on two free ports and waits until it serves; ErrAbsent if the program is not there.
func Start(program string) (*Server, error) {
	if _, err := os.Stat(program); err != nil {
		return nil, fmt.Errorf("%w (looked at %s)", ErrAbsent, program)
	}
	grpc, err := freeport.Port()
	if err != nil {
		return nil, err
	}
	control, err := freeport.Port()
	if err != nil {
		return nil, err
	}
	s := &Server{
		GRPC: fmt.Sprintf("127.0.0.1:%d", grpc), control: fmt.Sprintf("http://127.0.0.1:%d", control),
		process: exec.Command(program, "engine", strconv.Itoa(grpc), strconv.Itoa(control)),
	}
	// An engine ends before the JVM's optimising compiler pays off.
	s.process.Env = append(os.Environ(), "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
	s.process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := s.process.StdoutPipe()
	if err != nil {
		return nil, err
	}
	s.process.Stderr = s.process.Stdout
	if err := s.process.Start(); err != nil {
		return nil, err
	}
	patience := time.AfterFunc(5*time.Minute, func() { _ = out.Close() }) // the first start may fetch what it needs
	defer patience.Stop()
	if said, ready := waitReady(out); !ready {
		return nil, errors.Join(fmt.Errorf("%s did not become ready; it said:\n%s", program, said), s.Close())
	}
	return s, nil
}

// waitReady reads what the engine says until it is ready or cannot become so. When its main thread fails, the JVM lives on by the others.
func waitReady(out io.Reader) (said string, ready bool) {
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "READY") {
			go func() { _, _ = io.Copy(io.Discard, out) }() // ends with the process
			return said, true
		}
		said += lines.Text() + "\n"
		if strings.Contains(lines.Text(), `Exception in thread "main"`) {
			break
		}
	}
	return said, false
}

// Close stops the engine.
func (s *Server) Close() error {
	err := s.process.Process.Kill()
	_ = s.process.Wait() // it ends with the signal we sent: no news
	http.DefaultClient.CloseIdleConnections()
	return err
}

// Move moves the engine's clock forward and does not wait: workers that ask for jobs all the time leave it no idle moment.
func (s *Server) Move(by time.Duration) error { return s.post("/clock", by.Milliseconds()) }

// Advance moves the engine's clock forward and waits until what became due is done.
func (s *Server) Advance(by time.Duration) error {
	if err := s.Move(by); err != nil {
		return err
	}
	if err := s.Idle(); err != nil {
		return err
	}
	// The engine looks for what is due on a timer of its own: it may have been idle only because it had not looked yet.
	time.Sleep(100 * time.Millisecond)
	return s.Idle()
}

// Idle waits until the engine has nothing left to do.
func (s *Server) Idle() error { return s.post("/idle", 60_000) }

func (s *Server) post(path string, n int64) error {
	answer, err := http.Post(fmt.Sprintf("%s%s?ms=%d", s.control, path, n), "", nil)
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	if answer.StatusCode == http.StatusNotFound {
		return errNotExtended
	}
	if answer.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(answer.Body)
		return fmt.Errorf("%s: %s: %s", path, answer.Status, text)
	}
	return nil
}

// Records returns the records from an index on.
func (s *Server) Records(from int) ([]coretest.Record, error) {
	answer, err := http.Get(fmt.Sprintf("%s/records?from=%d", s.control, from))
	if err != nil {
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }()
	decoder := json.NewDecoder(answer.Body)
	decoder.UseNumber()
	var out []coretest.Record
	for {
		var r coretest.Record
		switch err := decoder.Decode(&r); {
		case errors.Is(err, io.EOF):
			return out, nil
		case err != nil:
			return nil, err
		}
		out = append(out, r)
	}
}
