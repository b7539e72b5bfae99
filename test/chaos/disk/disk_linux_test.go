//go:build slow

package disk

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

// envSync makes the test a process that writes and syncs a file until its end, and says how each sync went.
const envSync = "DISK_TEST_SYNC"

func TestMain(m *testing.M) {
	if name := os.Getenv(envSync); name != "" {
		syncForEver(name)
	}
	m.Run()
}

func syncForEver(name string) {
	f, err := os.Create(name)
	if err != nil {
		fmt.Println(err)
		return
	}
	for {
		began := time.Now()
		_, err := f.WriteString("x")
		err = errors.Join(err, f.Sync())
		fmt.Println(time.Since(began).Milliseconds(), errors.Is(err, syscall.EIO))
		time.Sleep(5 * time.Millisecond)
	}
}

// Syncs of a running process fail and take long as they are told to, and are well again afterwards.
func TestInject(t *testing.T) {
	if err := InjectionMissing(); err != nil {
		t.Skip(err)
	}
	said, err := os.Create(filepath.Join(t.TempDir(), "said"))
	if err != nil {
		t.Fatal(err)
	}
	defer said.Close()
	c := exec.Command(os.Args[0])
	c.Env = append(os.Environ(), envSync+"="+filepath.Join(t.TempDir(), "file"))
	c.Stdout = said
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		c.Process.Kill()
		c.Wait()
	}()
	// await waits for a sync that takes at least delay or not, and fails or not. Any one sync may be slow on a busy disk.
	const delay = 200 * time.Millisecond
	await := func(what string, slow, eio bool) {
		t.Helper()
		before, err := os.ReadFile(said.Name())
		if err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, what, func() bool {
			text, _ := os.ReadFile(said.Name()) // a failure is retried
			for line := range strings.Lines(string(text[min(len(before), len(text)):])) {
				var ms int64
				var failed bool
				if n, _ := fmt.Sscan(line, &ms, &failed); n == 2 && failed == eio && ms >= delay.Milliseconds() == slow {
					return true
				}
			}
			return false
		})
	}
	for _, step := range []struct {
		how  string
		slow bool
		eio  bool
	}{{how: "error=EIO", eio: true}, {how: "delay_enter=" + delay.String(), slow: true}} {
		i, err := Inject(c.Process.Pid, Syncs, step.how)
		if err != nil {
			t.Skipf("strace cannot be used here: %v", err)
		}
		await("a sync with "+step.how, step.slow, step.eio)
		if err := i.End(); err != nil {
			t.Error(err)
		}
		await("a healthy sync after "+step.how, false, false)
	}
}

// A small disk is filled to where it is told to, and has room again.
func TestSmall(t *testing.T) {
	s, err := Mount(t.TempDir(), 8<<20)
	if err != nil {
		t.Skip(err)
	}
	defer func() {
		if err := s.Unmount(); err != nil {
			t.Error(err)
		}
	}()
	if err := s.Fill(1 << 20); err != nil {
		t.Fatal(err)
	}
	if free, err := s.Free(); err != nil || free > 1<<20 || free < 1<<20-8192 {
		t.Errorf("%d bytes are free: %v", free, err)
	}
	if err := s.Clear(); err != nil {
		t.Fatal(err)
	}
	if free, _ := s.Free(); free < 7<<20 {
		t.Errorf("%d bytes are free again", free)
	}
}
