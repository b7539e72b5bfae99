package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	runPattern      = regexp.MustCompile(`-run[= ]'?([\w^$|]+)`)
	packageArgument = regexp.MustCompile(` (\./[\w/]+)`)
)

// CI does not run `make torture`, so a renamed test would go unnoticed until its next run.
func TestTortureNamesTestsThatExist(t *testing.T) {
	t.Chdir("../..")
	checked := 0
	for _, command := range tortureCommands(t) {
		pattern, pkg := runPattern.FindStringSubmatch(command), packageArgument.FindStringSubmatch(command)
		if pattern == nil || pkg == nil {
			continue
		}
		source, err := testSource(pkg[1])
		if err != nil {
			t.Fatal(err)
		}
		tests := testFunction.FindAllStringSubmatch(source, -1)
		for name := range strings.SplitSeq(pattern[1], "|") {
			selects := regexp.MustCompile(name).MatchString
			if !slices.ContainsFunc(tests, func(test []string) bool { return selects(test[1]) }) {
				t.Errorf("%s has no test %s, which this command needs: %s", pkg[1], name, command)
			}
			checked++
		}
	}
	if checked == 0 {
		t.Error("no command names a test")
	}
}

// tortureCommands returns the steps that are listed by hand, and the lines of the suites' scripts.
func tortureCommands(t *testing.T) (commands []string) {
	parts := tortureSteps{}
	parts.addSuites()
	for p := range binaryScenarios {
		parts.addPackage(p, "")
	}
	for _, steps := range parts {
		for _, s := range steps {
			commands = append(commands, s.command)
		}
	}
	scripts, _ := filepath.Glob("test/*/torture") // the pattern is well-formed
	for _, script := range scripts {
		text, err := os.ReadFile(script)
		if err != nil {
			t.Fatal(err)
		}
		commands = slices.AppendSeq(commands, strings.Lines(strings.ReplaceAll(string(text), "\\\n", " ")))
	}
	return commands
}
