//go:build slow

package docs_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

const (
	// hangTimeout is the time of a page without its builds, which take any time on a busy machine with an empty cache.
	hangTimeout   = 8 * time.Minute
	watchInterval = 2 * time.Second
)

// hangs reports whether hangTimeout has passed outside builds before the context ends.
func hangs(ctx context.Context, building func() bool) bool {
	ticks := time.Tick(watchInterval)
	for left := hangTimeout; left > 0; {
		select {
		case <-ctx.Done():
			return false
		case <-ticks:
		}
		if !building() {
			left -= watchInterval
		}
	}
	return true
}

// buildTool matches /proc/PID/stat of a compiler or linker, and captures its process group. The name of gcc varies, but not that of cc1.
var buildTool = regexp.MustCompile(`^\d+ \((?:compile|link|asm|cgo|vet|cc1)\) \S \d+ (\d+) `)

func isBuilding(group int) bool {
	processes, _ := filepath.Glob("/proc/[0-9]*/stat") // The pattern is well-formed.
	return slices.ContainsFunc(processes, func(file string) bool {
		stat, _ := os.ReadFile(file) // The process may have ended.
		match := buildTool.FindSubmatch(stat)
		return match != nil && string(match[1]) == strconv.Itoa(group)
	})
}

func TestASlowBuildIsNoHang(t *testing.T) {
	for buildTime, want := range map[time.Duration]bool{0: true, 50 * time.Minute: true, 55 * time.Minute: false} {
		synctest.Test(t, func(t *testing.T) {
			page, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			built := time.Now().Add(buildTime)
			if got := hangs(page, func() bool { return time.Now().Before(built) }); got != want {
				t.Errorf("a page of one hour that builds for %v hangs: %t", buildTime, got)
			}
		})
	}
}

func TestACompilerIsSeenInItsProcessGroup(t *testing.T) {
	compiler := exec.Command("gcc", "-fsyntax-only", "-xc", "-")
	compiler.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	source, err := compiler.StdinPipe()
	if err == nil {
		err = compiler.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the compiler is seen", func() bool { return isBuilding(compiler.Process.Pid) })
	source.Close()
	if err := compiler.Wait(); err != nil {
		t.Fatal(err)
	}
	if isBuilding(compiler.Process.Pid) {
		t.Error("the compiler is seen after its end")
	}
}
