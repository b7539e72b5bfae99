package console

import (
	"compress/gzip"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

func get(t *testing.T, method, path string, header ...string) *http.Response {
	t.Helper()
	r := httptest.NewRequest(method, path, nil)
	for i := 0; i+1 < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	Handler().ServeHTTP(w, r)
	return w.Result()
}

func text(t *testing.T, r *http.Response) string {
	t.Helper()
	body, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}

var asset = regexp.MustCompile(`/console/(assets/[^"]+)`)

func TestEveryAddressIsAPageOfTheConsole(t *testing.T) {
	index := text(t, get(t, "GET", "/console/"))
	for _, path := range []string{"/console/payments", "/console/payments/a.b%2Fc", "/console/nothing/there"} {
		r := get(t, "GET", path)
		if r.StatusCode != 200 || text(t, r) != index || r.Header.Get("Cache-Control") != "no-cache" {
			t.Errorf("%s: %d %v", path, r.StatusCode, r.Header)
		}
	}
	if strings.Contains(index, "<style") || regexp.MustCompile(`<script[^>]*>[^<]`).MatchString(index) || strings.Contains(index, "style=") {
		t.Errorf("the page has inline script or style, which its policy forbids:\n%s", index)
	}
}

func TestFilesAreKeptForEverAndMissingOnesAreNoPage(t *testing.T) {
	names := asset.FindAllStringSubmatch(text(t, get(t, "GET", "/console/")), -1)
	if len(names) < 2 {
		t.Fatalf("the page names no files: %v", names)
	}
	for _, name := range names {
		r := get(t, "GET", "/console/"+name[1])
		if r.StatusCode != 200 || !strings.Contains(r.Header.Get("Cache-Control"), "immutable") || r.Header.Get("X-Content-Type-Options") != "nosniff" {
			t.Errorf("%s: %d %v", name[1], r.StatusCode, r.Header)
		}
	}
	if r := get(t, "GET", "/console/assets/index-old.js"); r.StatusCode != 404 || r.Header.Get("Cache-Control") != "no-store" {
		t.Errorf("a file of another version: %d %v", r.StatusCode, r.Header)
	}
	if r := get(t, "POST", "/console/"); r.StatusCode != 405 || r.Header.Get("Allow") != "GET, HEAD" {
		t.Errorf("POST: %d %v", r.StatusCode, r.Header)
	}
}

func TestNothingMayBeLoadedFromElsewhereOrWrittenInline(t *testing.T) {
	r := get(t, "GET", "/console/")
	policy := r.Header.Get("Content-Security-Policy")
	if !strings.Contains(policy, "default-src 'none'") || !strings.Contains(policy, "frame-ancestors 'none'") || strings.Contains(strings.Replace(policy, "style-src-attr 'unsafe-hashes'", "", 1), "unsafe") || strings.Contains(policy, "http") {
		t.Errorf("the policy is %s", policy)
	}
}

func TestCompressedFilesAreTheSame(t *testing.T) {
	plain := get(t, "GET", "/console/")
	packed := get(t, "GET", "/console/", "Accept-Encoding", "br, gzip;q=0.8")
	if packed.Header.Get("Content-Encoding") != "gzip" {
		t.Fatalf("%v", packed.Header)
	}
	unpacked, err := gzip.NewReader(packed.Body)
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(unpacked)
	if want := text(t, plain); err != nil || string(got) != want {
		t.Errorf("%v: %s, want %s", err, got, want)
	}
	if r := get(t, "GET", "/console/", "Accept-Encoding", "gzip;q=0"); r.Header.Get("Content-Encoding") != "" {
		t.Errorf("gzip was refused: %v", r.Header)
	}
	if r := get(t, "GET", "/console/", "If-None-Match", plain.Header.Get("ETag")); r.StatusCode != http.StatusNotModified {
		t.Errorf("unchanged: %d", r.StatusCode)
	}
}

// The budget of the console, compressed, in bytes: what the first page needs, and all with diagrams, decisions and forms.
const (
	firstBudget = 110 << 10
	wholeBudget = 600 << 10
)

func TestTheConsoleStaysSmall(t *testing.T) {
	index := text(t, get(t, "GET", "/console/"))
	first, whole := 0, 0
	err := fs.WalkDir(dist, "dist", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := dist.ReadFile(name)
		size := len(pack(content))
		whole += size
		if strings.Contains(index, strings.TrimPrefix(name, "dist/")) {
			first += size
		}
		if strings.Contains(string(content), "sourceMappingURL") || kinds[name[strings.LastIndex(name, "."):]] == "" {
			t.Errorf("%s does not belong into the program", name)
		}
		return err
	})
	t.Logf("first page %d bytes, whole %d bytes, compressed", first, whole)
	if err != nil || first == 0 || first > firstBudget || whole > wholeBudget {
		t.Errorf("%v: the first page is %d bytes (budget %d), the whole %d (budget %d)", err, first, firstBudget, whole, wholeBudget)
	}
}
