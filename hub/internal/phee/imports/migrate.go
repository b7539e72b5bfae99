package imports

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/phee/imported"
	"github.com/payhub/payhub/internal/platform/retry"
)

var errMixedReleases = errors.New("not every node runs this release")

// Migrate makes payments of the rows that the last release has packed. It returns when that is done, or when ctx ends. Until then, a
// repeat of such a row's request gets 503. Each start runs it, because a restore or a rollback can bring packed rows back.
func (k *Keys) Migrate(ctx context.Context, log *slog.Logger) {
	const warnAfter = time.Minute
	warnAt := time.Now().Add(warnAfter)
	for range (retry.Backoff{Min: 20 * time.Millisecond, Max: 2 * time.Second}).Attempts(ctx) {
		rows, err := k.migrate(ctx)
		if rows > 0 {
			log.Info("imported rows have become payments", "rows", rows)
		}
		if err == nil {
			close(k.migrated)
			return
		}
		if time.Now().After(warnAt) && k.knowsImports() {
			log.Warn("the migration of imported payments waits", "error", err)
			warnAt = time.Now().Add(warnAfter)
		}
	}
}

func (k *Keys) knowsImports() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return len(k.hasImports) > 0
}

func (k *Keys) migrate(ctx context.Context) (rows int, _ error) {
	// The releases are compared first, because a node of the last one may pack further rows.
	mixed := k.checkReleases(ctx)
	parts, err := imported.PackedParts(ctx, k.engine)
	if err != nil {
		return 0, err
	}
	k.mu.Lock()
	k.isListed = true
	for tenant := range parts {
		k.hasImports[tenant] = true
	}
	k.mu.Unlock()
	if mixed != nil {
		return 0, mixed
	}
	for tenant, links := range parts {
		store := storeOf(k.engine, tenant)
		for _, link := range links {
			unpacked, err := store.Unpack(ctx, link)
			if rows += unpacked; err != nil {
				return rows, err
			}
		}
	}
	return rows, nil
}

// checkReleases fails during a rolling upgrade. A leader of the last release would export an imported payment as one of today.
func (k *Keys) checkReleases(ctx context.Context) error {
	topology, err := k.engine.Gateway().Topology(ctx, &gatewaypb.TopologyRequest{})
	isOther := func(b *gatewaypb.BrokerInfo) bool { return b.GetVersion() != topology.GetGatewayVersion() }
	if err == nil && slices.ContainsFunc(topology.GetBrokers(), isOther) {
		return errMixedReleases
	}
	return err
}
