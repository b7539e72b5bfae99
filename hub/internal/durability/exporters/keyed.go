package exporters

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/internal/platform/mask"
	"github.com/payhub/payhub/internal/platform/signingkey"
)

// PseudonymSeed returns the seed of mask.key, which outlasts a rotation of the audit key, or else auditSeed.
func PseudonymSeed(c config.Mask, auditSeed []byte) ([]byte, error) {
	if c.Key == "" {
		return auditSeed, nil
	}
	key, err := signingkey.Read(c.Key)
	if err != nil {
		return nil, fmt.Errorf("mask.key: %w", err)
	}
	return key.Seed(), nil
}

// auditMasker derives pseudonyms from a key that all nodes of a cluster share.
func auditMasker(c config.Mask, auditSeed []byte) (*mask.Masker, error) {
	seed, err := PseudonymSeed(c, auditSeed)
	if err != nil {
		return nil, err
	}
	secret := sha256.Sum256(append([]byte("payhub pseudonyms "), seed...))
	return mask.New(mask.Options{Fields: c.Fields, Patterns: c.Patterns, Key: secret[:]})
}

// keyedExporter is an audit exporter that is made in Open, once the node has the audit key.
type keyedExporter struct {
	export.Exporter // nil before Open
	keys            *auditkey.Keeper
	build           func(ed25519.PrivateKey) (*audit.Exporter, error)
	settings        export.Context
}

// Configure keeps the settings for Open.
func (e *keyedExporter) Configure(c export.Context) error {
	e.settings = c
	_, err := audit.ReadHead(c.Acknowledged.Metadata)
	return err
}

// Open waits for the key and connects the sink.
func (e *keyedExporter) Open(ctx context.Context) error {
	if e.Exporter == nil {
		key, err := e.keys.Await(ctx)
		if err != nil {
			return err
		}
		built, err := e.build(key)
		if err == nil {
			err = built.Configure(e.settings)
		}
		if err != nil {
			return err
		}
		e.Exporter = built
	}
	return e.Exporter.Open(ctx)
}
