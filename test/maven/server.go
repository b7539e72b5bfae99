package maven

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/test/chaos/fleet"
)

// Server is a program that serves HTTP on loopback for a test, in a folder of its own.
type Server struct {
	folder  string
	process *os.Process
	ended   chan struct{} // closed when the process has ended
}

// startTimeout is how long a server may take until it serves.
const startTimeout = 10 * time.Minute

// Serve starts a server and returns when its address answers 200. prepare fills the folder that it gets and gives the command and the address.
func Serve(ctx context.Context, name string, prepare func(folder string) (command *exec.Cmd, url string, err error)) (*Server, error) {
	folder, err := os.MkdirTemp("", "payhub-"+name+"-")
	if err != nil {
		return nil, err
	}
	s := &Server{folder: folder, ended: make(chan struct{})}
	command, url, err := prepare(folder)
	if err == nil {
		err = s.run(command)
	}
	if err == nil {
		err = s.wait(ctx, url)
	}
	if err != nil {
		_ = s.Stop() // why it did not start counts more
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return s, nil
}

func (s *Server) log() string { return filepath.Join(s.folder, "log") }

func (s *Server) run(command *exec.Cmd) error {
	out, err := os.Create(s.log())
	if err != nil {
		return err
	}
	defer out.Close()
	command.Stdout, command.Stderr, command.Dir = out, out, s.folder
	command.SysProcAttr = fleet.DieWithParent()
	if err := command.Start(); err != nil {
		return err
	}
	s.process = command.Process
	go func() {
		_ = command.Wait() // that it ended is what counts; its log says why
		close(s.ended)
	}()
	return nil
}

// wait returns when the server answers.
func (s *Server) wait(ctx context.Context, url string) error {
	for deadline := time.After(startTimeout); ; {
		if answer, err := http.Get(url); err == nil {
			answer.Body.Close()
			if answer.StatusCode == http.StatusOK {
				return nil
			}
		}
		why := ""
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-s.ended:
			why = "it ended before it served"
		case <-deadline:
			why = fmt.Sprintf("it does not serve after %v", startTimeout)
		case <-time.After(100 * time.Millisecond):
			continue
		}
		text, _ := os.ReadFile(s.log())
		return fmt.Errorf("%s:\n%s", why, text)
	}
}

// Stop ends the server and deletes its folder.
func (s *Server) Stop() error {
	if s.process != nil {
		_ = s.process.Kill() // an error says that it has ended
		<-s.ended
	}
	return os.RemoveAll(s.folder)
}
