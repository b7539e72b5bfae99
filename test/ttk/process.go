package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"
)

// process is a program that runs beside the suite.
type process struct {
	name string
	cmd  *exec.Cmd
	done chan struct{} // closed when it has ended
	log  *buffer
}

// buffer keeps what a program says.
type buffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

// Write takes output.
func (b *buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

// tail is its end.
func (b *buffer) tail(n int) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	text := b.text.Bytes()
	return string(text[max(len(text)-n, 0):])
}

// startProcess starts a program; the kernel ends it with the suite.
func startProcess(name, dir string, env []string, program string, arguments ...string) (*process, error) {
	p := &process{name: name, cmd: exec.Command(program, arguments...), done: make(chan struct{}), log: &buffer{}}
	p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr = dir, p.log, p.log
	for _, pair := range os.Environ() {
		if !strings.HasPrefix(pair, "PAYHUB_") { // settings of payhub, or names that it does not know
			p.cmd.Env = append(p.cmd.Env, pair)
		}
	}
	p.cmd.Env = append(p.cmd.Env, env...)
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		defer close(p.done)
		_ = p.cmd.Wait() // whoever waits for it sees that it is gone
	}()
	return p, nil
}

// await asks until ready says so.
func (p *process) await(ctx context.Context, most time.Duration, ready func() bool) error {
	end := time.After(most)
	for {
		if ready() {
			return nil
		}
		select {
		case <-p.done:
			return fmt.Errorf("%s ended while it started:\n%s", p.name, p.log.tail(4000))
		case <-end:
			return fmt.Errorf("%s is not ready after %s:\n%s", p.name, most, p.log.tail(4000))
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// stop ends it, gently at first.
func (p *process) stop() {
	_ = p.cmd.Process.Signal(syscall.SIGTERM) // it may have ended
	select {
	case <-p.done:
	case <-time.After(12 * time.Second):
		_ = p.cmd.Process.Kill()
		<-p.done
	}
}

// call sends a request and reads the whole answer.
func call(ctx context.Context, method, url string, header http.Header, body []byte) (int, []byte, error) {
	r, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	for name, values := range header {
		r.Header[name] = values
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, nil, err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if answer.StatusCode == http.StatusTooManyRequests { // load is shed while an fsync is slow
		time.Sleep(200 * time.Millisecond)
		return call(ctx, method, url, header, body)
	}
	return answer.StatusCode, text, err
}
