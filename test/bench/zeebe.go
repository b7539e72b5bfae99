package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/payhub/payhub/internal/platform/freeport"
)

// startZeebe starts one durable Zeebe broker with one partition, and returns it with its address.
func (b *bench) startZeebe(ctx context.Context, m model) (*process, string, error) {
	base, err := freePorts(4)
	if err != nil {
		return nil, "", err
	}
	data, err := os.MkdirTemp(b.folder, "zeebe-")
	if err != nil {
		return nil, "", err
	}
	p, err := b.start(filepath.Join(b.shared, "oracle", "run"), filepath.Join(data, "log"), []string{"DIR=" + data, fmt.Sprintf("BASE=%d", base)}, "broker")
	if err != nil {
		return nil, "", err
	}
	address := fmt.Sprintf("127.0.0.1:%d", base)
	// READY comes before the partition has a leader; the first accepted deployment proves that it has one.
	err = p.until(ctx, 5*time.Minute, "deployment to Zeebe", func() bool {
		text, _ := os.ReadFile(p.log) // not written yet means not ready
		return strings.Contains(string(text), "READY grpc=") && b.load.deploy(ctx, address, m) == nil
	})
	if err != nil {
		p.stop(syscall.SIGKILL)
		return nil, "", err
	}
	return p, address, nil
}

// warmed repeats a load until the JVM has compiled it: until two windows in a row do not beat the best rate by 5 %. It returns the
// best window.
func warmed(load variant) (best result, err error) {
	const mostWindows = 30
	for windows, flat := 0, 0; flat < 2; windows++ {
		if windows == mostWindows {
			return best, fmt.Errorf("the rate of Zeebe still rises after %d windows", windows)
		}
		r, err := load()
		if err != nil {
			return best, err
		}
		if flat++; r.perSecond > 1.05*best.perSecond {
			flat = 0
		}
		if r.perSecond > best.perSecond {
			best = r
		}
	}
	return best, nil
}

// freePorts finds consecutive ports that are free on loopback and gives the first.
func freePorts(count int) (first int, _ error) {
	for have := 0; have < count; have++ {
		port, err := freeport.Port()
		if err != nil {
			return 0, err
		}
		if port != first+have {
			first, have = port, 0
		}
	}
	return first, nil
}
