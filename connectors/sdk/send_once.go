package sdk

import (
	"net/http"
	"strings"
)

// SendOnce keeps net/http from sending a request that changes something a second time, unseen, when a kept connection breaks. Call it
// when all headers are set.
//
// net/http does that to requests whose header map has one of two entries, spelled exactly so; to a server the case of a name means
// nothing. Taking GetBody away instead does not stop a request without a body, and also stops the repeats of what never left.
func SendOnce(r *http.Request) {
	for _, name := range []string{"Idempotency-Key", "X-Idempotency-Key"} {
		if values, there := r.Header[name]; there {
			delete(r.Header, name)
			r.Header[strings.ToLower(name)] = values
		}
	}
}
