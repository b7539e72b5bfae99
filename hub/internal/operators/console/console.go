// Package console serves the console for operators: a page that is built from web, committed in dist and embedded here, so that
// payhub needs nothing else to show it. It calls the APIs that every program may call, and nothing here knows them.
package console

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
)

//go:embed all:dist
var dist embed.FS

// Root is where the console is served.
const Root = "/console/"

// policy lets the page load its own files and call its own origin, and nothing else: no inline script or style, no frame
// around it, no form that goes elsewhere.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; style-src-attr " + watermarkStyles

// watermarkStyles allows the two style attributes of dmn-js's watermark, which its licence forbids changing.
const watermarkStyles = "'unsafe-hashes' 'sha256-CA/eh4+2R0J7cEQ14gBMtx834RIOjzMUqCM+evtrkp4=' 'sha256-r3vOsuepBDg6tz/cOusiNJ9Y4Lp9hGQTT7pzDks1Xxc='"

// kinds are the types of the files that the build makes. The system's own table may differ from machine to machine.
var kinds = map[string]string{
	".html": "text/html; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".css":  "text/css; charset=utf-8",
	".svg":  "image/svg+xml",
}

// file is one file of the console.
type file struct {
	kind, tag string
	plain     []byte
	packed    func() []byte // with gzip, made when it is first asked for
	forever   bool          // its name comes from its content
}

// Handler serves the console under [Root]. Every address that is no file is a page of the console, which finds its way itself.
func Handler() http.Handler {
	files := sync.OnceValue(readFiles) // Many nodes never show the console.
	return http.StripPrefix(Root, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { serve(w, r, files()) }))
}

func readFiles() map[string]*file {
	files := map[string]*file{}
	err := fs.WalkDir(dist, "dist", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := dist.ReadFile(name)
		short := strings.TrimPrefix(name, "dist/")
		files[short] = newFile(short, text)
		return err
	})
	if err != nil || files["index.html"] == nil {
		panic(fmt.Sprintf("console: the embedded files are not whole: %v", err)) // a program that was built wrongly; a test reads them
	}
	return files
}

func newFile(name string, text []byte) *file {
	sum := sha256.Sum256(text)
	return &file{
		kind: kinds[path.Ext(name)], tag: `"` + hex.EncodeToString(sum[:8]) + `"`, plain: text,
		packed: sync.OnceValue(func() []byte { return pack(text) }), forever: strings.HasPrefix(name, "assets/"),
	}
}

func pack(text []byte) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write(text) // a buffer takes everything
	_ = w.Close()
	return packed.Bytes()
}

func serve(w http.ResponseWriter, r *http.Request, files map[string]*file) {
	h := w.Header()
	h.Set("Content-Security-Policy", policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		h.Set("Allow", "GET, HEAD")
		http.Error(w, "the console is read with GET", http.StatusMethodNotAllowed)
		return
	}
	f := files[r.URL.Path]
	switch {
	case f == nil && strings.HasPrefix(r.URL.Path, "assets/"): // of another version: a page in its place would be taken for a script
		h.Set("Cache-Control", "no-store")
		http.Error(w, "there is no such file; load the page again", http.StatusNotFound)
		return
	case f == nil:
		f = files["index.html"]
	}
	h.Set("Cache-Control", "no-cache")
	if f.forever {
		h.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	h.Set("ETag", f.tag)
	h.Set("Vary", "Accept-Encoding")
	if r.Header.Get("If-None-Match") == f.tag {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	body := f.plain
	if takesGzip(r) {
		h.Set("Content-Encoding", "gzip")
		body = f.packed()
	}
	h.Set("Content-Type", f.kind)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	if r.Method == http.MethodGet {
		_, _ = w.Write(body) // a reader who has gone needs no answer
	}
}

// takesGzip says whether the reader takes compressed files.
func takesGzip(r *http.Request) bool {
	for coding := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		name, quality, _ := strings.Cut(strings.ReplaceAll(coding, " ", ""), ";")
		if strings.EqualFold(name, "gzip") {
			return quality != "q=0"
		}
	}
	return false
}
