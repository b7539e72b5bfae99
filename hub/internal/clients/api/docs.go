package api

import (
	"bytes"
	"compress/gzip"
	"embed"
	"io"
	"mime"
	"net/http"
	"path"
	"strings"

	swagger "github.com/swaggest/swgui/v5/static"
)

//go:embed page
var page embed.FS

// pagePolicy keeps /docs on its own origin. Swagger UI's style sheet has its icons in data: URLs.
const pagePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// docs serves GET /docs and GET /docs/{file}: Swagger UI over the OpenAPI files of the payment and operations APIs.
func (a *API) docs(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	name := r.PathValue("file")
	var content []byte
	var err error
	switch name {
	case "":
		name = "index.html"
		fallthrough
	case "page.js", "page.css":
		content, err = page.ReadFile("page/" + name)
	case "swagger-ui-bundle.js", "swagger-ui.css":
		content, err = swagger.FS.ReadFile(name + ".gz")
		h.Set("Vary", "Accept-Encoding")
		if acceptsGzip(r) {
			h.Set("Content-Encoding", "gzip")
		} else if err == nil {
			content, err = gunzip(content)
		}
	default:
		http.NotFound(w, r)
		return
	}
	if err != nil {
		http.Error(w, name+" is missing from this build", http.StatusInternalServerError)
		return
	}
	h.Set("Content-Type", pageTypes[path.Ext(name)])
	h.Set("Content-Security-Policy", pagePolicy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cache-Control", "no-cache")
	_, _ = w.Write(content) // fails only if the client has disconnected
}

// pageTypes avoids mime.TypeByExtension, whose result depends on the host.
var pageTypes = map[string]string{".html": "text/html; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8"}

func acceptsGzip(r *http.Request) bool {
	for coding := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		if name, parameters, _ := mime.ParseMediaType(coding); name == "gzip" {
			return parameters["q"] != "0"
		}
	}
	return false
}

func gunzip(compressed []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}
