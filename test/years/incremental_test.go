//go:build slow

package years

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// manifest returns that of a backup's first partition, in a folder.
func (s *site) manifest(id int64) *backup.Manifest {
	s.t.Helper()
	description, err := backup.ReadCluster(s.t.Context(), backup.Folder(s.backups), id)
	must(s.t, err)
	m, err := backup.ReadManifest(s.t.Context(), backup.Folder(s.backups), &description, 1)
	must(s.t, err)
	return &m
}

func (s *site) newestManifest() *backup.Manifest { return s.manifest(slices.Max(s.completeBackups())) }

// sharedPart returns a part of the newest backup that an earlier one has uploaded.
func (s *site) sharedPart() string {
	s.t.Helper()
	m := s.newestManifest()
	for _, file := range m.Files {
		object := file.Parts[0].Object
		if file.Size > 0 && object != "" && !strings.Contains(object, fmt.Sprintf("/%020d/", m.ID)) {
			return filepath.Join(s.backups, object)
		}
	}
	s.t.Fatalf("the backup shares nothing: %+v", m)
	return ""
}

// expectChains checks that the store has the chains of its backups, and no other.
func (s *site) expectChains() {
	s.t.Helper()
	var want []string
	for _, id := range s.completeBackups() {
		if chain := s.manifest(id).Chain; chain != 0 {
			want = append(want, fmt.Sprintf("%s/chain-%020d", s.backups, chain))
		}
	}
	slices.Sort(want)
	if got, err := filepath.Glob(s.backups + "/chain-*"); err != nil || !slices.Equal(got, slices.Compact(want)) {
		s.t.Errorf("the chains are %v, want %v: %v", got, want, err)
	}
}

func TestAHubWhoseBackupsShareFiles(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		settings, err := os.ReadFile(s.path("node-0/payhub.yaml"))
		must(t, err)
		often := strings.Replace(string(settings), "interval: 24h", "interval: 1h", 1) // as after every 200,000 payments
		must(t, os.WriteFile(s.path("node-0/payhub.yaml"), []byte(often), 0o600))
		s.open()
		time.Sleep(65 * time.Second)
		backUpAfter := func(d time.Duration) {
			s.pay()
			s.pass(d)
			time.Sleep(65 * time.Second)
		}
		first := s.newestManifest().ID
		backUpAfter(time.Hour)
		shared := s.sharedPart()
		s.runApproved(admin, fmt.Sprint("backup delete ", first))
		s.pay()
		s.loseAndRestore() // from a file of the deleted backup

		time.Sleep(65 * time.Second)
		backUpAfter(time.Hour)
		backUpAfter(time.Hour)
		damaged := s.newestManifest()
		must(t, os.WriteFile(s.sharedPart(), []byte("altered"), 0o600))
		s.expectRefusal("the backup is damaged", "", s.replayLine(), "--dry-run")
		s.pass(0)
		time.Sleep(150 * time.Second)
		if repaired := s.newestManifest(); repaired.ID == damaged.ID || repaired.Chain != repaired.ID {
			t.Fatalf("after damage in the chain %d, backup %d is in the chain %d", damaged.Chain, repaired.ID, repaired.Chain)
		}
		s.run("", s.replayLine(), "--dry-run")

		backUpAfter(time.Hour)
		lastOfItsDay := s.newestManifest().ID
		backUpAfter(2 * day) // past the thinning
		time.Sleep(time.Minute)
		if kept := s.completeBackups(); len(kept) != 2 || kept[0] != lastOfItsDay {
			t.Fatalf("the backups are %v, want %d and today's", kept, lastOfItsDay)
		}
		s.expectChains()
		if _, err := os.Stat(shared); err == nil {
			t.Errorf("%s has outlived its chain", shared)
		}
		s.run("", s.replayLine(), "--dry-run --backup", fmt.Sprint(lastOfItsDay))
		s.check()
	})
}
