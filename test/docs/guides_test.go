//go:build slow

package docs_test

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/test/payments/dev"
)

// plainGuides need no script: their blocks run in order.
var plainGuides = []string{"fineract", "mojaloop", "mpesa"}

// inProduction lists the sections whose blocks test/production runs on real installations.
var inProduction = map[string][]string{
	"backup":   {"Restore", "Rehearse a restore"},
	"cluster":  {"Rolling upgrade", "Raise the data format", "Update the installation", "Restart", "Add a tenant or change its settings"},
	"security": {"Certificates", "The audit key", "The gossip key"},
	"production": {
		"Start it and check it", "Run on Kubernetes", "Upgrade on Kubernetes", "Scale on Kubernetes", "Rotate keys on Kubernetes",
		"Refill the audit stream",
	},
}

// notRun has the pages and folders that this test leaves out, each with its reason.
var notRun = map[string]string{
	"docs/tutorials":                    "TestCommandsOfReadmeAndTutorialsRun runs them",
	"docs/contributing":                 "its commands build payhub and run the tests",
	"docs/compatibility/move-a-site.md": "it needs a site of Payment Hub EE, with its connectors and its database",
}

var blockCall = regexp.MustCompile(`(?m)^block '([^'\n]+)'`)

// guide is a page of the manual that is no tutorial.
type guide struct {
	name string
	// text lacks the sections that test/production runs.
	text string
}

func read(t *testing.T, file ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dev.Root(), filepath.Join(file...)))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// guides returns those that have a block to run.
func guides(t *testing.T) (found []guide) {
	err := fs.WalkDir(os.DirFS(dev.Root()), "docs", func(file string, _ fs.DirEntry, err error) error {
		name, isPage := strings.CutSuffix(path.Base(file), ".md")
		if err != nil || !isPage || notRun[file] != "" || notRun[path.Dir(file)] != "" {
			return err
		}
		sections := slices.DeleteFunc(strings.Split(read(t, file), "\n## "), func(section string) bool {
			heading, _, _ := strings.Cut(section, "\n")
			return slices.Contains(inProduction[name], heading)
		})
		if text := strings.Join(sections, "\n## "); len(steps(text)) > 0 {
			found = append(found, guide{name, text})
		}
		return nil
	})
	if err != nil || len(found) == 0 {
		t.Fatalf("found no guides: %v", err)
	}
	return found
}

// script returns the guide's script, with a block's number in place of each part of its text. It must run every block.
func (g guide) script(t *testing.T) (script string) {
	all := steps(g.text)
	if slices.Contains(plainGuides, g.name) {
		for i := range all {
			script += fmt.Sprintf("block %d\n", i)
		}
		return script
	}
	own, err := os.ReadFile(filepath.Join(dev.Root(), "test/docs/testdata", g.name+".sh"))
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	isRun := map[int]bool{}
	script = blockCall.ReplaceAllStringFunc(string(own), func(call string) string {
		part := blockCall.FindStringSubmatch(call)[1]
		i := slices.IndexFunc(all, func(s step) bool { return strings.Contains(s.commands, part) })
		if i < 0 {
			t.Errorf("testdata/%s.sh: the page has no block with %q", g.name, part)
		}
		isRun[i] = true
		return fmt.Sprint("block ", i)
	})
	for i, s := range all {
		if !isRun[i] {
			t.Errorf("%[1]s.md: run this block in testdata/%[1]s.sh, or put <!-- not run: REASON --> before it:\n%s", g.name, s.commands)
		}
	}
	return script
}

func TestEveryBlockOfAGuideIsRunOrHasAReason(t *testing.T) {
	for _, g := range guides(t) {
		g.script(t)
	}
	var source string
	files, _ := fs.Glob(os.DirFS(dev.Root()), "test/production/*_test.go") // The pattern is well-formed.
	for _, file := range files {
		source += read(t, file)
	}
	for name, headings := range inProduction {
		for _, heading := range headings {
			if !strings.Contains(source, `"`+heading+`"`) {
				t.Errorf("test/production does not name the section %q of %s.md", heading, name)
			}
		}
	}
}

func TestCommandsOfGuidesRun(t *testing.T) {
	for _, g := range guides(t) {
		t.Run(g.name, g.run)
	}
}

func (g guide) run(t *testing.T) {
	script := g.script(t)
	if t.Failed() {
		return
	}
	scratch, moved := t.TempDir(), ports{}
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(scratch, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	page := moved.move(t, g.text)
	all := steps(page)
	for i, s := range all {
		write(fmt.Sprint(i, ".sh"), s.commands)
	}
	write("page.md", page)
	write("payhub", moved.move(t, read(t, "test/docs/testdata/payhub")))
	write("log", "")
	start := fmt.Sprintf("export SCRATCH='%s' BINARY='%s' TMPDIR='%s'\nexec >>\"$SCRATCH/log\" 2>&1\n", scratch, dev.Binary(t), t.TempDir())
	failure := runShell(t, scratch, start+moved.move(t, read(t, "test/docs/testdata/lib.sh")+script), moved)
	for i, s := range all {
		if got, err := os.ReadFile(fmt.Sprintf("%s/%d", scratch, i)); err == nil {
			t.Log(s.check(t, got))
		} else if failure == nil {
			t.Errorf("the script has not run this block:\n%s", s.commands)
		}
	}
	if failure != nil {
		log, _ := os.ReadFile(filepath.Join(scratch, "log")) // It was written above.
		t.Errorf("the shell failed (%v); outside the blocks, it printed:\n%s", failure, log)
	}
}
