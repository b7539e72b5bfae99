//go:build slow

package production

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"

	"github.com/payhub/payhub/internal/testkit"
)

// mockSupervisor passes a verb and a node to the test through the output of the leading command, and waits until that is done.
const mockSupervisor = `done=$(mktemp -u "$(dirname "$0")/done.XXXXXX")
echo "supervisor: $1 $2 $done" >&2
until [ -e "$done" ] || [ ! -e "$0" ]; do sleep 0.05; done`

var (
	supervision = regexp.MustCompile(`^supervisor: (\w+) (\d+) (\S+)$`)
	approval    = regexp.MustCompile(`payhub action approve (` + uuid.String() + `)`)
)

// chore is a block of a guide that ends with payhub cluster upgrade, restart or restore.
type chore struct {
	as, script string
	// killAt has parts of lines. At each in turn, the command is killed and run again.
	killAt []string
	// approve has the approver's commands.
	approve string
	// around may be nil. It wraps each request to the supervisor.
	around func(id int, supervise func())
}

func (s *site) mock(name, script string) {
	must(s.t, os.WriteFile(filepath.Join(s.bin, name), []byte("#!/bin/sh -eu\n"+script+"\n"), 0o755))
}

// withFlags adds flags to the last command of a block, and those that the site's target needs.
func (s *site) withFlags(block, flags string) string {
	return strings.TrimSpace(block) + " " + s.choreFlags + " " + flags
}

// lead runs a chore to its end, and acts as its supervisor and its approver. It returns the output of all runs.
func (s *site) lead(c chore) string {
	s.t.Helper()
	reader, writer, err := os.Pipe()
	must(s.t, err)
	defer reader.Close()
	defer writer.Close()
	lines := make(chan string, 10_000) // The reader must not wait for a test that has failed.
	go func() {
		for scanner := bufio.NewScanner(reader); scanner.Scan(); {
			lines <- scanner.Text()
		}
	}()
	var out strings.Builder
	defer func() { s.t.Log("\n" + out.String()) }()
	const ended, killed = "the command has ended: ", "signal: killed"
	var leader *os.Process
	start := func() {
		command := s.script(c.as, strings.Replace(c.script, "payhub cluster ", "exec "+s.cli+" cluster ", 1))
		command.Stdout, command.Stderr = writer, writer
		must(s.t, command.Start())
		leader = command.Process
		go func() { fmt.Fprint(writer, ended, command.Wait(), "\n") }()
	}
	start()
	defer func() { _ = leader.Kill() }() // It has usually ended.
	for action := ""; ; {
		line := testkit.Receive(s.t, "the chore's next line", lines)
		fmt.Fprintln(&out, line)
		if match := approval.FindStringSubmatch(line); match != nil {
			if action != "" && action != match[1] {
				s.t.Errorf("a second recovery is requested")
			}
			action = match[1]
		}
		switch request := supervision.FindStringSubmatch(line); {
		case len(c.killAt) > 0 && strings.Contains(line, c.killAt[0]):
			c.killAt = c.killAt[1:]
			must(s.t, leader.Kill())
		case request != nil:
			s.supervise(request[1], request[2], request[3], c.around)
		case approval.MatchString(line):
			s.sh("", "ACTION="+action+"\n"+c.approve)
		case line == ended+killed:
			start()
		case line == ended+"<nil>" && len(c.killAt) == 0:
			return out.String()
		case strings.HasPrefix(line, ended):
			s.t.Fatalf("%s; it was still to be killed at %q", line, c.killAt)
		}
	}
}

func (s *site) supervise(verb, node, done string, around func(int, func())) {
	id, err := strconv.Atoi(node)
	must(s.t, err)
	supervise := func() {
		if s.nodes[id] != nil {
			must(s.t, s.nodes[id].Process.Signal(syscall.SIGTERM))
			s.awaitExit(id)
			s.nodes[id] = nil
		}
		if verb != "stop" {
			s.launch(id)
		}
		must(s.t, os.WriteFile(done, nil, 0o600))
	}
	if around == nil {
		supervise()
		return
	}
	around(id, supervise)
}
