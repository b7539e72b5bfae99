package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
)

// cpuLine begins the line that passes the CPU seconds of a package's tests to the report.
const cpuLine = "gate: CPU seconds: "

// maxShards bounds the memory of a sharded package, because each of its processes runs whole hubs.
const maxShards = 4

// execFlag returns the flag that makes go test run each test binary through runBinary.
func execFlag() (string, error) {
	gate, err := os.Executable()
	if err != nil {
		return "", err
	}
	root, err := os.Getwd()
	return fmt.Sprintf(`-exec="%s" binary "%s"`, gate, root), err
}

// runBinary runs the command line of a test binary, in the folder of its package. It prints the binary's output, and then its CPU time.
func runBinary(root string, line []string) (err error) {
	var used time.Duration
	if isSharded(root) {
		used, err = runShards(os.Stdout, line, min(runtime.NumCPU(), maxShards))
	} else {
		command := exec.Command(line[0], line[1:]...)
		command.Stdout, command.Stderr = os.Stdout, os.Stderr
		err = command.Run()
		used = cpuOf(command)
	}
	fmt.Printf("%s%.2f\n", cpuLine, used.Seconds())
	return err
}

// isSharded reports whether the working directory is that of a sharded package.
func isSharded(root string) bool {
	here, err := os.Stat(".")
	return err == nil && slices.ContainsFunc(sharded, func(pkg string) bool {
		folder, err := os.Stat(filepath.Join(root, pkg))
		return err == nil && os.SameFile(here, folder)
	})
}

// runShards divides a binary's tests among several processes. It prints the output of each in one piece, because go test attributes a
// line to the test that was last named.
func runShards(out io.Writer, line []string, count int) (used time.Duration, err error) {
	tests, err := listTests(line)
	if err != nil {
		return 0, err
	}
	var mu sync.Mutex
	var running sync.WaitGroup
	for _, shard := range divide(tests, count) {
		running.Go(func() {
			command := withFlag(line, "-test.run=^("+strings.Join(shard, "|")+")$")
			output, failure := command.CombinedOutput()
			mu.Lock()
			defer mu.Unlock()
			_, unwritten := out.Write(output)
			used += cpuOf(command)
			err = errors.Join(err, failure, unwritten)
		})
	}
	running.Wait()
	return used, err
}

var listedTest = regexp.MustCompile(`(?m)^(Test|Fuzz|Example)\S*$`)

// listTests returns the tests that a command line would run. The gate selects only top-level tests, which is what -test.list matches.
func listTests(line []string) ([]string, error) {
	selected := "."
	for _, argument := range line {
		if pattern, isSelection := strings.CutPrefix(argument, "-test.run="); isSelection {
			selected = pattern
		}
	}
	output, err := withFlag(line, "-test.list="+selected).CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("list the tests: %w\n%s", err, output)
	}
	tests := listedTest.FindAllString(string(output), -1)
	if len(tests) == 0 {
		return nil, fmt.Errorf("%s lists no test:\n%s", line[0], output)
	}
	return tests, nil
}

// divide deals the tests out in turn, because neighbours in a file tend to cost the same. No shard is empty.
func divide(tests []string, count int) [][]string {
	shards := make([][]string, min(count, len(tests)))
	for i, test := range tests {
		shards[i%len(shards)] = append(shards[i%len(shards)], test)
	}
	return shards
}

// withFlag returns a command with one more flag, which overrides an earlier one of the same name.
func withFlag(line []string, flag string) *exec.Cmd {
	command := exec.Command(line[0], slices.Concat(line[1:], []string{flag})...)
	command.WaitDelay = time.Minute // A program that a crashed test leaves behind would keep the output open.
	return command
}
