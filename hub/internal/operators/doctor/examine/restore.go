package examine

import (
	"cmp"

	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

// restoreStatus lets payhub cluster restore continue where an earlier run has stopped.
func restoreStatus(f doctor.Facts) backoffice.RestoreStatus {
	s := backoffice.RestoreStatus{
		State: backoffice.RestoreRecovered, BackupAt: max(f.BackupAt.UnixMilli(), 0), RestoredAt: max(f.RestoredAt.UnixMilli(), 0),
		TimeZones: map[string]string{},
	}
	switch {
	case f.HasOtherLog:
		s.State = backoffice.RestoreSetBack
	case f.RestoredAt.IsZero():
		return backoffice.RestoreStatus{}
	case f.AwaitsRecovery:
		s.State = backoffice.RestoreAwaitsRecovery
	}
	for _, t := range f.Config.Hub.Tenants {
		s.TimeZones[t.ID] = cmp.Or(t.Reconciliation.TimeZone, t.AccountSystem.TimeZone, "UTC")
	}
	return s
}
