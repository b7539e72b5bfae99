package ops

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit"
)

func TestWhatRetentionDeletesIsGoneFromTheFiles(t *testing.T) {
	dir := t.TempDir()
	s, err := Open(t.Context(), filepath.Join(dir, "operations.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	const name = "Zelphira"
	inFiles := func() bool {
		files, _ := filepath.Glob(filepath.Join(dir, "*")) // the first check notices a missing file
		for _, file := range files {
			if content, _ := os.ReadFile(file); bytes.Contains(content, []byte(name)) {
				return true
			}
		}
		return false
	}
	c := NewChanges(1, 0)
	c.Progress.Position = 1
	for key, repeats := range map[int64]int{10: 1, 20: 2000} { // within a page, and in overflow pages
		c.Instances[key] = &InstanceChange{New: &Instance{Key: key}, State: Completed, EndedAt: 1000}
		c.Instances[key].Add(key, Event{
			Kind: Set, Key: key + 1, ScopeKey: key, Name: "holder", Value: json.RawMessage(`"` + strings.Repeat(name, repeats) + `"`),
		})
	}
	if err := s.Apply(t.Context(), c); err != nil || !inFiles() {
		t.Fatalf("the name was not stored: %v", err)
	}
	if n, err := s.forget(t.Context(), 2000); n != 2 || err != nil || !s.truncateLog(t.Context()) {
		t.Fatalf("deleted %d instances: %v", n, err)
	}
	if inFiles() {
		t.Error("the name is still in the store's files")
	}
}

func TestRetentionRemovesTheTextOfAnOldBooking(t *testing.T) {
	file := filepath.Join(t.TempDir(), "operations.db")
	s, err := Open(t.Context(), file)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	booking := contract.Booking{Kind: contract.BookCharge, Text: "fee of Zelphira", Rule: &contract.BookingRule{Text: "fee"}}
	err = s.update(t.Context(), func(t *transaction) {
		for id, at := range map[string]int64{"old": 1000, "new": time.Now().UnixMilli()} {
			putBooking(t, contract.OperatorAction{}, contract.ActionTarget{Tenant: "green", Break: id, Booking: &booking}, at)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	retaining, err := Open(t.Context(), file, Retention(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	defer retaining.Close()
	testkit.Eventually(t, "only the old text is gone", func() bool {
		all, err := NewBookings(s).List(t.Context(), "green")
		return err == nil && len(all) == 2 && all[0].Text == "" && all[0].Rule.Text == "fee" && all[1].Text == booking.Text
	})
}
