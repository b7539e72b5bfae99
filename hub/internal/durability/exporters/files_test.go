package exporters

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/hub/internal/config"
)

func TestOnlyTheFilesOfAMaskedExporterAreServed(t *testing.T) {
	t.Chdir(t.TempDir())
	loaded, err := config.Load(config.Sources{Environ: []string{"PAYHUB_EXPORTERS=[{kind: file}, {id: clear, kind: file, mask: false}]"}})
	if err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]int{"file": http.StatusOK, "clear": http.StatusForbidden, "other": http.StatusNotFound} {
		request, response := httptest.NewRequest(http.MethodGet, "/", nil), httptest.NewRecorder()
		request.SetPathValue("id", id)
		catalogOf("file", file.New).ServeFiles(loaded, slog.Default())(response, request)
		if response.Code != want {
			t.Errorf("%s: %d %s", id, response.Code, response.Body)
		}
	}
}
