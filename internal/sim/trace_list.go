package sim

import (
	"fmt"
	"net/http"
	"strconv"
)

// listTrace answers what came to the simulated systems, what they sent, and what went wrong; ?after=N only what came after event N.
func listTrace(w http.ResponseWriter, r *http.Request, faults *Faults) {
	after, err := strconv.Atoi("0" + r.URL.Query().Get("after"))
	if err != nil {
		fail(w, http.StatusBadRequest, fmt.Errorf("after is %q, not the number of an event", r.URL.Query().Get("after")))
		return
	}
	write(w, http.StatusOK, faults.trace.Events(after))
}
