package console

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/auth"
)

// ofPayPage are the sources of the page that pays as a payment client does. Only a hub without a login shows it.
var ofPayPage = []string{"screens/Pay.svelte", "api/pay.ts"}

// isForStaff reports whether a session with every role may use a route.
func isForStaff(rule auth.Rule) bool {
	var all []auth.Assignment
	for _, role := range auth.Roles() {
		all = append(all, auth.Assignment{Role: role})
	}
	user := auth.NewSubject("root", "session", all...)
	rule = rule.For(user)
	return rule.Public() || rule.Action == auth.Identify || user.May(rule.Action, rule.Resource)
}

var (
	pathLiteral = regexp.MustCompile("['\"`](?:[A-Z]+ )?(/[^'\"`?\\s]*)")
	placeholder = regexp.MustCompile(`\$?\{[^}]*\}`)
)

// deniedRoutes returns the routes that a literal may name, if staff can use none of them. A literal that ends in a slash is continued.
func deniedRoutes(literal string) []string {
	wanted := strings.Split(placeholder.ReplaceAllString(literal, "*"), "/")
	last := len(wanted) - 1
	var exact, matching []string
	for pattern := range auth.HTTPRules {
		route := strings.Split(pattern[strings.Index(pattern, "/"):], "/")
		if wanted[last] == "" && len(route) > last && route[last] != "" {
			route = append(route[:last:last], "")
		} else if wanted[last] == "" {
			continue // The pattern only responds with 404.
		}
		if slices.EqualFunc(route, wanted, func(r, w string) bool { return r == w || strings.HasPrefix(r, "{") }) {
			matching = append(matching, pattern)
		}
		if slices.Equal(route, wanted) {
			exact = append(exact, pattern)
		}
	}
	if len(exact) > 0 { // /v2/jobs/activation is not the job of /v2/jobs/{key}.
		matching = exact
	}
	if slices.ContainsFunc(matching, func(pattern string) bool { return isForStaff(auth.HTTPRules[pattern]) }) {
		return nil
	}
	return matching
}

// deniedCalls returns the paths in a line of source that no staff role can use. The function engine adds /v2 to its path.
func deniedCalls(line string) (paths []string) {
	for _, match := range pathLiteral.FindAllStringSubmatch(line, -1) {
		isLink := strings.Contains(line, "to("+match[0]) || strings.Contains(line, "needs: "+match[0])
		if strings.Contains(line, "engine") && len(deniedRoutes("/v2"+match[1])) > 0 || !isLink && len(deniedRoutes(match[1])) > 0 {
			paths = append(paths, match[1])
		}
	}
	return paths
}

func TestScreensCallOnlyRoutesThatStaffCanUse(t *testing.T) {
	for pattern, rule := range auth.HTTPRules { // So these paths may be put together in any way.
		if strings.Contains(pattern, "/api/v1/") && !isForStaff(rule) {
			t.Errorf("no staff role can use %s", pattern)
		}
	}
	for _, planted := range []string{
		"post(`/v1/webhooks/${id(w)}/deliveries/${id(e)}/resend`, {})", "get('/v1/payments/' + id)", "engine('POST', '/jobs/activation')",
	} {
		if len(deniedCalls(planted)) == 0 {
			t.Errorf("the walk overlooks %s", planted)
		}
	}
	sources := os.DirFS("web/src")
	err := fs.WalkDir(sources, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || path.Base(name) == "openapi.d.ts" || slices.Contains(ofPayPage, name) {
			return err
		}
		text, err := fs.ReadFile(sources, name)
		for line := range strings.Lines(string(text)) {
			if paths := deniedCalls(line); len(paths) > 0 {
				t.Errorf("%s calls %v, which no staff role can use", name, paths)
			}
			if strings.Contains(line, "/api/pay'") && !strings.Contains(line, "import type") {
				t.Errorf("%s imports the calls of a payment client", name)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
