package rails

import (
	"net/http"

	"github.com/payhub/payhub/internal/testkit"
)

// expectAt waits until the response to a GET has all the parts.
func (h *hub) expectAt(path string, parts ...string) {
	h.t.Helper()
	for _, part := range parts {
		testkit.Contains(h.t, part, func() string { return h.Ask(http.MethodGet, path, "", asGreenbank).Body })
	}
}
