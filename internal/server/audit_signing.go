package server

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/mask"
	"github.com/payhub/payhub/internal/server/auditkey"
)

// openAuditKey reads the node's audit key; the data folder must be this process's own. A node that is alone creates
// a missing key at once, and a node of a cluster gets it from agreeOnAuditKey.
func (n *node) openAuditKey(needed bool) error {
	c := auditkey.Config{Data: n.Engine.Data, File: AuditKeyFile(&n.Config), Configured: n.Audit.Key != "", Needed: needed, Now: time.Now, Log: n.log}
	if _, err := os.Stat(c.File); !errors.Is(err, fs.ErrNotExist) || needed && !n.clustered() {
		if c.Key, err = SigningKey(c.File); err != nil && needed {
			return err
		} else if err != nil { // a node without exporters starts all the same, and leaves that file alone
			c.File, c.Configured = filepath.Join(c.Data, "audit.key"), false
		}
	}
	ring, err := auditkey.Open(c)
	n.backups.auditKey = ring
	return err
}

// serveAuditKey responds to other nodes. Until this node's engine has started, no caller counts as a member.
func (n *node) serveAuditKey(_ context.Context, from string, body []byte) ([]byte, error) {
	engine := n.backups.engine.Load()
	return n.backups.auditKey.Respond(engine != nil && slices.Contains(memberIDs(engine), from), body)
}

func memberIDs(engine *enginenode.Node) (ids []string) {
	for _, m := range engine.Configuration().Members {
		ids = append(ids, m.ServerID())
	}
	return ids
}

// agreeOnAuditKey keeps the audit key in agreement with the cluster until the node ends.
func (n *node) agreeOnAuditKey(ctx context.Context, engine *enginenode.Node) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	calls := engine.Router().Calls()
	restart := func() {
		for _, h := range engine.Hosted() {
			h.RestartExporters()
		}
	}
	cluster := auditkey.Cluster{Self: calls.Self(), Members: func() []string { return memberIDs(engine) }, Call: calls.Call}
	var running sync.WaitGroup
	running.Go(func() { n.backups.auditKey.Run(ctx, cluster, restart) })
	n.onStop("agreement on the audit key", func(context.Context) error {
		cancel()
		running.Wait()
		return nil
	})
}

// auditMasker derives pseudonyms from the audit key, so that all nodes of a cluster make the same ones.
func (n *node) auditMasker(seed []byte) (*mask.Masker, error) {
	secret := sha256.Sum256(append([]byte("payhub pseudonyms "), seed...))
	return mask.New(mask.Options{Fields: n.Mask.Fields, Patterns: n.Mask.Patterns, Key: secret[:]})
}

// auditKeyTimeout is how long an exporter waits for the audit key before it reports a failure.
const auditKeyTimeout = 15 * time.Second

// keyedExporter is an audit exporter that is made in Open, once the node has the audit key.
type keyedExporter struct {
	export.Exporter // nil before Open
	ring            *auditkey.Ring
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
		select {
		case <-e.ring.Ready():
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(auditKeyTimeout):
			return errors.New("this node has no audit key yet: it needs a node that has the key, or a quorum of nodes to create one")
		}
		built, err := e.build(e.ring.Key())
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

// AuditKeyFile is where the key is that audit streams are signed with.
func AuditKeyFile(c *config.Config) string {
	if c.Audit.Key != "" {
		return c.Audit.Key
	}
	return filepath.Join(c.Engine.Data, "audit.key")
}
