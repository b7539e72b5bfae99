//go:build integration || slow

package mojaloop

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

// scheme is a simulated hub with greenbank and bluebank, two tenants of one payhub, as its participants.
type scheme struct {
	*dev.Process
	hub     *simhub.Hub
	key     *rsa.PrivateKey // of the hub, and of pinkbank and fxbank
	address string          // where the hub reaches its participants
	trusted string          // the folder of the public keys
	flags   []string
	// outside says that the simulated institution is there that payFromOutside pays by.
	outside bool
	// registrations counts the requests about parties: each has an id of its own.
	registrations int
	front         *front
}

// newScheme starts both, on the default flows. settings are both tenants' under mojaloop, and more are their others. With fxProviders
// the switch lists no provider.
func newScheme(t *testing.T, settings, more map[string]any, flags ...string) *scheme {
	t.Helper()
	s := newSwitch(t, settings, more, flags...)
	s.Process = dev.Start(t, "", s.flags...)
	return s
}

// newSwitch is newScheme without payhub, whose flags it prepares.
func newSwitch(t *testing.T, settings, more map[string]any, flags ...string) *scheme {
	t.Helper()
	folder := t.TempDir()
	key := writeKey(t, folder, "switch")
	for _, simulated := range []string{"pinkbank", "fxbank"} { // they sign with the hub's key
		if err := os.Link(filepath.Join(folder, "trusted/switch.pem"), filepath.Join(folder, "trusted", simulated+".pem")); err != nil {
			t.Fatal(err)
		}
	}
	front := &front{}
	hub, err := simhub.New(simhub.Options{
		Seed: 1, Key: key, Now: front.now, CoreOnly: settings["fxProviders"] != nil, ISO20022: settings["format"] == "iso20022",
		SignedRemovals: true, NoOnUs: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	server := hubtest.NewServer(t, front.handler(hub.Handler()))
	running, stop := context.WithCancel(context.Background())
	var ended sync.WaitGroup
	ended.Go(func() { hub.Run(running) })
	t.Cleanup(func() { // after payhub, which is started later
		stop()
		ended.Wait()
		server.Close()
	})
	address := hubtest.FreeAddress(t)
	var tenants []map[string]any
	for bank, phone := range map[string]string{dev.PayerBank: dev.Payer, dev.PayeeBank: dev.Payee} {
		public := publicKey(t, writeKey(t, folder, bank))
		if err := hub.Register(simhub.Participant{FSPID: bank, URL: "http://" + address + "/fspiop/" + bank, PublicKey: public}); err != nil {
			t.Fatal(err)
		}
		hub.RegisterParty("MSISDN", phone, "", bank)
		part := map[string]any{
			"hub": server.URL, "version": "1.1", "signKey": filepath.Join(folder, bank+".key"), "verifyKeys": filepath.Join(folder, "trusted"),
		}
		maps.Copy(part, settings)
		tenant := map[string]any{"id": bank, "scheme": "mojaloop", "mojaloop": part}
		maps.Copy(tenant, more)
		tenants = append(tenants, tenant)
	}
	text, err := json.Marshal(tenants)
	if err != nil {
		t.Fatal(err)
	}
	flags = append(flags, "--hub.tenants", string(text), "--scheme-listen", address)
	return &scheme{hub: hub, key: key, address: address, trusted: filepath.Join(folder, "trusted"), flags: flags, front: front}
}

// restart ends payhub with a signal and starts it again.
func (s *scheme) restart(t *testing.T, signal os.Signal) {
	t.Helper()
	s.Process = s.Again(signal, s.flags...)
}

func sleep() { time.Sleep(100 * time.Millisecond) }

// keys has the function that returns each participant's key. All tests share them, because generating one is slow.
var keys sync.Map

// writeKey writes a participant's key: NAME.key, and what others trust in trusted/NAME.pem.
func writeKey(t *testing.T, folder, name string) *rsa.PrivateKey {
	t.Helper()
	generate, _ := keys.LoadOrStore(name, sync.OnceValues(func() (*rsa.PrivateKey, error) { return rsa.GenerateKey(rand.Reader, 2048) }))
	key, err := generate.(func() (*rsa.PrivateKey, error))()
	if err != nil {
		t.Fatal(err)
	}
	private := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)})
	for file, text := range map[string]string{name + ".key": string(private), "trusted/" + name + ".pem": publicKey(t, key)} {
		path := filepath.Join(folder, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return key
}

func publicKey(t *testing.T, key *rsa.PrivateKey) string {
	t.Helper()
	text, err := jws.MarshalPublicKey(&key.PublicKey)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// fault makes the next message of a kind go wrong.
func (s *scheme) fault(t *testing.T, f simhub.Fault) {
	t.Helper()
	if f.Count == 0 && f.Share == 0 {
		f.Count = 1
	}
	if _, err := s.hub.Faults().Add(f); err != nil {
		t.Fatal(err)
	}
}
