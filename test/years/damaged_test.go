//go:build slow

package years

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// newestPart returns a file of the newest backup, in a folder.
func (s *site) newestPart() string {
	parts, err := backup.StoredParts(s.t.Context(), backup.Folder(s.backups), s.newestManifest())
	must(s.t, err)
	return filepath.Join(s.backups, parts[0].Name)
}

func TestAHubWithADamagedStore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		prometheus := s.scrape()
		prometheus.expectAfter(150 * time.Second)
		expectRepair := func(damage string) {
			t.Helper()
			before := s.completeBackups()
			s.expectRefusal("", "", s.replayLine(), "--dry-run")
			prometheus.expectAfter(4*time.Minute, "BackupDamaged")
			if after := s.completeBackups(); len(after) != len(before)+1 {
				t.Fatalf("the backups were %v, and are %v", before, after)
			}
			s.run("", s.replayLine(), "--dry-run")
			found := s.run(admin, "doctor --accept replication,past-damage")
			if !strings.Contains(found, damage) || !strings.Contains(s.log.String(), damage) {
				t.Errorf("the log or the doctor lacks %q:\n%s", damage, found)
			}
		}

		for range 2 {
			s.pay()
			time.Sleep(2 * time.Second)
		}
		segments := s.segments()
		must(t, os.Remove(segments[len(segments)-2]))
		s.expectRefusal("a restore would fail", admin, "doctor")
		expectRepair("lacks the segment")

		must(t, os.Remove(s.newestPart()))
		s.expectRefusal("a restore would fail", admin, "doctor")
		expectRepair("000000 is missing")

		must(t, os.WriteFile(s.newestPart(), []byte("altered"), 0o600))
		s.pass(0) // A node reads all bytes again after a start, and otherwise only after hours.
		expectRepair("does not match its checksum")
		s.check()
	})
}

func TestABucketThatRejectsOneFileOfEachBackup(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "id")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	hubtest.Test(t, func(t *testing.T) {
		b := startBucket(t)
		b.set(rejectsOneFile)
		s := newSite(t, b.address)
		s.start()
		prometheus := s.scrape()
		prometheus.expectAfter(21*time.Minute, "BackupMissing", "PeriodicJobOverdue", "RestoreUnverified")
		s.expectRefusal("The job scheduled-backup is overdue", admin, "doctor")
		attempts, kept := strings.Count(s.log.String(), "the backup has failed"), s.run(admin, "backup list")
		if attempts != 5 || strings.Count(kept, "FAILED") != 1 {
			t.Errorf("%d attempts have left\n%s", attempts, kept)
		}
		store, err := backup.Open(b.address, os.Getenv)
		must(t, err)
		folders, err := store.Folders(t.Context())
		must(t, err)
		// The rejection cancels the other uploads, so the backup has a chain only if one of them was faster.
		ownChain := "chain-" + folders[0]
		if folders = slices.DeleteFunc(folders, func(name string) bool { return name == ownChain }); len(folders) != 2 {
			t.Errorf("the bucket has %v, want the archive, and one backup with its chain", folders)
		}
		b.set(works)
		prometheus.expectAfter(15 * time.Minute)
	})
}
