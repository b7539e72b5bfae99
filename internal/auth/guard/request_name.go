package guard

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/internal/auth"
)

// readableWildcards stand for ids and names that identify no person. The value of any other wildcard is hidden.
var readableWildcards = []string{"{tenant}", "{rail}", "{id}", "{key}", "{sub}", "{event}", "{date}", "{action}"}

// routeWords are the literal segments of all routes.
var routeWords = sync.OnceValue(func() map[string]bool {
	words := map[string]bool{}
	for pattern := range auth.HTTPRules {
		for word := range strings.SplitSeq(pattern, "/") {
			words[word] = true
		}
	}
	return words
})

// nameOf returns the method and the path of a request to the HTTP listener, without personal data. A path that matches no route may
// have such data anywhere, so only the words of routes stay readable in it.
func nameOf(r *http.Request) string {
	pattern, segments := strings.Split(r.Pattern, "/"), strings.Split(r.URL.EscapedPath(), "/")
	for i, segment := range segments {
		declared := i < len(pattern) && slices.Contains(readableWildcards, pattern[i])
		if !declared && !routeWords()[segment] {
			segments[i] = "***"
		}
	}
	return r.Method + " " + strings.Join(segments, "/")
}

// managementNameOf is nameOf for the management listener, whose paths have no personal data.
func managementNameOf(r *http.Request) string { return r.Method + " " + r.URL.Path }
