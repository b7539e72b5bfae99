package server

import (
	"context"
	"slices"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/durability/restore"
	"github.com/payhub/payhub/hub/internal/records/settings"
)

// checkStoredLedgers is [restore.CheckFirstStart] for stored settings, which only a running engine shows. It covers the tenants that
// were stored before the restore, also if the recovery has brought them back, until the node serves them.
func (s *generations) checkStoredLedgers(ctx context.Context, next *config.Loaded) error {
	note, err := restore.ReadNote(next, s.root.dev)
	if err != nil || note == nil {
		return err
	}
	history, err := s.follower.History(ctx)
	if err != nil {
		return err
	}
	beforeRestore := slices.DeleteFunc(history, func(v settings.Version) bool { return v.RequestedAt.UnixMilli() > note.At })
	earlier, err := s.follower.Read(ctx, beforeRestore.Latest())
	if err != nil {
		return err
	}
	current := s.current.Load()
	unchecked := slices.DeleteFunc(slices.Clone(next.Hub.Tenants), func(t tenant.Tenant) bool {
		return !earlier.HasTenant(t.ID) || current != nil && current.applied.HasTenant(t.ID)
	})
	return restore.CheckLedgersOf(ctx, next, unchecked)
}
