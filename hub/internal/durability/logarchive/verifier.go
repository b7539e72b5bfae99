package logarchive

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/engine/backup"
)

const (
	// maxPasses bounds the attempts to find the same damage twice.
	maxPasses = 4
)

// Verifier checks what a restore would read: the newest backup, and the archive that follows it. Each call lists all those objects, and
// reads as many as its budget allows. It writes nothing, decrypts nothing, and is safe for concurrent use.
type Verifier struct {
	Store      backup.Store
	HasArchive bool
	Now        func() time.Time
	// RereadAfter is how long the checksum of an object is trusted. With 0, each object is read only once.
	RereadAfter time.Duration

	mu sync.Mutex
	// base is the backup of the last pass, and readings has its objects by name.
	base     int64
	readings map[string]reading
}

// Budget bounds the reading of one call. The bytes are for each partition, and the last object may exceed them.
type Budget struct {
	BackupBytes, ArchiveBytes int64
	Time                      time.Duration
}

// Verdict is the state of the store. It is zero if there is no complete backup.
type Verdict struct {
	// Backup is the one that a restore starts from, and BackupAt is when it was begun.
	Backup, BackupAt int64
	// Until is the time up to which a restore is verified, in ms since the epoch. It is 0 if the backup itself is damaged.
	Until int64
	// UnreadBytes are present in the backup, but have not been compared with their checksums yet.
	UnreadBytes int64
	// Damage names the first object that is missing or altered, or is empty.
	Damage string
}

// reading is the result of reading an object. It is zero for one that was never read.
type reading struct {
	at     time.Time
	spans  []span
	damage string
}

// Verify returns an error if the store cannot be read. If there are keys, one of them must have signed the heads.
func (v *Verifier) Verify(ctx context.Context, budget Budget, keys []ed25519.PublicKey) (Verdict, error) {
	deadline := v.Now().Add(budget.Time)
	// Packing replaces objects while they are listed and read, so damage counts only if the next pass finds it too.
	var suspected string
	for range maxPasses {
		verdict, err := v.verifyOnce(ctx, budget, deadline, keys)
		if err != nil || verdict.Damage == "" || verdict.Damage == suspected {
			return verdict, err
		}
		suspected = verdict.Damage
	}
	return Verdict{}, fmt.Errorf("the store keeps changing while it is verified: %s", suspected)
}

func (v *Verifier) verifyOnce(ctx context.Context, budget Budget, deadline time.Time, keys []ed25519.PublicKey) (_ Verdict, err error) {
	var heads Heads
	if v.HasArchive {
		if heads, err = ReadHeads(ctx, v.Store, keys); err != nil {
			return Verdict{}, err
		}
	}
	v.mu.Lock()
	lastBase, known := v.base, v.readings
	v.mu.Unlock()
	base, err := newestBase(ctx, v.Store, heads)
	if err != nil && !errors.Is(err, errNoBase) {
		return Verdict{}, err
	}
	if base.ID < lastBase {
		if damage, err := v.checkManifests(ctx, lastBase); err != nil || damage != "" {
			return Verdict{Backup: lastBase, Damage: damage}, err
		}
	}
	if base.ID == 0 {
		return Verdict{}, nil
	}
	checks := make([]partitionCheck, max(int(base.Partitions), len(heads)))
	var running errgroup.Group
	for i := range checks {
		partition := int32(i + 1)
		checks[i] = partitionCheck{
			store: v.Store, now: v.Now, rereadAfter: v.RereadAfter, budget: budget, deadline: deadline, known: known, listed: map[string]reading{},
		}
		running.Go(func() error { return checks[i].run(ctx, base, partition, heads[partition]) })
	}
	err = running.Wait()
	v.remember(base.ID, checks, err == nil)
	verdict := Verdict{Backup: base.ID, BackupAt: base.Created, Until: checks[0].Until}
	for _, check := range checks {
		verdict.Until = min(verdict.Until, check.Until)
		verdict.UnreadBytes += check.UnreadBytes
		verdict.Damage = cmp.Or(verdict.Damage, check.Damage)
	}
	return verdict, err
}

// checkManifests returns why a backup is no longer complete. One that was deleted as a whole is not damaged.
func (v *Verifier) checkManifests(ctx context.Context, id int64) (damage string, err error) {
	status, err := backup.ReadStatus(ctx, v.Store, id, backup.Working{})
	if err != nil || status.State == backup.Completed || status.State == backup.DoesNotExist {
		return "", err
	}
	return "a manifest of the newest backup is missing or altered", nil
}

// remember keeps the latest reading of each object. After a whole pass, it forgets the objects that a restore no longer needs.
func (v *Verifier) remember(base int64, checks []partitionCheck, isWhole bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	readings := map[string]reading{} // A concurrent pass may still use the old map.
	if !isWhole {
		maps.Copy(readings, v.readings)
	}
	for _, check := range checks {
		for name, own := range check.listed {
			readings[name] = own
			if other := v.readings[name]; other.at.After(own.at) {
				readings[name] = other
			}
		}
	}
	v.base, v.readings = base, readings
}
