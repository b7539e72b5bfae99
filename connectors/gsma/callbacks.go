package gsma

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
)

// Notification is a callback of a provider: it is about a payment of a tenant, and claims something in Body.
type Notification struct {
	Tenant, TransactionID string
	Body                  json.RawMessage
}

// Callbacks receives what a provider PUTs to the URL that Transfer named: {prefix}/{tenant}/{transactionId}. take returns nil when the
// message is in the log, and only then the provider gets its 204; else it gets 503 and will call again. A callback is not
// signed, so take asks the provider before it believes anything.
func Callbacks(prefix string, take func(context.Context, Notification) error) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("PUT "+prefix+"/{tenant}/{transactionId}", func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxAnswer))
		if err != nil || !json.Valid(body) {
			refuse(w, http.StatusBadRequest, "validation", "formatError", "the callback is not JSON")
			return
		}
		if err := take(r.Context(), Notification{Tenant: r.PathValue("tenant"), TransactionID: r.PathValue("transactionId"), Body: body}); err != nil {
			refuse(w, http.StatusServiceUnavailable, "serviceUnavailable", "genericError", "the callback was not processed; retry")
			return
		}
		w.WriteHeader(http.StatusNoContent)
	})
	return mux
}

func refuse(w http.ResponseWriter, status int, category, code, words string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(Error{Category: category, Code: code, Description: words}) // the caller is gone when this fails
}
