//go:build integration || slow

package histories

import (
	"encoding/json"
	"net/http"
	"sync"
)

// receiver follows the webhook guide: it deduplicates by the event's id, and keeps the highest version of each payment.
type receiver struct {
	mu     sync.Mutex
	seen   map[string]bool
	latest map[string]payment
}

type event struct {
	ID   string
	Data payment
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	var e event
	if err := json.NewDecoder(request.Body).Decode(&e); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	r.add(e)
}

func (r *receiver) add(e event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	known, isKnown := r.latest[e.Data.ID]
	if !r.seen[e.ID] && (!isKnown || e.Data.Version > known.Version) {
		r.latest[e.Data.ID] = e.Data
	}
	r.seen[e.ID] = true
}

func (r *receiver) payment(id string) *payment {
	r.mu.Lock()
	defer r.mu.Unlock()
	return new(r.latest[id])
}
