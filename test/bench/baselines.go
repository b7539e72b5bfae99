package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// releaseCommit is the last release.
const releaseCommit = "bdbd59ee"

// maxCPURatio is how much CPU a payment may take, against one on the last release.
const maxCPURatio = 1.1

// release returns a bench that measures the last release in place of this tree. Its figures are not printed.
func (b *bench) release(ctx context.Context) (*bench, error) {
	if b.releaseBinary == "" {
		source := filepath.Join(b.folder, "release")
		for _, command := range [][]string{{"clone", "--quiet", "--shared", "--no-checkout", b.root, source}, {"-C", source, "checkout", "--quiet", releaseCommit}} {
			if out, err := exec.CommandContext(ctx, "git", command...).CombinedOutput(); err != nil {
				return nil, fmt.Errorf("check out %s: %w (fetch the history, or pass -release)\n%s", releaseCommit, err, out)
			}
		}
		binary := filepath.Join(source, "payhub")
		if err := b.build(ctx, source, binary, "./cmd/payhub"); err != nil {
			return nil, err
		}
		b.releaseBinary = binary
	}
	other := *b
	other.binary, other.profile, other.table = b.releaseBinary, false, table{}
	return &other, nil
}

// againstRelease measures this tree and the last release in turns.
func (b *bench) againstRelease(ctx context.Context, measure func(*bench) (result, error)) (now, released result, err error) {
	release, err := b.release(ctx)
	if err != nil {
		return now, released, err
	}
	r, err := b.inTurns(func() (result, error) { return measure(b) }, func() (result, error) { return measure(release) })
	if err != nil {
		return now, released, err
	}
	return r[0], r[1], nil
}

// buildCopy builds the program in a folder that may be read-only.
func (b *bench) buildCopy(ctx context.Context, source string) (binary string, err error) {
	folder := filepath.Join(b.folder, filepath.Base(source))
	if err := os.CopyFS(folder, os.DirFS(source)); err != nil {
		return "", err
	}
	binary = filepath.Join(folder, "program")
	return binary, b.build(ctx, folder, binary, ".")
}

// spike returns the variant that runs a load on the spike: payhub's design with one hard-wired process, and so its upper bound.
func (b *bench) spike(ctx context.Context, w work) (variant, error) {
	binary, err := b.buildCopy(ctx, filepath.Join(b.shared, "peers", "spike"))
	return func() (result, error) {
		port, err := freePorts(4)
		if err != nil {
			return result{}, err
		}
		data, err := os.MkdirTemp(b.folder, "spike-")
		if err != nil {
			return result{}, err
		}
		defer os.RemoveAll(data)
		p, err := b.start(binary, filepath.Join(data, "log"), nil, "-dir", filepath.Join(data, "data"), "-doc", "-port", strconv.Itoa(port))
		if err != nil {
			return result{}, err
		}
		defer p.stop(syscall.SIGKILL)
		if err := p.until(ctx, time.Minute, "ready of the spike", func() bool { return strings.Contains(p.tail(), "ready") }); err != nil {
			return result{}, err
		}
		w.address, w.servers, w.model.file = fmt.Sprintf("127.0.0.1:%d", port), []*process{p}, "" // it takes no deployments
		return b.load.run(ctx, w)
	}, err
}
