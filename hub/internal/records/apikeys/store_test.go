package apikeys

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
)

// cluster has the journals of an engine, by their keys.
type cluster struct {
	t        *testing.T
	now      time.Time
	names    []string
	journals map[string][]sdk.JournalEntry
	// read counts the bytes of all lookups.
	read int
	// beforeAppend runs once, before the next change is appended.
	beforeAppend func()
}

func newCluster(t *testing.T) *cluster {
	return &cluster{t: t, now: time.Date(2030, 6, 1, 0, 0, 0, 0, time.UTC), journals: map[string][]sdk.JournalEntry{}}
}

func (c *cluster) node() *Store { return NewStore(c, func() time.Time { return c.now }) }

func (c *cluster) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	if c.journals[once.Key] == nil {
		c.journals[once.Key] = []sdk.JournalEntry{{Sequence: 1}}
	}
	c.names = append(c.names, once.Key)
	return sdk.Instance{Key: int64(len(c.names) - 1)}, true, nil
}

func (c *cluster) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	if c.journals[key.Key] == nil {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	for _, e := range c.journals[key.Key] {
		c.read += len(e.Variables)
	}
	return sdk.InstanceView{Journal: c.journals[key.Key]}, nil
}

func (c *cluster) AppendJournal(_ context.Context, added sdk.Append) ([]byte, bool, error) {
	if other := c.beforeAppend; other != nil && added.Name != record.JournalPin {
		c.beforeAppend = nil
		other()
	}
	name := c.names[added.Instance]
	journal := c.journals[name]
	next := int32(len(journal) + 1)
	if slices.ContainsFunc(journal, func(e sdk.JournalEntry) bool { return e.Name == added.Name }) {
		return nil, false, nil
	}
	if added.Sequence != 0 && added.Sequence != next {
		return nil, false, sdk.ErrJournalMoved
	}
	text, err := json.Marshal(added.Variables)
	stored := sdk.JournalEntry{Sequence: next, At: c.now, Kind: record.JournalClient, Name: added.Name, Variables: text}
	c.journals[name] = append(slices.Clone(journal), stored)
	return text, true, err
}

func (c *cluster) apply(on *Store, kind contract.ActionKind, change Change) {
	c.t.Helper()
	a := contract.OperatorAction{ID: fmt.Sprint(kind, change.ID, change.Ends), Kind: kind, ActionDetails: change.Details()}
	if err := on.Apply(c.t.Context(), a, c.now); err != nil {
		c.t.Fatal(err)
	}
}

// issue adds a key of about 22 KB.
func (c *cluster) issue(on *Store, tenant, id string, ends ...string) {
	c.t.Helper()
	accounts := slices.Repeat([]string{"ALIAS/" + strings.Repeat("a", 104)}, 200)
	change := Change{Tenant: tenant, Client: id, ID: id, Hash: id, Accounts: accounts, Expires: c.now.AddDate(0, 0, MaxDays), Ends: ends}
	c.apply(on, contract.ActionIssueKey, change)
}

func (c *cluster) revoke(on *Store, id string) {
	c.t.Helper()
	c.apply(on, contract.ActionRevokeKey, Change{Ends: []string{id}})
}

// expect takes pairs of an id and its state, which is empty for an unknown key.
func (c *cluster) expect(on *Store, pairs ...string) {
	c.t.Helper()
	for pair := range slices.Chunk(pairs, 2) {
		keys, err := on.Related(c.t.Context(), Change{ID: pair[0]})
		var state string
		for _, k := range keys {
			state += StateOf(k.Key, c.now)
		}
		if err != nil || state != pair[1] {
			c.t.Errorf("the key %s is %q, want %q: %v", pair[0], state, pair[1], err)
		}
	}
}

func TestNoTenantUsesUpTheRoomOfAnotherAndAnIssueReadsNoMoreOverTime(t *testing.T) {
	c := newCluster(t)
	writer, reader := c.node(), c.node()
	c.issue(writer, "blue", "old")
	var read [4]int
	for round := range read {
		c.read = 0
		for n := range 30 {
			c.issue(writer, "green", fmt.Sprint(round, "-", n))
		}
		read[round] = c.read
	}
	if read[3] > read[0]*3/2 {
		t.Errorf("each 30 issues have read %v bytes", read)
	}
	c.expect(reader, "old", Active)
	c.issue(writer, "blue", "new", "old")
	c.now = c.now.AddDate(0, 8, 0)
	c.revoke(writer, "0-0")
	c.expect(reader, "old", Expired, "new", Active, "0-0", Revoked, "3-29", Active)
}

func TestTheKeysOfDataFormat8StayOnTheFirstPage(t *testing.T) {
	c := newCluster(t)
	for n := range 3 {
		c.issue(c.node(), "green", fmt.Sprint(n))
	}
	c.journals = map[string][]sdk.JournalEntry{"2030": c.journals["2030/1"]}

	store := c.node()
	c.revoke(store, "1")
	c.issue(store, "green", "next", "2")
	c.expect(c.node(), "0", Active, "1", Revoked, "2", Expired, "next", Active)
}

func TestARevocationIsNotAppendedToAPageThatReadersHaveLeft(t *testing.T) {
	c := newCluster(t)
	other := c.node()
	c.issue(other, "green", "leaked")
	c.beforeAppend = func() {
		for n := range 4 {
			c.issue(other, "green", fmt.Sprint(n))
		}
		c.expect(other, "3", Active)
	}
	c.revoke(c.node(), "leaked")
	c.expect(other, "leaked", Revoked)
}

func TestANodeThatOutlivesARestoreReadsTheKeysAgain(t *testing.T) {
	c := newCluster(t)
	store := c.node()
	c.issue(store, "green", "kept")
	backup := maps.Clone(c.journals)
	c.issue(store, "green", "lost")
	c.expect(store, "lost", Active)
	c.journals = backup
	c.revoke(c.node(), "kept")
	c.expect(store, "kept", Revoked, "lost", "")
}
