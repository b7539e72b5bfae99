package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// payeeOfScheme is a customer of the scheme simulator's own DFSP.
const payeeOfScheme = "27820000002"

// measureScheme compares payments through a Mojaloop scheme with those of the last release.
func measureScheme(ctx context.Context, b *bench) error {
	now, released, err := b.againstRelease(ctx, func(b *bench) (result, error) { return b.payThroughSimulator(ctx) })
	if err == nil {
		b.table.add(paymentFigures("Mojaloop payment", now, released, ratioAtMost(1), target{})...)
	}
	return err
}

// payThroughSimulator makes payments in which every message is signed and verified. payhub is the payer's DFSP; a simulator in a
// process of its own is switch and payee.
func (b *bench) payThroughSimulator(ctx context.Context) (result, error) {
	hub, err := b.startScheme(ctx)
	if err != nil {
		return result{}, err
	}
	defer hub.end()
	s, err := b.startPayhub(ctx, append([]string{"dev"}, hub.settings()...)...)
	if err != nil {
		return result{}, err
	}
	defer s.end()
	if err := hub.admit(ctx, s); err != nil {
		return result{}, err
	}
	return b.payInALoop(ctx, nodes{s}, "scheme", to(payeeOfScheme))
}

// scheme is the simulator, and the keys with which greenbank takes part in it.
type scheme struct {
	*process
	url, folder, publicKey string
}

// startScheme starts the simulator. Nobody outside of it takes part yet.
func (b *bench) startScheme(ctx context.Context) (s *scheme, err error) {
	s = &scheme{}
	if s.folder, err = os.MkdirTemp(b.folder, "scheme-"); err != nil {
		return nil, err
	}
	if s.publicKey, err = newKey(s.file("greenbank.key")); err != nil {
		return nil, err
	}
	s.process, err = b.start(b.binary, s.file("log"), nil, "sim", "mojaloop", "--listen", "127.0.0.1:0", "--addresses-file", s.file("addresses.json"))
	if err != nil {
		return nil, err
	}
	bound := map[string]string{}
	err = s.until(ctx, time.Minute, "addresses file", func() bool {
		text, err := os.ReadFile(s.file("addresses.json"))
		return err == nil && json.Unmarshal(text, &bound) == nil
	})
	for _, address := range bound { // it has one
		s.url = "http://" + address
	}
	if err == nil {
		err = keepPeers(ctx, s.url, s.file("peers"))
	}
	if err != nil {
		s.end()
		return nil, err
	}
	return s, nil
}

func (s *scheme) file(name string) string { return filepath.Join(s.folder, name) }

func (s *scheme) end() { s.stop(syscall.SIGTERM) }

// settings make a node greenbank's.
func (s *scheme) settings() []string {
	const secret = "the same at all nodes of a benchmark"
	return []string{"--scheme-listen", "127.0.0.1:0", "--hub.tenants", fmt.Sprintf(
		"[{id: greenbank, scheme: mojaloop, mojaloop: {hub: %q, signKey: %q, verifyKeys: %q, secret: %q}}]", s.url, s.file("greenbank.key"), s.file("peers"), secret)}
}

// admit makes greenbank a participant that is called back at a node.
func (s *scheme) admit(ctx context.Context, at *payhub) error {
	body, err := json.Marshal(map[string]string{"fspId": "greenbank", "url": "http://" + at.addresses["scheme"], "publicKey": s.publicKey})
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url+"/sim/mojaloop/participants", bytes.NewReader(body))
	if err != nil {
		return err
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("the simulated scheme does not admit greenbank: %s", answer.Status)
	}
	return nil
}

// keepPeers writes the public keys of the scheme's participants into a folder, a file each.
func keepPeers(ctx context.Context, hub, folder string) error {
	if err := os.Mkdir(folder, 0o700); err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, hub+"/sim/mojaloop/participants", nil)
	if err != nil {
		return err
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	var participants []struct{ FSPID, PublicKey string }
	if err := json.NewDecoder(answer.Body).Decode(&participants); err != nil {
		return err
	}
	for _, p := range participants {
		if err := os.WriteFile(filepath.Join(folder, p.FSPID+".pem"), []byte(p.PublicKey), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// newKey writes a new private key into a file and gives its public one.
func newKey(file string) (public string, err error) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return "", err
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return "", err
	}
	der, err := x509.MarshalPKIXPublicKey(&key.PublicKey)
	if err != nil {
		return "", err
	}
	err = os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600)
	return string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})), err
}
