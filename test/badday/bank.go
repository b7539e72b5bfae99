package badday

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/hub/sim"
)

// httpBank is an idempotent adapter of the rail contract that pays at once.
type httpBank struct {
	issuer string

	mu   sync.Mutex
	paid map[string]entry // by the operation's path
}

func (b *httpBank) serve(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	fault, _ := sim.Due(r)
	_, known := b.paid[r.URL.Path]
	var order struct {
		Party  struct{ PartyIdentifier string }
		Amount struct{ Amount string }
	}
	switch {
	case r.URL.Path == "/capabilities":
		fmt.Fprintf(w, `{"operations":["payout"],"idempotent":true,"issuer":%q}`, b.issuer)
	case known && fault != sim.Lagging:
		fmt.Fprint(w, `{"state":"done"}`)
	case r.Method == http.MethodGet:
		fmt.Fprint(w, `{"state":"none"}`)
	case json.NewDecoder(r.Body).Decode(&order) != nil:
		w.WriteHeader(http.StatusBadRequest)
	case strings.HasSuffix(order.Party.PartyIdentifier, fullWallet):
		fmt.Fprint(w, `{"state":"rejected","code":"LIMIT_EXCEEDED"}`)
	default:
		b.paid[r.URL.Path] = entry{bank, order.Party.PartyIdentifier, cents(order.Amount.Amount)}
		fmt.Fprint(w, `{"state":"done"}`)
	}
}

func (b *httpBank) entries() []entry {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Collect(maps.Values(b.paid))
}
