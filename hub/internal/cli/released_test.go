package cli

import (
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
)

// The baselines of all releases. Lines are added at a release, and never removed.
const (
	releasedSurface = "../../../test/compat/surface.txt"
	releasedRoutes  = "../../../test/compat/routes.txt"
)

var writeSurface = flag.Bool("release", false, "add today's commands, flags and settings to the released baseline")

func baseline(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

func TestReleasedCommandsFlagsAndSettingsStillExist(t *testing.T) {
	today := slices.Concat(commandSurface("payhub", rootCommand(&kit.App{})), fieldSurface("", reflect.TypeFor[config.Config]()))
	for _, s := range config.Settings() {
		today = append(today, fmt.Sprintf("setting %s %s", s.Key, s.Env()))
	}
	if *writeSurface {
		lines := slices.Concat(baseline(t, releasedSurface), today)
		slices.Sort(lines)
		if err := os.WriteFile(releasedSurface, []byte(strings.Join(slices.Compact(lines), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, line := range baseline(t, releasedSurface) {
		if !slices.Contains(today, line) {
			t.Errorf("removed or changed since the release: %s", line)
		}
	}
}

// commandSurface lists commands with their aliases, and flags with their types and shorthands. A command counts under each path
// by which it can be called, so one that was renamed must keep its old name as an alias.
func commandSurface(path string, c *cobra.Command) []string {
	lines := []string{"command " + path}
	for _, alias := range c.Aliases {
		lines = append(lines, "alias "+path+" "+alias)
	}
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
func TestReleasedRoutesAreStillServed(t *testing.T) {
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
		if !served(route) {
			t.Errorf("no longer served: %s", route)
		}
	}
	for _, route := range []string{"http GET /channel/never", "http GET /api/v1/never", "http POST /v2/never", "management GET /actuator/never", "http PATCH /channel/transfer"} {
		if served(route) {
			t.Errorf("the test cannot tell that this is missing: %s", route)
		}
	}
}
