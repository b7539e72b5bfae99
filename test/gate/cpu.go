package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"time"
)

// cpuTime is what some commands and their children have used.
type cpuTime struct {
	total time.Duration
	// building is the part of the compilers and linkers. What a test builds by itself is not in it.
	building time.Duration
}

func (c cpuTime) String() string {
	return fmt.Sprintf("%.0f s for building, and %.0f s for running", c.building.Seconds(), (c.total - c.building).Seconds())
}

// cpuOf returns the CPU time of a command that has ended, with that of the children that it has waited for.
func cpuOf(command *exec.Cmd) time.Duration {
	state := command.ProcessState
	if state == nil {
		return 0
	}
	return state.UserTime() + state.SystemTime()
}

// runMeasured runs a command, and returns its CPU time even if it fails.
func runMeasured(command *exec.Cmd) (used cpuTime, err error) {
	graph, err := os.CreateTemp("", "payhub-actions-*.json")
	if err != nil {
		return used, err
	}
	defer os.Remove(graph.Name())
	defer graph.Close()

	isGo := command.Args[0] == "go"
	if isGo {
		// -toolexec could measure too, but the Makefile uses it.
		command.Args = slices.Insert(command.Args, 2, "-debug-actiongraph="+graph.Name())
	}
	err = command.Run()
	used.total = cpuOf(command)
	if !isGo {
		return used, err
	}
	var actions []struct{ CmdUser, CmdSys time.Duration }
	if unreadable := json.NewDecoder(graph).Decode(&actions); unreadable != nil {
		fmt.Fprintln(os.Stderr, "gate: the time of a build counts as running, because its action graph is unreadable:", unreadable)
	}
	for _, action := range actions {
		used.building += action.CmdUser + action.CmdSys
	}
	return used, err
}
