package cli

import (
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
)

// The names of the last release. One that its manual shows may go only if the changelog names it. Any other may leave the list.
const (
	releasedSurface = "../../../test/compat/surface.txt"
	releasedRoutes  = "../../../test/compat/routes.txt"
	changelog       = "../../../CHANGELOG.md"
)

var writeSurface = flag.Bool("release", false, "make today's commands, flags and settings the released baseline")

func baseline(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// changelogNames reports whether the changelog has a name as a code span of its own, in its section about the time since the release.
func changelogNames(t *testing.T, name string) bool {
	t.Helper()
	sections := strings.Split(strings.Join(baseline(t, changelog), "\n"), "\n## ")
	return strings.Contains(sections[1], "`"+name+"`")
}

// The steps from every earlier release are taken with today's program. A sentence that says "gone" may name what no longer exists.
func TestTheChangelogsCommandsExist(t *testing.T) {
	span, word, checked := regexp.MustCompile("`payhub ([^`]+)`"), regexp.MustCompile(`^[a-z-]+$`), 0
	root := rootCommand(&kit.App{})
	for sentence := range strings.SplitSeq(strings.Join(baseline(t, changelog), " "), ". ") {
		if strings.Contains(sentence, " gone") {
			continue
		}
		for _, match := range span.FindAllStringSubmatch(sentence, -1) {
			checked++
			command, rest, err := root.Find(strings.Fields(match[1]))
			if err != nil {
				t.Errorf("%s: %v", match[0], err)
				continue
			}
			for i, argument := range rest {
				name, isFlag := strings.CutPrefix(argument, "--")
				isSubcommand := !isFlag && i == 0 && command.HasSubCommands() && word.MatchString(argument)
				if isSubcommand || isFlag && command.Flag(name) == nil {
					t.Errorf("%s: %s has no %s", match[0], command.CommandPath(), argument)
				}
			}
		}
	}
	if checked == 0 {
		t.Error("the changelog has no command")
	}
}

// surfaceName returns the name by which the changelog retires a line of the surface: `payhub batch list`, `payhub batch list --all`
// or `hub.key`. The flag of a setting goes by the setting's name.
func surfaceName(line string) string {
	words := strings.Fields(line)
	switch words[0] {
	case "command":
		return strings.Join(words[1:], " ")
	case "flag":
		if name := words[len(words)-2]; strings.Contains(name, ".") {
			return strings.TrimPrefix(name, "--")
		}
		return strings.Join(words[1:len(words)-1], " ")
	}
	return words[1]
}

func TestReleasedCommandsFlagsAndSettingsExistOrAreInTheChangelog(t *testing.T) {
	today := slices.Concat(commandSurface("payhub", rootCommand(&kit.App{})), fieldSurface("", reflect.TypeFor[config.Config]()))
	for _, s := range config.Settings() {
		today = append(today, fmt.Sprintf("setting %s %s", s.Key, s.Env()))
	}
	if *writeSurface {
		lines := slices.Sorted(slices.Values(today))
		if err := os.WriteFile(releasedSurface, []byte(strings.Join(slices.Compact(lines), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, line := range baseline(t, releasedSurface) {
		name := surfaceName(line)
		command, _, isFlag := strings.Cut(strings.TrimPrefix(line, "flag "), " --")
		wentWithCommand := isFlag && !slices.Contains(today, "command "+command)
		if !slices.Contains(today, line) && !wentWithCommand && !changelogNames(t, name) {
			t.Errorf("removed or changed since the release, and CHANGELOG.md does not name `%s`: %s", name, line)
		}
	}
}

// commandSurface lists commands, and flags with their types and shorthands. A command counts under each path by which it can be called.
func commandSurface(path string, c *cobra.Command) []string {
	lines := []string{"command " + path}
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		lines = append(lines, fmt.Sprintf("flag %s --%s %s", path, f.Name, f.Value.Type()))
		if f.Value.Type() == "stringArray" { // given once, it is read as a string flag is
			lines = append(lines, fmt.Sprintf("flag %s --%s string", path, f.Name))
		}
		if f.Shorthand != "" {
			lines = append(lines, fmt.Sprintf("flag %s --%s -%s", path, f.Name, f.Shorthand))
		}
	})
	for _, child := range c.Commands() {
		for _, name := range append([]string{child.Name()}, child.Aliases...) {
			lines = append(lines, commandSurface(path+" "+name, child)...)
		}
	}
	return lines
}

// fieldSurface lists the keys of the configuration file, those inside tenants included.
func fieldSurface(path string, t reflect.Type) (lines []string) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return []string{fmt.Sprintf("key %s %s", strings.TrimPrefix(path, "."), t.Kind())}
	}
	for field := range t.Fields() {
		switch name, options, _ := strings.Cut(field.Tag.Get("koanf"), ","); {
		case options == "squash":
			lines = append(lines, fieldSurface(path, field.Type)...)
		case name != "" && name != "-":
			lines = append(lines, fieldSurface(path+"."+name, field.Type)...)
		}
	}
	return lines
}

// Each route is requested from a running hub. Any response will do, except the one for an unknown path or method.
func TestReleasedRoutesAreServedOrInTheChangelog(t *testing.T) {
	hub := startDev(t, nil)
	request := func(listener, method, path string) (status int, body string) {
		r, err := http.NewRequestWithContext(t.Context(), method, "http://"+hub.addresses[listener]+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Close = true
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusNotFound { // the body may be an endless stream
			return response.StatusCode, ""
		}
		text, _ := io.ReadAll(response.Body)
		return response.StatusCode, strings.ReplaceAll(string(text), path, "")
	}
	served := func(route string) bool {
		words := strings.Fields(route)
		listener, method, path := words[0], words[1], strings.ReplaceAll(words[2], "{}", "1")
		status, body := request(listener, method, path)
		_, unknown := request(listener, method, path+"/no/such/route")
		return status != http.StatusMethodNotAllowed && status != http.StatusNotImplemented && (status != http.StatusNotFound || body != unknown)
	}
	for _, route := range baseline(t, releasedRoutes) {
		_, name, _ := strings.Cut(strings.ReplaceAll(route, "{}", "ID"), " ")
		if !served(route) && !changelogNames(t, name) {
			t.Errorf("no longer served, and CHANGELOG.md does not name `%s`", name)
		}
	}
	for _, route := range []string{"http GET /channel/never", "http GET /api/v1/never", "http POST /v2/never", "management GET /actuator/never", "http PATCH /channel/transfer"} {
		if served(route) {
			t.Errorf("the test cannot tell that this is missing: %s", route)
		}
	}
}
