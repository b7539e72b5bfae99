//go:build integration || slow

package mcm

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// simulator is a Connection Manager that stores what it is sent, by path.
type simulator struct {
	sync.Mutex
	documents map[string]map[string]any
	lists     map[string][]map[string]any
	t         *testing.T
}

func (s *simulator) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.Lock()
	defer s.Unlock()
	path := strings.TrimPrefix(r.URL.Path, "/dfsps/green")
	isList := strings.HasSuffix(path, "bound") || strings.Contains(path, "gress/")
	var result any = s.documents[path]
	switch {
	case strings.HasPrefix(path, "/dfsps/unknown"):
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodPost:
		text, _ := io.ReadAll(r.Body)
		s.t.Logf("POST %s %s", r.URL.Path, text)
		if strings.Contains(string(text), "PRIVATE") {
			s.t.Errorf("a private key was sent to %s", path)
		}
		body := map[string]any{}
		_ = json.Unmarshal(text, &body)
		result, s.documents[path] = body, body
		if isList {
			s.lists[path] = append(s.lists[path], map[string]any{"csr": body["clientCSR"], "value": body["value"], "state": csrLoaded})
		}
		if path == "/enrollments/outbound/7/certificate" {
			maps.Copy(s.lists["/enrollments/outbound"][0], map[string]any{"state": "CERT_SIGNED", "certificate": body["certificate"]})
		}
	case isList:
		result = s.lists[path]
	case s.documents[path] == nil:
		w.WriteHeader(http.StatusNotFound)
	}
	_ = json.NewEncoder(w).Encode(result)
}

// expectOnboarding reads what the real service's onboarding reads.
func (s *simulator) expectOnboarding(host string, now time.Time) {
	s.t.Helper()
	c := must(x509.ParseCertificate(fromPEM(s.lists["/enrollments/outbound"][0]["certificate"].(string))))
	if c.Subject.CommonName != host || c.NotAfter.Before(now.Add(renewal)) {
		s.t.Errorf("the switch would call %s until %s", c.Subject.CommonName, c.NotAfter)
	}
	if list := fmt.Sprint(s.documents["/endpoints/egress"]["ipList"]); list != "[map[address:192.0.2.1/32 ports:[443]]]" {
		s.t.Errorf("the gateway would admit %s", list)
	}
	if status := fmt.Sprint(s.documents["/states"]["HUB_CERT"]); !strings.Contains(status, "completed") {
		s.t.Errorf("the operator sees %s", status)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newEnrolment(t *testing.T) (*simulator, Enrolment) {
	s := &simulator{documents: map[string]map[string]any{}, lists: map[string][]map[string]any{}, t: t}
	manager := httptest.NewServer(s)
	t.Cleanup(manager.Close)
	return s, Enrolment{
		Service: Service{URL: manager.URL, Client: manager.Client()}, FSPID: "green", Folder: t.TempDir(), Egress: []string{"192.0.2.1/32"},
		Endpoint: must(url.Parse("https://green.example/fspiop/green")), Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
		NewKey: func(int) (crypto.Signer, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) },
	}
}

func TestEnrolmentInBothDirections(t *testing.T) {
	s, o := newEnrolment(t)
	expectWaiting := func(want ...string) {
		t.Helper()
		var waiting []string
		for _, step := range must(Enroll(t.Context(), o)) {
			if step.Waiting {
				waiting = append(waiting, step.Name)
			}
		}
		if !slices.Equal(waiting, want) {
			t.Fatalf("waiting for %q, want %q", waiting, want)
		}
	}
	file := func(name string) string { return filepath.Join(o.Folder, name) }
	for range 2 {
		expectWaiting("our client certificate", "the switch's client certificate", "the scheme's CA")
	}
	inbound := s.lists["/enrollments/inbound"]
	if len(inbound) != 1 || len(s.lists["/endpoints/ingress/urls"]) != 1 || must(os.Stat(file("jws.key"))).Mode().Perm() != 0o600 {
		t.Fatalf("a second run repeated a request, or a key is readable: %v", s.lists)
	}

	// The scheme's operator signs our request and makes one for the switch.
	if subject := requestOf(inbound[0]["csr"].(string)).Subject; len(subject.Names) > 0 {
		t.Errorf("the standard role does not sign a request for %s", subject)
	}
	scheme := &enrolment{Enrolment: o, caKey: must(o.NewKey(0))}
	root := must(scheme.issue(&x509.Certificate{IsCA: true, BasicConstraintsValid: true}, scheme.caKey.Public(), 5))
	scheme.ca, s.documents["/hub/ca"] = must(x509.ParseCertificate(fromPEM(root))), map[string]any{"rootCertificate": string(root)}
	inbound[0]["state"], inbound[0]["certificate"] = "CERT_SIGNED", string(must(scheme.signRequest(inbound[0]["csr"].(string))))
	request := toPEM("CERTIFICATE REQUEST", must(x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, scheme.caKey)))
	s.lists["/enrollments/outbound"] = []map[string]any{{"id": 7, "state": csrLoaded, "csr": string(request)}}
	expectWaiting()
	s.expectOnboarding("green.example", o.Now)
	o.Endpoint.Host = "moved.example"
	expectWaiting()
	s.expectOnboarding("moved.example", o.Now)

	ours := x509.NewCertPool()
	ours.AppendCertsFromPEM(must(os.ReadFile(file("ca.crt"))))
	caller := must(x509.ParseCertificate(fromPEM(s.lists["/enrollments/outbound"][0]["certificate"].(string))))
	must(caller.Verify(x509.VerifyOptions{Roots: ours, CurrentTime: o.Now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}))
	must(tls.LoadX509KeyPair(file("client.crt"), file("client.key")))

	o.Now = o.Now.AddDate(0, 0, 350)
	expectWaiting("our client certificate")
	s.expectOnboarding("moved.example", o.Now)
	server := must(tls.LoadX509KeyPair(file("server.crt"), file("server.key"))).Leaf
	must(server.Verify(x509.VerifyOptions{Roots: ours, CurrentTime: o.Now.AddDate(0, 6, 0), DNSName: "moved.example"}))
	if len(s.lists["/enrollments/inbound"]) != 2 {
		t.Error("no new client certificate was requested before the expiry")
	}

	o.Folder = t.TempDir()
	if _, err := Enroll(t.Context(), o); err == nil || !strings.Contains(err.Error(), "--replace") {
		t.Errorf("an enrolment from another folder: %v", err)
	}
	if status := fmt.Sprint(s.documents["/states"]["DFSP_CA"]); !strings.Contains(status, "inError") {
		t.Errorf("the failure was reported as %s", status)
	}
}

func TestEnrolmentStoresAListedChainAndExplainsAnUnknownDFSP(t *testing.T) {
	s, o := newEnrolment(t)
	scheme := &enrolment{Enrolment: o, caKey: must(o.NewKey(0))}
	issuer := string(must(scheme.issue(&x509.Certificate{IsCA: true, BasicConstraintsValid: true}, scheme.caKey.Public(), 5)))
	s.documents["/hub/servercerts"] = map[string]any{"intermediateChain": []string{issuer}}
	must(Enroll(t.Context(), o))
	if stored, err := os.ReadFile(filepath.Join(o.Folder, "scheme-ca.crt")); string(stored) != issuer {
		t.Errorf("scheme-ca.crt has %q: %v", stored, err)
	}

	o.FSPID = "unknown"
	if _, err := Enroll(t.Context(), o); err == nil || !strings.Contains(err.Error(), `has created the DFSP "unknown"`) {
		t.Errorf("the error is %v", err)
	}
}
