package rollout

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	settingsTimeout = 3 * time.Second
	// rereadInterval is the pause after a failed read. It is short, because new payments wait for the next one.
	rereadInterval = 100 * time.Millisecond
	// rebuildInterval is the pause after settings could not be built, for example for a missing secret.
	rebuildInterval = 5 * time.Second
)

var errUnread = errors.New("they have not been read from the log yet")

// follower keeps a node on the latest version of the tenants' settings. It implements admin.SettingsService.
type follower struct {
	*generations
	settings.Log
	// turn is held while a generation is built or swapped. It is a channel so that the wait can be cancelled.
	turn chan struct{}
	// isRaised is true once the cluster is known to write a data format that this version does.
	isRaised bool
}

// start starts the first generation. If the latest settings cannot be read or built, the node starts on its file, takes no jobs and
// accepts no payments until they can. A node whose file has no tenants serves none, whatever has been applied.
func (f *follower) start(ctx context.Context) error {
	p := f.root
	if len(p.Hub.Tenants) == 0 {
		return f.startOnFile(ctx)
	}
	if err := f.connect(); err != nil {
		return err
	}
	f.turn = make(chan struct{}, 1)
	f.behind.Store(&errUnread)
	readAt := time.Now()
	pause := f.catchUp(ctx)
	if f.current.Load() == nil {
		if err := f.startOnFile(ctx); err != nil {
			return err
		}
		if f.behind.Load() == nil {
			f.current.Load().confirm(settings.Version{}, readAt)
		}
	}
	p.background(func(ctx context.Context) {
		for retry.Sleep(ctx, pause) {
			pause = f.catchUp(ctx)
		}
	})
	p.poll(settings.PollInterval/2, f.confirmFile)
	p.poll(demandInterval, f.subscribeOnDemand)
	if p.Hub.Gateway == "" { // readiness does not depend on another process
		p.onReady("settings", f.ready)
	}
	p.telemetry.WatchSettings(func() (int, uint32, int) {
		g := f.current.Load()
		return g.version.Number, g.document().Fingerprint(settingsKinds), len(settingsFindings(p.node))
	})
	return nil
}

func (f *follower) connect() error {
	p := f.root
	f.Engine, p.workers.polling = p.workers.client, p.workers.client
	if p.Hub.Gateway != "" && p.workers.client != nil {
		return nil
	}
	client, err := sdk.Dial(p.listeners.address(listenGRPC), sdk.WithGRPC(p.listeners.unmetered, network.GRPC()))
	if err != nil {
		return failure.AtStart(err)
	}
	f.durable.onStop("client for settings", func(context.Context) error { return client.Close() })
	f.Engine, p.workers.polling = client, client
	return nil
}

func (f *follower) ready() error {
	if f.behind.Load() == &errUnread {
		return errUnread
	}
	return nil
}

func (f *follower) startOnFile(ctx context.Context) error {
	g, err := f.build(ctx, nil)
	if err != nil {
		return err
	}
	f.swap(g)
	f.openFront()
	return nil
}

// exclusively runs do while no other generation is built or swapped.
func (f *follower) exclusively(ctx context.Context, do func() error) error {
	select {
	case f.turn <- struct{}{}:
		defer func() { <-f.turn }()
		return do()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// catchUp swaps in the latest version, and returns the pause until the next call. While the log cannot be read, the lease runs out.
func (f *follower) catchUp(ctx context.Context) time.Duration {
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
		f.root.log.Error("this node accepts no payments until it has the latest settings", "error", err)
	}
	return rebuildInterval
}

// mayWrite holds a process back while the cluster behind hub.gateway is not upgraded, because its nodes would misread this version's
// payments. A member of the cluster, and its gateways, wait for that before they start.
func (f *follower) mayWrite(ctx context.Context) bool {
	if f.isRaised || f.root.Hub.Gateway == "" || f.root.workers.client == nil {
		return true
	}
	format, err := sdk.DataFormat(ctx, f.root.workers.client)
	f.isRaised = errors.Is(err, sdk.ErrNotSupported) || err == nil && format >= dataformat.OldestWritten // Connectors run on Zeebe too.
	if err == nil && !f.isRaised {
		behind := fmt.Errorf("the cluster behind hub.gateway writes data format %d: upgrade all its nodes and gateways", format)
		if before := f.behind.Swap(&behind); before == nil || (*before).Error() != behind.Error() {
			f.root.log.Error("this node accepts no payments and takes no jobs", "error", behind)
		}
	}
	return f.isRaised
}

func (f *follower) change(ctx context.Context, latest settings.Version, readAt time.Time) error {
	current := f.current.Load()
	if current == nil && latest.Number == 0 { // start builds it, and fails if the file is invalid
		f.behind.Store(nil)
		return nil
	}
	if current != nil && current.version.Action == latest.Action {
		if f.behind.Swap(nil) != nil {
			f.openFront()
		}
		return nil
	}
	document, err := f.read(ctx, latest)
	if err != nil {
		return err
	}
	next, err := f.build(ctx, document)
	if err != nil {
		return errors.New(f.explain(ctx, document, true, err))
	}
	next.version = latest
	next.confirm(latest, readAt)
	f.swap(next)
	f.behind.Store(nil)
	f.openFront()
	f.root.log.Info("settings applied", "version", latest.Number, "tenants", next.TenantIDs())
	return nil
}

// read returns nil for version 0.
func (f *follower) read(ctx context.Context, v settings.Version) (config.Document, error) {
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
