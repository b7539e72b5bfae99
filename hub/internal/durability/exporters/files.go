package exporters

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"slices"

	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/streamcopy"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// exporterFolder returns the folder of a file exporter, and "" for any other kind.
func exporterFolder(entry Entry) (string, error) {
	if entry.Kind != "file" {
		return "", nil
	}
	var settings file.Settings
	err := config.Object(entry.Settings(), &settings)
	return cmp.Or(settings.Dir, "audit"), err
}

// ServeFiles sends this node's part of an audit stream. An administrator may not read personal data, so it must be masked.
func (k Catalog) ServeFiles(c *config.Loaded, log *slog.Logger) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id := r.PathValue("id")
		exporters, err := k.Read(r.Context(), c)
		at := slices.IndexFunc(exporters, func(e Configured) bool { return e.ID == id && e.folder != "" })
		switch {
		case err != nil:
			httpguard.Reject(w, http.StatusInternalServerError, err.Error())
		case at < 0 || !c.HasRole("engine"):
			httpguard.Reject(w, http.StatusNotFound, "this node has no file exporter "+id)
		case !exporters[at].masks:
			httpguard.Reject(w, http.StatusForbidden, "the exporter "+id+" does not mask personal data, so its files are not served")
		default:
			w.Header().Set("Content-Type", "application/x-tar")
			if err := streamcopy.Pack(w, exporters[at].folder, id); err != nil {
				log.Warn("the files of an exporter were not sent", "exporter", id, "error", err)
				panic(http.ErrAbortHandler) // The client must not take a part for the whole.
			}
		}
	}
}

// SpansCall lets a member query the Spans of another.
const SpansCall = "audit.spans"

// Spans returns what this node's files have of the audit streams.
func (k Catalog) Spans(ctx context.Context, c *config.Loaded) (spans []streamcopy.Span, err error) {
	exporters, err := k.Read(ctx, c)
	if err != nil {
		return nil, err
	}
	for _, e := range exporters {
		if e.folder == "" {
			continue
		}
		own, err := streamcopy.Spans(e.folder, e.ID)
		if err != nil {
			return nil, err
		}
		spans = append(spans, own...)
	}
	return spans, nil
}

// RespondWithSpans serves [SpansCall].
func (k Catalog) RespondWithSpans(c *config.Loaded) func(context.Context, string, []byte) ([]byte, error) {
	return func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
		spans, err := k.Spans(ctx, c)
		if err != nil {
			return nil, err
		}
		return json.Marshal(spans)
	}
}
