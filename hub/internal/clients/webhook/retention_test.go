package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// journals is an engine that has only registers. It copies their entries to a store, as the exporter does.
type journals struct {
	store    *ops.Store
	now      time.Time
	keys     []sdk.OnceKey
	entries  map[int64][]sdk.JournalEntry
	position int64
}

func (j *journals) instance(key sdk.OnceKey) int64 {
	if !slices.Contains(j.keys, key) {
		j.keys = append(j.keys, key)
	}
	return record.Key(1, int64(slices.Index(j.keys, key)+1))
}

func (j *journals) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	return sdk.Instance{Key: j.instance(once.OnceKey)}, true, nil
}

func (j *journals) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	return sdk.InstanceView{Journal: j.entries[j.instance(key)]}, nil
}

func (j *journals) AppendJournal(ctx context.Context, a sdk.Append) ([]byte, bool, error) {
	variables, err := json.Marshal(a.Variables)
	if err != nil {
		return nil, false, err
	}
	sequence := int32(len(j.entries[a.Instance]) + 1)
	entry := sdk.JournalEntry{Sequence: sequence, At: j.now, Kind: record.JournalClient, Name: a.Name, Variables: variables}
	j.entries[a.Instance] = append(j.entries[a.Instance], entry)
	c := ops.NewChanges(1, j.position)
	j.position++
	c.Progress.Position, c.Payments[a.Instance] = j.position, &ops.PaymentChange{Journal: []sdk.JournalEntry{entry}}
	return variables, true, j.store.Apply(ctx, c)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestRetentionCoversPausedDeliveriesAndOldAddresses(t *testing.T) {
	checkRetention(t, opstest.NewFile(t))
}

func checkRetention(t *testing.T, address string) {
	ctx := t.Context()
	store, err := ops.Open(ctx, address)
	must(t, err)
	defer store.Close()
	engine := &journals{store: store, now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), entries: map[int64][]sdk.JournalEntry{}}
	s := New(Config{
		Engine: engine, Store: store, Key: Key("key"), Now: func() time.Time { return engine.now },
		Reach: func(string, string) (auth.Reach, error) { return auth.Reach{}, nil },
	})
	current := func() *registry {
		r, err := readRegistry(ctx, engine, "green")
		must(t, err)
		return r
	}
	must(t, current().Append(ctx, sdk.Append{Name: record.JournalPin}))
	for id, owner := range map[string]string{"active": "", "paused": "key:revoked", "deleted": "", "disabled": ""} {
		w := webhook{ID: id, Tenant: "green", Owner: owner, URL: "https://" + id + ".example"}
		w.Seal = s.Key.seal(w)
		must(t, current().append(ctx, w))
		_, err := s.queueOf(w).Claim(ctx, ops.WebhookClaim{New: []ops.WebhookDelivery{{EventID: "e", Event: []byte("{}")}}, Now: engine.now})
		must(t, err)
	}
	must(t, current().append(ctx, current().find("deleted").tombstone("test")))
	must(t, s.Disable(ctx, "green", "disabled", "test", "test"))

	for _, step := range []struct {
		days               int
		pending, addresses string
	}{
		{6, "active disabled paused", "active deleted disabled paused"},
		{2, "active", "active disabled paused"},
		{23, "active", "active disabled paused"},
		{8, "active", "active paused"},
	} {
		engine.now = engine.now.AddDate(0, 0, step.days)
		must(t, s.prune(ctx))
		pending, err := store.DueWebhooks(ctx, engine.now)
		must(t, err)
		copied, err := store.WebhookChanges(ctx)
		must(t, err)
		kept := fmt.Sprint(current().changes)
		for _, entry := range copied {
			kept += string(entry.Variables)
		}
		addresses := slices.DeleteFunc([]string{"active", "deleted", "disabled", "paused"}, func(id string) bool {
			return !strings.Contains(kept, id+".example")
		})
		if slices.Sort(pending); strings.Join(pending, " ") != step.pending || strings.Join(addresses, " ") != step.addresses {
			t.Errorf("%+v: %v have deliveries, and %v addresses", step, pending, addresses)
		}
	}
}
