package server

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/rejection"
)

type rejectionsKey struct{}

// startRejections returns the node's recorder of rejected requests; nil without a store.
func startRejections(n *node, store *ops.Store) (*rejection.Recorder, error) {
	if store == nil {
		return nil, nil
	}
	return keep(n, rejectionsKey{}, func(p process) (*rejection.Recorder, error) {
		recorder := rejection.NewRecorder(time.Now)
		save := func(ctx context.Context, all []rejection.Rejection) error { return store.SaveRejections(ctx, all) }
		p.background(func(ctx context.Context) { recorder.Run(ctx, save, p.log) })
		return recorder, nil
	})
}

// recordedPaths begin the routes of payment clients and rails. Staff's rejections are in the audit stream, which fewer users may read.
var recordedPaths = []string{"/v1/", "/channel/", "/batch", "/accounts/", "/rails/"}

// recordedRoute returns the route under which a request's rejection is recorded, or "".
func (l *listeners) recordedRoute(r *http.Request) string {
	if !slices.ContainsFunc(recordedPaths, func(prefix string) bool { return strings.HasPrefix(r.URL.Path, prefix) }) {
		return ""
	}
	_, pattern := l.routes.Handler(r)
	if pattern == "/" || pattern == "/v1/" {
		return "no route"
	}
	return pattern
}
