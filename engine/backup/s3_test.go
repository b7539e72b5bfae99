package backup_test

import (
	"crypto/md5"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/engine/backup"
)

// withoutAWS hides the machine's credentials, and keeps the chain from querying the instance metadata address.
func withoutAWS(t *testing.T) {
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_CONFIG_FILE", filepath.Join(t.TempDir(), "config"))
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(t.TempDir(), "credentials"))
}

func TestABucketUsesTheStandardCredentialChain(t *testing.T) {
	var signature atomic.Value
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Connection", "close")
		if r.URL.Path == "/role" {
			fmt.Fprint(w, `{"AccessKeyId":"of-the-container","SecretAccessKey":"secret","Token":"token","Expiration":"2999-01-01T00:00:00Z"}`)
			return
		}
		signature.Store(r.Header.Get("Authorization"))
	}))
	defer server.Close()
	put := func() error {
		store, err := backup.Open("s3://bucket?region=eu-west-1&endpoint="+server.URL, os.Getenv)
		if err != nil {
			return err
		}
		return store.Put(t.Context(), "a", strings.NewReader("a"), 1)
	}
	wantKey := func(id string) {
		t.Helper()
		if err := put(); err != nil || !strings.Contains(fmt.Sprint(signature.Load()), "Credential="+id+"/") {
			t.Errorf("want the key %s: %v, %v", id, signature.Load(), err)
		}
	}
	withoutAWS(t)
	if err := put(); err == nil || !strings.Contains(err.Error(), "credentials") {
		t.Errorf("without any credentials: %v", err)
	}
	t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", server.URL+"/role")
	wantKey("of-the-container")
	profile := "[default]\naws_access_key_id = of-the-file\naws_secret_access_key = secret\n"
	if err := os.WriteFile(os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), []byte(profile), 0o600); err != nil {
		t.Fatal(err)
	}
	wantKey("of-the-file")
}

func TestAnUploadHasTheChecksumThatObjectLockRequires(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Connection", "close")
		body, err := io.ReadAll(r.Body)
		if sum := md5.Sum(body); err != nil || r.Header.Get("Content-MD5") != base64.StdEncoding.EncodeToString(sum[:]) {
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	defer server.Close()
	withoutAWS(t)
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	store, err := backup.Open("s3://bucket?region=eu-west-1&endpoint="+server.URL, os.Getenv)
	if err != nil {
		t.Fatal(err)
	}
	for _, content := range []string{"", "a", strings.Repeat("backup", 1<<20)} {
		if err := store.Put(t.Context(), "a", strings.NewReader(content), int64(len(content))); err != nil {
			t.Errorf("%d bytes: %v", len(content), err)
		}
	}
}

func TestAListingRequestsLargePagesUnlessTheyAreRejected(t *testing.T) {
	for _, accepted := range []string{"10000", ""} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Get("max-keys") != accepted {
				w.WriteHeader(http.StatusBadRequest)
				return
			}
			fmt.Fprint(w, "<ListBucketResult><Contents><Key>a</Key></Contents></ListBucketResult>")
		}))
		t.Cleanup(server.Close)
		store, err := backup.Open("s3://bucket?region=eu-west-1&endpoint="+server.URL, environment(nil))
		if err != nil {
			t.Fatal(err)
		}
		if names, err := store.List(t.Context(), ""); err != nil || len(names) != 1 {
			t.Errorf("with max-keys %q: %q, %v", accepted, names, err)
		}
	}
}

// environment has static credentials, and some further variables.
func environment(further map[string]string) func(string) string {
	return func(name string) string {
		if name == "AWS_ACCESS_KEY_ID" || name == "AWS_SECRET_ACCESS_KEY" {
			return "static"
		}
		return further[name]
	}
}

func TestAcceptEncodingIsSentButNotSigned(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Connection", "close")
		if signature := r.Header.Get("Authorization"); strings.Contains(signature, "accept-encoding") || signature == "" {
			t.Errorf("%s is signed with %q", r.Method, signature)
		}
		if got := r.Header.Get("Accept-Encoding"); got != "identity" {
			t.Errorf("%s accepts the encoding %q", r.Method, got)
		}
		fmt.Fprint(w, "<ListBucketResult></ListBucketResult>")
	}))
	defer server.Close()
	store, err := backup.Open("s3://bucket?region=auto&endpoint="+server.URL, environment(nil))
	if err != nil {
		t.Fatal(err)
	}
	_, err = store.List(t.Context(), "")
	if err := errors.Join(err, store.Put(t.Context(), "a", strings.NewReader("a"), 1), store.Delete(t.Context(), "a")); err != nil {
		t.Error(err)
	}
}

func TestABucketTrustsTheCABundle(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Connection", "close") }))
	defer server.Close()
	bundle := filepath.Join(t.TempDir(), "ca.crt")
	open := func(content []byte) (backup.Store, error) {
		if err := os.WriteFile(bundle, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return backup.Open("s3://bucket?region=eu-west-1&endpoint="+server.URL, environment(map[string]string{"AWS_CA_BUNDLE": bundle}))
	}
	if _, err := open([]byte("no certificate")); err == nil || !strings.Contains(err.Error(), "AWS_CA_BUNDLE") {
		t.Errorf("a file without a certificate: %v", err)
	}
	store, err := open(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	if err == nil {
		err = store.Put(t.Context(), "a", strings.NewReader("a"), 1)
	}
	if err != nil {
		t.Error(err)
	}
}
