//go:build slow

// Package docs_test runs the commands of the README, the tutorials and the guides, each page against a fresh payhub dev.
//
//   - A page's `sh` blocks run in order in one `bash -euo pipefail`, in an empty directory. `payhub` is on the `PATH`, and
//     `$REPO` is the checkout.
//   - A `text` block directly after an `sh` block is its expected output. The lines must appear in order, and `…` matches anything.
//   - `<!-- not run: REASON -->` on the line before a block skips it.
//   - `127.0.0.1:8080`, `:26500` and `:9600` point to the test's hub. Any other `127.0.0.1:PORT` becomes a free port. Background jobs
//     are killed at the end.
//   - Lists lag behind the log, so wait with `Prefer: wait`, `--watch` or `--wait`, not `sleep`.
//
// The blocks of the guides have placeholders and need a state, so the guide NAME.md has a script, testdata/NAME.sh.
// It starts the hub, makes the state, and runs each block with `block 'A PART OF ITS TEXT'`. testdata/lib.sh has its other functions.
// A guide that starts its own hub and has no placeholders is listed in plainGuides instead.
package docs_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

var (
	shellBlock = regexp.MustCompile("(?ms)^( *<!-- not run: [^\n]+ -->\n)?( *)```sh\n(.*?)^ *```\n(?:\n *```text\n(.*?)^ *```\n)?")
	loopback   = regexp.MustCompile(`127\.0\.0\.1:[1-9]\d*`)
)

// otherPages run as the tutorials do. A block that needs a real counterpart or an installation is marked as not run.
var otherPages = []string{"README.md"}

// step is a block of commands and the output that the page shows for it.
type step struct{ commands, output string }

func steps(page string) (found []step) {
	for _, match := range shellBlock.FindAllStringSubmatch(page, -1) {
		if match[1] == "" {
			commands := strings.ReplaceAll("\n"+match[3], "\n"+match[2], "\n")[1:] // A block in a list is indented.
			found = append(found, step{commands, match[4]})
		}
	}
	return found
}

// shows reports whether got contains the lines of want in order. "…" matches anything.
func shows(got, want string) bool {
	for _, part := range strings.FieldsFunc(want, func(r rune) bool { return r == '\n' || r == '…' }) {
		var found bool
		if _, got, found = strings.Cut(got, strings.TrimSpace(part)); !found {
			return false
		}
	}
	return true
}

func TestCommandsOfReadmeAndTutorialsRun(t *testing.T) {
	pages, err := filepath.Glob(filepath.Join(dev.Root(), "docs", "tutorials", "*.md"))
	if err != nil || len(pages) == 0 {
		t.Fatalf("found no tutorials: %v", err)
	}
	for _, page := range otherPages {
		pages = append(pages, filepath.Join(dev.Root(), page))
	}
	for _, file := range pages {
		t.Run(filepath.Base(file), func(t *testing.T) {
			page, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			hub := dev.Start(t, "")
			run(t, hub, steps(portsOf(hub).move(t, string(page))))
		})
	}
}

// ports maps the loopback addresses of a page to those of its test.
type ports map[string]string

const (
	defaultHTTP       = "127.0.0.1:8080"
	defaultGRPC       = "127.0.0.1:26500"
	defaultManagement = "127.0.0.1:9600"
)

func portsOf(hub *dev.Process) ports {
	return ports{defaultHTTP: hub.Addresses.HTTP, defaultGRPC: hub.Addresses.GRPC, defaultManagement: hub.Addresses.Management}
}

// move replaces each loopback address in text. A new one gets a free port.
func (moved ports) move(t *testing.T, text string) string {
	return loopback.ReplaceAllStringFunc(text, func(address string) string {
		if moved[address] == "" {
			free, err := freeport.Address("127.0.0.1")
			if err != nil {
				t.Fatal(err)
			}
			moved[address] = free
		}
		return moved[address]
	})
}

// run executes all steps in one shell, so that they share variables and the working directory.
func run(t *testing.T, hub *dev.Process, all []step) {
	if len(all) == 0 {
		t.Fatal("the page has no sh block to run")
	}
	scratch := t.TempDir()
	if err := os.Symlink(dev.Binary(t), filepath.Join(scratch, "payhub")); err != nil {
		t.Fatal(err)
	}
	var script strings.Builder
	for i, s := range all {
		fmt.Fprintf(&script, "{\n%s} >'%s/%d' 2>&1\n", s.commands, scratch, i)
	}
	failure := runShell(t, scratch, script.String(), portsOf(hub))
	var last string
	for i, s := range all {
		got, err := os.ReadFile(fmt.Sprintf("%s/%d", scratch, i))
		if err != nil {
			break // the shell stopped before this step
		}
		last = s.check(t, got)
	}
	if failure != nil {
		t.Errorf("the shell failed (%v); its last step was:\n%s", failure, last)
	}
}

// check compares a step's output with the page, and returns a transcript.
func (s step) check(t *testing.T, got []byte) string {
	transcript := fmt.Sprintf("%sprinted:\n%s", s.commands, got)
	if !shows(string(got), s.output) {
		t.Errorf("%s\nthe page shows:\n%s", transcript, s.output)
	}
	return transcript
}

// runShell runs a script in an empty directory, with the folder bin first on the PATH.
func runShell(t *testing.T, bin, script string, moved ports) error {
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	shell := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	shell.Dir = t.TempDir()
	shell.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "PAYHUB_") || strings.HasPrefix(v, "ZEEBE_") }),
		"PATH="+bin+":"+os.Getenv("PATH"), "REPO="+dev.Root(), "no_proxy=127.0.0.1,"+cmp.Or(os.Getenv("no_proxy"), os.Getenv("NO_PROXY")),
		"PAYHUB_ADDRESS="+moved.move(t, defaultGRPC), "PAYHUB_HTTP_ADDRESS="+moved.move(t, defaultHTTP),
		"PAYHUB_MANAGEMENT_ADDRESS="+moved.move(t, defaultManagement))
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		if hangs(ctx, func() bool { return isBuilding(shell.Process.Pid) }) {
			cancel(fmt.Errorf("it has run for %v, apart from its builds", hangTimeout))
		}
	}()
	failure := errors.Join(shell.Wait(), context.Cause(ctx))
	_ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) // background jobs of the page, if any
	return failure
}

func TestStepsArePairedWithTheirOutput(t *testing.T) {
	page := "<!-- not run: blocks -->\n```sh\npayhub dev\n```\n\n```sh\na\n```\n\n```text\nA\n```\n\n```sh\nb\n```\n\nProse.\n\n```text\nB\n```\n"
	page += "\n1. A list.\n\n   ```sh\n   c\n     d\n   ```\n\n   <!-- not run: blocks -->\n   ```sh\n   e\n   ```\n"
	if got, want := steps(page), []step{{"a\n", "A\n"}, {"b\n", ""}, {"c\n  d\n", ""}}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	for want, match := range map[string]bool{"": true, "one…three": true, "one\nfour": true, "four\none": false, "five": false} {
		if shows("one two three\nfour\n", want) != match {
			t.Errorf("shows(%q) is not %t", want, match)
		}
	}
}
