package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

// options are the flags.
type options struct {
	only, binary, releaseBinary, data string
	history                           string
	quick, noZeebe, alone, profile    bool
	runs, waiting, rows, finished     int
	aged, stored                      int
	soak, usualWindow, timeout        time.Duration
}

// bench is one run: what is measured, with what, and the results so far.
type bench struct {
	options
	root   string // of the repository
	folder string // everything this run writes; deleted at the end
	load   loader
	shared string // the folder with the baselines and their load generator; empty without it
	table  table
}

// newBench builds what is measured and measures the disk.
func newBench(ctx context.Context, o options) (*bench, error) {
	b := &bench{options: o}
	out, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}").Output()
	if err != nil {
		return nil, fmt.Errorf("find the repository: %w (run it inside the payhub repository)", err)
	}
	b.root = strings.TrimSpace(string(out))
	if err := os.MkdirAll(b.data, 0o755); err != nil {
		return nil, err
	}
	if b.folder, err = os.MkdirTemp(b.data, "payhub-bench-"); err != nil {
		return nil, err
	}
	if err := b.prepare(ctx); err != nil {
		b.close()
		return nil, err
	}
	return b, nil
}

// prepare builds the server and the generator, and looks at disk and machine.
func (b *bench) prepare(ctx context.Context) error {
	if b.binary == "" {
		b.binary = filepath.Join(b.folder, "payhub")
		if err := b.build(ctx, b.root, b.binary, "./cmd/payhub"); err != nil {
			return err
		}
	}
	b.load = ownLoad{}
	shared := filepath.Join(b.root, "..", "shared")
	if _, err := os.Stat(filepath.Join(shared, "load", "main.go")); err != nil || b.alone {
		b.say("../shared is absent or not wanted: payhub is measured with this program's generator, without Zeebe and the spike")
	} else {
		generator, err := b.buildCopy(ctx, filepath.Join(shared, "load"))
		if err != nil {
			return err
		}
		b.shared, b.load = shared, sharedLoad{generator, b.say}
	}
	return b.measureDisk()
}

// build compiles a Go program.
func (b *bench) build(ctx context.Context, folder, binary, target string) error {
	c := exec.CommandContext(ctx, "go", "build", "-o", binary, target)
	c.Dir = folder
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", target, err, out)
	}
	return nil
}

// close deletes what the run wrote.
func (b *bench) close() { os.RemoveAll(b.folder) }

// say writes progress to standard error: the table alone goes to standard output.
func (b *bench) say(format string, args ...any) {
	fmt.Fprintf(os.Stderr, time.Now().Format("15:04:05 ")+format+"\n", args...)
}

// defaultWindow is the duration of a usual measurement.
const defaultWindow = 10 * time.Second

// window scales a duration by -window, and shortens it in a quick run. Load generators count in whole seconds.
func (b *bench) window(d time.Duration) time.Duration {
	d = max(time.Duration(float64(d)*float64(b.usualWindow)/float64(defaultWindow)).Round(time.Second), time.Second)
	if b.quick {
		return max(d/4, 3*time.Second)
	}
	return d
}

// size makes a count ten times smaller in a quick run.
func (b *bench) size(n int) int {
	if b.quick {
		return n / 10
	}
	return n
}

// machine says what else runs: figures of a busy machine are worth less.
func machine() string {
	load, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return fmt.Sprintf("%d cores", runtime.NumCPU())
	}
	return fmt.Sprintf("%d cores, load average %s", runtime.NumCPU(), strings.Join(strings.Fields(string(load))[:3], " "))
}
