//go:build integration || slow

package mcm

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/keygen"

	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

var testRoot = sync.OnceValue(func() crypto.Signer { return must(keygen.RSA(jwsBits, []byte("the root key of these tests"))) })

func publicPEM(key crypto.Signer) string { return string(must(jws.MarshalPublicKey(key.Public()))) }

// keyStore is the part of a Connection Manager that has one DFSP's key.
type keyStore struct {
	sync.Mutex
	published          entry
	uploads            map[string]bool
	down, losesReplies bool
}

func (s *keyStore) RoundTrip(r *http.Request) (*http.Response, error) {
	s.Lock()
	defer s.Unlock()
	if s.down || r.URL.Path != "/dfsps/green/jwscerts" {
		return nil, errors.New("unreachable")
	}
	if r.Method == http.MethodPost {
		text := must(io.ReadAll(r.Body))
		s.uploads[string(text)] = true
		if err := json.Unmarshal(text, &s.published); err != nil || s.losesReplies {
			return nil, errors.New("connection reset")
		}
	}
	w := httptest.NewRecorder()
	err := json.NewEncoder(w).Encode(s.published)
	return w.Result(), err
}

func (s *keyStore) with(do func()) {
	s.Lock()
	defer s.Unlock()
	do()
}

// rotationTest has a key that is due at the time at, which is two minutes after the start.
type rotationTest struct {
	*testing.T
	*keyStore
	at time.Time
}

func testRotation(t *testing.T, test func(rotationTest)) {
	root := testRoot()
	synctest.Test(t, func(t *testing.T) {
		enrolled := entry{PublicKey: publicPEM(root), CreatedAt: float64(time.Now().Add(-day).Unix())}
		test(rotationTest{t, &keyStore{published: enrolled, uploads: map[string]bool{}}, time.Now().Add(2 * time.Minute)})
	})
}

func (r rotationTest) startNode(days int) (key *OwnKey, crash func()) {
	key = NewOwnKey(Rotation{
		Service: Service{URL: "http://mcm.test", Client: &http.Client{Transport: r.keyStore}}, FSPID: "green", Root: testRoot,
		Days: days, At: 2 * time.Minute, Propagation: 90 * time.Second, Log: slog.New(slog.DiscardHandler), Now: time.Now,
	})
	ctx, crash := context.WithCancel(r.Context())
	go key.Run(ctx)
	synctest.Wait()
	return key, crash
}

// expect compares how nodes sign at a time after the scheduled one.
func (r rotationTest) expect(after time.Duration, want string, nodes ...*OwnKey) {
	r.Helper()
	time.Sleep(time.Until(r.at.Add(after)))
	synctest.Wait()
	r.Lock()
	defer r.Unlock()
	name := func(key crypto.Signer) string {
		if publicPEM(key) == publicPEM(testRoot()) {
			return "root"
		}
		if r.published.isOf(key) {
			return "published"
		}
		return "unpublished"
	}
	for i, node := range nodes {
		s, got := node.Signing(), "none"
		if s.Key != nil {
			got = name(s.Key)
		}
		if s.Other != nil {
			got += " and " + name(s.Other)
		}
		if s.Draining {
			got += ", quotes wait"
		} else if s.Wait > 0 {
			got += ", requests wait"
		}
		if node.Status().Problem != nil {
			got += ", failing"
		}
		if got != want {
			r.Errorf("node %d after %v: %s; want %s", i, after, got, want)
		}
	}
}

func TestNodesRotateToOneKey(t *testing.T) {
	testRotation(t, func(r rotationTest) {
		a, _ := r.startNode(1)
		b, _ := r.startNode(1)
		follower, _ := r.startNode(0)
		r.expect(-31*time.Second, "root", a, b)
		r.expect(-30*time.Second, "root, quotes wait", a, b)
		r.expect(-15*time.Second, "root and unpublished, requests wait", a, b)
		r.expect(11*time.Second, "published and root, requests wait", a, b, follower)
		r.expect(89*time.Second, "published and root, requests wait", a, b)
		r.expect(101*time.Second, "published", a, b, follower)
		r.expect(day+time.Second, "published and unpublished, requests wait", a, b)
		restarted, _ := r.startNode(1)
		if publicPEM(restarted.Signing().Other) != publicPEM(a.Signing().Other) {
			r.Error("a node that starts during a change does not have the previous key")
		}
		r.expect(day+2*time.Minute, "published", a, b, follower, restarted)
		if len(r.uploads) != 2 || !r.published.created().Equal(r.at.Add(day)) || !a.Status().Next.Equal(r.at.Add(2*day)) {
			r.Errorf("%d keys in two days; the last was created at %v", len(r.uploads), r.published.created())
		}
	})
}

func TestACrashAfterTheUploadLosesNoKey(t *testing.T) {
	testRotation(t, func(r rotationTest) {
		r.losesReplies = true
		node, crash := r.startNode(1)
		r.expect(time.Second, "root and published, requests wait, failing", node)
		crash()
		r.with(func() { r.down = true })
		node, _ = r.startNode(1)
		r.expect(5*time.Second, "none, requests wait, failing", node)
		r.with(func() { r.down = false })
		r.expect(100*time.Second, "published and unpublished, requests wait", node)
		r.expect(101*time.Second, "published", node)
	})
}

func TestAnOutagePostponesTheRotationByADay(t *testing.T) {
	testRotation(t, func(r rotationTest) {
		node, _ := r.startNode(1)
		r.with(func() { r.down = true })
		r.expect(noticeWindow, "root, failing", node)
		r.with(func() { r.down = false })
		r.expect(time.Hour, "root, failing", node)
		r.expect(day+2*time.Minute, "published", node)
	})
}

func TestAnothersKeyIsNotOverwritten(t *testing.T) {
	_, foreign := newKey(t)
	testRotation(t, func(r rotationTest) {
		node, _ := r.startNode(1)
		r.with(func() { r.published.PublicKey = foreign })
		r.expect(time.Minute, "root, failing", node)
		if len(r.uploads) > 0 || !errors.Is(node.Status().Problem, errForeignKey) {
			r.Errorf("%d uploads, and the problem is: %v", len(r.uploads), node.Status().Problem)
		}
	})
}

// A node of a later release has to derive the key that an earlier one has published.
func TestDerivedKeysNeverChange(t *testing.T) {
	const want = "69c4d50224a09edd36dc79e27ef225fc330b4db6c5c37b185b0abbbe474ff13a"
	if got := fmt.Sprintf("%x", sha256.Sum256([]byte(publicPEM(must(deriveKey(testRoot(), "green", 1767225600)))))); got != want {
		t.Errorf("the key's digest is %s", got)
	}
}

func TestEnrolmentKeepsARotatedKey(t *testing.T) {
	rotated := publicPEM(must(deriveKey(testRoot(), "green", 1767225600)))
	s := &simulator{lists: map[string][]map[string]any{}, t: t}
	s.documents = map[string]map[string]any{"/jwscerts": {"publicKey": rotated, "createdAt": 1767225600}}
	manager := httptest.NewServer(s)
	defer manager.Close()
	o := Enrolment{
		Service: Service{URL: manager.URL, Client: manager.Client()}, FSPID: "green", Folder: t.TempDir(),
		Endpoint: must(url.Parse("https://green.example")), Now: time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC),
		NewKey: func(int) (crypto.Signer, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) },
	}
	if _, err := Enroll(t.Context(), o); err == nil || !strings.Contains(err.Error(), "--replace") {
		t.Errorf("an enrolment with another root key: %v", err)
	}
	root := toPEM("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(testRoot())))
	if err := os.WriteFile(filepath.Join(o.Folder, "jws.key"), root, 0o600); err != nil {
		t.Fatal(err)
	}
	must(Enroll(t.Context(), o))
	if s.documents["/jwscerts"]["publicKey"] != rotated {
		t.Error("the enrolment has replaced the key")
	}
}
