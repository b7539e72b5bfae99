package auditkey

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/internal/platform/mask"
)

// auditKeys holds the key that signs the audit stream, which all nodes of a cluster share.
type auditKeys struct {
	cluster *membership
	ring    *auditkey.Ring // set by open, before the engine joins its cluster
}

// open reads the key. The data folder must be locked. A single node creates a missing key at once, and a node of a cluster gets it from agree.
func (k *auditKeys) open(n *node, needed bool) error {
	c := auditkey.Config{Data: n.Engine.Data, File: AuditKeyFile(&n.Config), Configured: n.Audit.Key != "", Needed: needed, Now: time.Now, Log: n.log}
	if _, err := os.Stat(c.File); !errors.Is(err, fs.ErrNotExist) || needed && !n.Clustered() {
		if c.Key, err = SigningKey(c.File); err != nil && needed {
			return err
		} else if err != nil { // a node without exporters starts anyway, and does not use that file
			c.File, c.Configured = filepath.Join(c.Data, "audit.key"), false
		}
	}
	ring, err := auditkey.Open(c)
	k.ring = ring
	k.cluster.auditRing.Store(ring)
	return err
}

// respond serves other nodes. Until this node's engine has started, no caller counts as a member.
func (k *auditKeys) respond(_ context.Context, from string, body []byte) ([]byte, error) {
	engine := k.cluster.engine.Load()
	return k.ring.Respond(engine != nil && slices.Contains(memberIDs(engine), from), body)
}

// agree keeps the key in agreement with the cluster until ctx ends.
func (k *auditKeys) agree(ctx context.Context) {
	engine := k.cluster.engine.Load()
	calls := engine.Router().Calls()
	k.ring.Run(ctx, auditkey.Cluster{Self: calls.Self(), Members: func() []string { return memberIDs(engine) }, Call: calls.Call}, func() {
		for _, h := range engine.Hosted() {
			h.RestartExporters()
		}
	})
}

func memberIDs(engine *enginenode.Node) (ids []string) {
	for _, m := range engine.Configuration().Members {
		ids = append(ids, m.ServerID())
	}
	return ids
}

// pseudonymSeed returns the seed of mask.key, which outlasts a rotation of the audit key, or else auditSeed.
func pseudonymSeed(c config.Mask, auditSeed []byte) ([]byte, error) {
	if c.Key == "" {
		return auditSeed, nil
	}
	key, err := ReadSigningKey(c.Key)
	if err != nil {
		return nil, fmt.Errorf("mask.key: %w", err)
	}
	return key.Seed(), nil
}

// auditMasker derives pseudonyms from a key that all nodes of a cluster share.
func auditMasker(c config.Mask, auditSeed []byte) (*mask.Masker, error) {
	seed, err := pseudonymSeed(c, auditSeed)
	if err != nil {
		return nil, err
	}
	secret := sha256.Sum256(append([]byte("payhub pseudonyms "), seed...))
	return mask.New(mask.Options{Fields: c.Fields, Patterns: c.Patterns, Key: secret[:]})
}

// auditKeyTimeout is how long an exporter waits for the audit key before it reports a failure.
const auditKeyTimeout = 15 * time.Second

// await returns the audit key once the node has it.
func (k *auditKeys) await(ctx context.Context) (ed25519.PrivateKey, error) {
	select {
	case <-k.ring.Ready():
		return k.ring.Key(), nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(auditKeyTimeout):
		return nil, errors.New("this node has no audit key yet: it needs a node that has the key, or a quorum of nodes to create one")
	}
}

// keyedExporter is an audit exporter that is made in Open, once the node has the audit key.
type keyedExporter struct {
	export.Exporter // nil before Open
	keys            *auditKeys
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
		key, err := e.keys.await(ctx)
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

// AuditKeyFile returns the file of the key that signs the audit stream.
func AuditKeyFile(c *config.Config) string {
	if c.Audit.Key != "" {
		return c.Audit.Key
	}
	return filepath.Join(c.Engine.Data, "audit.key")
}
