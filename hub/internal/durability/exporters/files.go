package exporters

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/streamcopy"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// exporterFolder returns the folder of a file exporter, and "" for any other kind.
func exporterFolder(entry ExporterEntry) (string, error) {
	if entry.Kind != "file" {
		return "", nil
	}
	var settings file.Settings
	err := config.Object(entry.Settings(), &settings)
	return cmp.Or(settings.Dir, "audit"), err
}

// serveExporterFiles sends this node's part of an audit stream. An administrator may not read personal data, so it must be masked.
func serveExporterFiles(n *node) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id := r.PathValue("id")
		exporters, err := readExporters(r.Context(), n.Loaded)
		at := slices.IndexFunc(exporters, func(e configuredExporter) bool { return e.id == id && e.folder != "" })
		switch {
		case err != nil:
			httpguard.Reject(w, http.StatusInternalServerError, err.Error())
		case at < 0 || !n.HasRole("engine"):
			httpguard.Reject(w, http.StatusNotFound, "this node has no file exporter "+id)
		case !exporters[at].masks:
			httpguard.Reject(w, http.StatusForbidden, "the exporter "+id+" does not mask personal data, so its files are not served")
		default:
			w.Header().Set("Content-Type", "application/x-tar")
			if err := streamcopy.Pack(w, exporters[at].folder, id); err != nil {
				n.log.Warn("the files of an exporter were not sent", "exporter", id, "error", err)
				panic(http.ErrAbortHandler) // The client must not take a part for the whole.
			}
		}
	}
}
