// Package rollout puts the tenants' settings in force on a node. It follows their versions in the log, checks a change against what is
// deployed and what is open, and reports settings that are written but not in force. See docs/adr/0047-settings.md.
package rollout

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	settingsTimeout = 3 * time.Second
	// rereadInterval is the pause after a failed read. It is short, because new payments wait for the next one.
	rereadInterval = 100 * time.Millisecond
	// RebuildInterval is the pause after settings could not be built, for example for a missing secret.
	RebuildInterval = 5 * time.Second
)

var errUnread = errors.New("they have not been read from the log yet")

// Generation is what a node has built from one version of the settings. It has no effect on the node before Activate.
type Generation struct {
	Settings *config.Loaded
	// Applied is nil if the settings are those of the node's file.
	Applied config.Document
	// Document returns the settings that the generation runs, with the bindings that it has reloaded.
	Document func() config.Document
	Lease    *settings.Lease
	Tenants  func() (*tenant.Directory, error)
	Rails    func() (places.Set, error)
	// AccountSystem returns nil for a built-in ledger that this node has not opened.
	AccountSystem func(tenant string) (ams.System, error)
	// Starter is nil unless the generation has been built for the role hub.
	Starter           *intake.Starter
	Warnings          func() []string
	Activate, Discard func()

	version settings.Version
	// noneApplied is true while the last read of the history found it empty.
	noneApplied atomic.Bool
}

// Version returns the number of the version; 0 for the node's file.
func (g *Generation) Version() int { return g.version.Number }

// Node is what a follower needs of its node.
type Node struct {
	// Build returns the generation of a document, or of the node's file if that is nil.
	Build func(context.Context, config.Document) (*Generation, error)
	// Inspect is like Build, but calls no address of the document. The result cannot be activated.
	Inspect func(context.Context, config.Document) (*Generation, error)
	// Resume starts the workers and listeners that the current generation needs.
	Resume func()
	// Remote is the client of hub.gateway; nil if the node uses its own gateway.
	Remote  *sdk.Client
	Store   *ops.Store // may be nil
	Kinds   config.Kinds
	Secrets secret.Provider
	// IsDemo forbids every change.
	IsDemo bool
	// Audit records a change in the audit stream.
	Audit  func(by, what string, changes []string)
	Logger *slog.Logger
}

// Follower keeps a node on the latest version of the tenants' settings. It implements admin.SettingsService. Before Start, only the
// methods that report on it may be called.
type Follower struct {
	settings.Log
	node Node

	current atomic.Pointer[Generation]
	// behind is why the current generation may not have the latest settings; nil if it has them.
	behind atomic.Pointer[error]
	// file is the latest reading of the configuration file; nil before the first.
	file atomic.Pointer[fileReading]
	// Secrets has the values that have been resolved, so that they can be removed from errors.
	Secrets secret.Redactor
	// turn is held while a generation is built or swapped. It is a channel so that the wait can be cancelled.
	turn chan struct{}
	// isRaised is true once the cluster is known to write a data format that this version does.
	isRaised bool
}

// Current returns the generation in force; nil before the first.
func (f *Follower) Current() *Generation { return f.current.Load() }

// IsBehind reports whether the current generation may lack the latest settings.
func (f *Follower) IsBehind() bool { return f.behind.Load() != nil }

// Start activates the first generation, and returns the loop that follows the log. If the latest settings cannot be read or built, the
// node starts on its file, takes no jobs and accepts no payments until they can.
func (f *Follower) Start(ctx context.Context, log settings.Log, node Node) (follow func(context.Context), _ error) {
	f.Log, f.node, f.turn = log, node, make(chan struct{}, 1)
	f.behind.Store(&errUnread)
	readAt := time.Now()
	pause := f.catchUp(ctx)
	if f.current.Load() == nil {
		if err := f.StartOnFile(ctx, node); err != nil {
			return nil, err
		}
		if f.behind.Load() == nil {
			f.current.Load().confirm(settings.Version{}, readAt)
		}
	}
	return func(ctx context.Context) {
		for retry.Sleep(ctx, pause) {
			pause = f.catchUp(ctx)
		}
	}, nil
}

// StartOnFile activates the settings of the node's file, whatever has been applied.
func (f *Follower) StartOnFile(ctx context.Context, node Node) error {
	g, err := node.Build(ctx, nil)
	if err != nil {
		return err
	}
	g.Activate()
	f.current.Store(g)
	node.Resume()
	return nil
}

// Ready fails until the log has been read.
func (f *Follower) Ready() error {
	if f.behind.Load() == &errUnread {
		return errUnread
	}
	return nil
}

// exclusively runs do while no other generation is built or swapped.
func (f *Follower) exclusively(ctx context.Context, do func() error) error {
	select {
	case f.turn <- struct{}{}:
		defer func() { <-f.turn }()
		return do()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// catchUp swaps in the latest version, and returns the pause until the next call. While the log cannot be read, the lease runs out.
func (f *Follower) catchUp(ctx context.Context) time.Duration {
	reading, cancel := context.WithTimeout(ctx, settingsTimeout)
	defer cancel()
	readAt := time.Now()
	if !f.mayWrite(reading) {
		return rereadInterval
	}
	history, err := f.History(reading)
	if err != nil {
		return rereadInterval
	}
	latest := history.Latest()
	if g := f.current.Load(); g != nil && g.confirm(latest, readAt) && f.behind.Load() == nil {
		return settings.PollInterval // without a wait for the turn, which a slow trial of other settings may hold
	}
	if err = f.exclusively(ctx, func() error { return f.change(ctx, latest, readAt) }); err == nil || ctx.Err() != nil {
		return settings.PollInterval
	}
	err = fmt.Errorf("version %d cannot be used: %w", latest.Number, err)
	if before := f.behind.Swap(&err); before == nil || (*before).Error() != err.Error() {
		f.node.Logger.Error("this node accepts no payments until it has the latest settings", "error", err)
	}
	return RebuildInterval
}

// mayWrite holds a process back while the cluster behind hub.gateway is not upgraded, because its nodes would misread this version's
// payments. A member of the cluster, and its gateways, wait for that before they start.
func (f *Follower) mayWrite(ctx context.Context) bool {
	if f.isRaised || f.node.Remote == nil {
		return true
	}
	format, err := sdk.DataFormat(ctx, f.node.Remote)
	f.isRaised = errors.Is(err, sdk.ErrNotSupported) || err == nil && format >= dataformat.OldestWritten // Connectors run on Zeebe too.
	if err == nil && !f.isRaised {
		behind := fmt.Errorf("the cluster behind hub.gateway writes data format %d: upgrade all its nodes and gateways", format)
		if before := f.behind.Swap(&behind); before == nil || (*before).Error() != behind.Error() {
			f.node.Logger.Error("this node accepts no payments and takes no jobs", "error", behind)
		}
	}
	return f.isRaised
}

func (f *Follower) change(ctx context.Context, latest settings.Version, readAt time.Time) error {
	current := f.current.Load()
	if current == nil && latest.Number == 0 { // start builds it, and fails if the file is invalid
		f.behind.Store(nil)
		return nil
	}
	if current != nil && current.version.Action == latest.Action {
		if f.behind.Swap(nil) != nil {
			f.node.Resume()
		}
		return nil
	}
	document, err := f.Read(ctx, latest)
	if err != nil {
		return err
	}
	next, err := f.node.Build(ctx, document)
	if err != nil {
		return errors.New(f.explain(ctx, document, true, err))
	}
	next.version = latest
	next.confirm(latest, readAt)
	next.Activate()
	f.current.Store(next)
	f.behind.Store(nil)
	f.node.Resume()
	f.node.Logger.Info("settings applied", "version", latest.Number, "tenants", next.Settings.TenantIDs())
	return nil
}

// Read returns the document of a version; nil for version 0.
func (f *Follower) Read(ctx context.Context, v settings.Version) (config.Document, error) {
	if v.Number == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, settingsTimeout)
	defer cancel()
	text, err := f.Document(ctx, v)
	if err != nil {
		return nil, err
	}
	return config.DecodeDocument(text)
}

// confirm updates the lease after a read of the log, and reports whether the generation has the latest version.
func (g *Generation) confirm(latest settings.Version, readAt time.Time) bool {
	isLatest := g.version.Action == latest.Action
	if isLatest {
		g.Lease.Renew(readAt)
	}
	g.noneApplied.Store(isLatest && latest.Number == 0)
	return isLatest
}

// ConfirmFile renews the lease of a node that runs on its file while the history cannot be read.
func (f *Follower) ConfirmFile(ctx context.Context) {
	g := f.current.Load()
	if !g.noneApplied.Load() || !g.Lease.Overdue() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, settings.PollInterval)
	defer cancel()
	if readAt := time.Now(); f.NoneApplied(ctx) {
		g.Lease.Renew(readAt)
	}
}
