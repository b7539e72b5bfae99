//go:build integration || slow

package mojaloop

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/internal/platform/atomicfile"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

type publishedKey struct {
	DFSPID    string `json:"dfspId"`
	PublicKey string `json:"publicKey"`
	CreatedAt int64  `json:"createdAt"`
}

// manager is a Connection Manager with greenbank's key. It calls uploaded for each new one.
type manager struct {
	mu       sync.Mutex
	key      publishedKey
	uploaded func(publicKey string)
}

func (m *manager) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.key
	if r.Method == http.MethodPost && json.NewDecoder(r.Body).Decode(&m.key) == nil && m.key != before {
		m.uploaded(m.key.PublicKey)
	}
	if r.URL.Path == "/dfsps/jwscerts" {
		_ = json.NewEncoder(w).Encode([]publishedKey{m.key})
		return
	}
	_ = json.NewEncoder(w).Encode(m.key)
}

// rotation describes the scheme in which greenbank rotates its key. Like the reference SDK, bluebank has one key of it at a time.
type rotation struct {
	name string
	// peerLearns and switchLearns are how long after the upload each has the new key. With 0, the switch verifies nothing.
	peerLearns, switchLearns time.Duration
	bothWays                 bool
}

func TestPaymentsRunThroughAKeyRotation(t *testing.T) {
	for _, c := range []rotation{
		{"both ways", 50 * time.Second, 0, true},
		{"the switch and the peer are slower than the propagation time", 150 * time.Second, 110 * time.Second, false},
	} {
		hubtest.Run(t, c.name, c.run)
	}
}

// start runs two nodes. The second has only workers, and shares the first one's ledgers.
func (c rotation) start(t *testing.T, at time.Time) (s *scheme, second func() *dev.Process) {
	s = newScheme(t, map[string]any{"secret": strings.Repeat("s", 32)}, nil)
	var tenants []map[string]any
	if err := json.Unmarshal([]byte(s.flags[1]), &tenants); err != nil {
		t.Fatal(err)
	}
	enrolled, _ := jws.MarshalPublicKey(s.hub.Keys().Keys(dev.PayerBank)[0])
	m := &manager{key: publishedKey{dev.PayerBank, string(enrolled), at.Add(-48 * time.Hour).Unix()}}
	service := hubtest.NewServer(t, m)
	t.Cleanup(service.Close)
	var peersCopy string
	for _, tenant := range tenants {
		if settings := tenant["mojaloop"].(map[string]any); tenant["id"] == dev.PayerBank {
			peersCopy = filepath.Join(settings["verifyKeys"].(string), dev.PayerBank+".pem")
			timeOfDay := at.Sub(at.Truncate(24 * time.Hour))
			settings["connectionManager"] = map[string]any{"url": service.URL, "rotateDays": 1, "rotateAt": timeOfDay.String()}
		}
	}
	register := func(key string) {
		greenbank := simhub.Participant{FSPID: dev.PayerBank, URL: "http://" + s.address + "/fspiop/greenbank", PublicKey: key}
		if err := s.hub.Register(greenbank); err != nil {
			t.Error(err)
		}
	}
	if c.switchLearns == 0 {
		register("")
	}
	m.uploaded = func(key string) {
		time.AfterFunc(c.peerLearns, func() { _ = atomicfile.Write(peersCopy, []byte(key)) }) // the test reads it back
		if c.switchLearns > 0 {
			time.AfterFunc(c.switchLearns, func() { register(key) })
		}
	}
	t.Cleanup(func() {
		if text, _ := os.ReadFile(peersCopy); string(text) != m.key.PublicKey || m.key.CreatedAt != at.Unix() {
			t.Error("the peer does not have a key of the scheduled time")
		}
	})
	text, _ := json.Marshal(tenants)
	s.flags[1] = string(text)
	s.restart(t, syscall.SIGTERM)
	return s, func() *dev.Process {
		return dev.StartCommand(t, t.TempDir(), "server", "--roles", "[connectors]", "--hub.gateway", s.Addresses.GRPC, "--engine.data", s.Data,
			"--hub.tenants", s.flags[1], "--scheme-listen", hubtest.FreeAddress(t))
	}
}

func (c rotation) run(t *testing.T) {
	const rounds, interval = 16, 11 * time.Second
	at := time.Now().Add(time.Minute).Truncate(time.Second)
	s, startSecond := c.start(t, at)
	second := startSecond()
	s.AwaitEnd(s.Begin("float", dev.TransferBody("100", "USD")))
	back := strings.NewReplacer(dev.Payer, dev.Payee, dev.Payee, dev.Payer).Replace(dev.TransferBody("1", "USD"))
	var ids []string
	for i := range rounds {
		ids = append(ids, s.Begin(fmt.Sprint("out-", i), dev.TransferBody("2", "USD")))
		if c.bothWays {
			s.Ask(http.MethodPost, "/channel/transfer", back,
				"Platform-TenantId: "+dev.PayeeBank, fmt.Sprint("X-CorrelationID: in-", i), "Content-Type: application/json")
		}
		if since := time.Since(at); since >= 0 && since < interval { // just after the upload
			second.End(syscall.SIGTERM)
			second = startSecond()
		}
		time.Sleep(interval)
	}
	time.Sleep(time.Until(at.Add(c.peerLearns + 30*time.Second)))
	for i, id := range ids {
		if end, states := s.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Errorf("payment %d went %v and ended %+v", i, states, end.ErrorInformation)
		}
	}
	moved := 100 + 2*rounds
	if c.bothWays {
		moved -= rounds
	}
	awaitMoney(t, s, fmt.Sprintf("green %d.00 (held 0.00), blue %d.00", 1000-moved, moved))
	s.CheckBooks()
	created := fmt.Sprintf(`payhub_mojaloop_signing_key_created_timestamp_seconds{tenant="greenbank"} %g`, float64(at.Unix()))
	for i, node := range []*dev.Process{s.Process, second} {
		if !strings.Contains(node.Manage("/metrics").Body, created) {
			t.Errorf("node %d does not have the new key", i)
		}
	}
	type expiry struct {
		Kind, Name           string
		CreatedAt, ExpiresAt int64
		Failing              bool
	}
	var diagnosis struct{ Expiries []expiry }
	s.Ask(http.MethodGet, "/api/v1/doctor", "").JSON(t, &diagnosis)
	want := expiry{
		Kind: "signingKey", Name: dev.PayerBank, CreatedAt: at.UnixMilli(), ExpiresAt: at.Add(24 * time.Hour).UnixMilli(),
	}
	if len(diagnosis.Expiries) != 1 || diagnosis.Expiries[0] != want {
		t.Errorf("the doctor lists %+v", diagnosis.Expiries)
	}
	if !strings.Contains(second.Manage("/metrics").Body, "payhub_connector_job_duration_seconds_count") {
		t.Error("the second node has served no job since its restart")
	}
	if queue := s.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").Body; !strings.Contains(queue, `"items":[]`) {
		t.Errorf("the exception queue: %s", queue)
	}
}
