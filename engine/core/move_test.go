package core_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
)

const moveRetention = 90 * 24 * time.Hour

// enlarged is a cluster that was formed with one partition, the home of every key, and has three now.
type enlarged struct{ *cluster }

func newEnlarged(t *testing.T) enlarged {
	c := enlarged{newCluster(t, 1)}
	c.deploy("loop.bpmn", loopModel)
	c.deploy("settle.bpmn", strings.Replace(loopModel, `id="loop"`, `id="settle"`, 1))
	c.add()
	c.add()
	c.must(1, -1, record.RoutingUpdate, &record.Routing{Partitions: 3})
	return c
}

func paymentTo(target int32, key string) *record.CreatedOnce {
	return &record.CreatedOnce{
		TenantID: "t", API: "test", IdempotencyKey: key, BodyHash: []byte{1}, BpmnProcessID: "loop", Version: -1, ProcessInstanceKey: -1,
		Extras: record.CreateExtras{
			JournalName: "terms", Rules: record.JournalRules{Steps: record.StepRules{JobTypePrefix: "bank.", Settlement: "settle"}},
		},
		Move: record.Move{Target: target},
	}
}

func (c enlarged) pay(v *record.CreatedOnce) record.Record {
	c.Helper()
	return c.must(1, -1, record.CreatedOnceCreate, v)
}

// beginPayment leaves the creation in the home's outbox, and returns the id of its request.
func (c enlarged) beginPayment(v *record.CreatedOnce) uint64 {
	return c.begin(1, -1, record.CreatedOnceCreate, v)
}

func (c enlarged) atHome(key string) core.Lookup {
	return c.member(1).core.Lookup(core.LookupRequest{TenantID: "t", API: "test", IdempotencyKey: key})
}

func (c enlarged) pass(d time.Duration) {
	c.Helper()
	if err := c.Advance(d); err != nil {
		c.Fatal(err)
	}
}

// instances lists the instances that the logs have created for a key.
func (c enlarged) instances(key string) (all []int64) {
	for _, r := range c.records {
		if r.Event("CREATED_ONCE") && r.Intent == "CREATED" && r.Text("idempotencyKey") == key {
			all = append(all, r.Key)
		}
	}
	return all
}

// deliver hands one partition's outbox to the receivers, and nothing else.
func (c enlarged) deliver(from int32) {
	c.Helper()
	for _, p := range c.member(from).courier.Next(c.clock) {
		if err := c.arrive(&letter{from: from, to: p.To, term: c.member(from).term, request: p.Delivery}); err != nil {
			c.Fatal(err)
		}
	}
}

// runJob activates the only job of a partition, and returns its key and the journal that it carries.
func (c enlarged) runJob(partition int32) (key int64, journal string) {
	c.Helper()
	batch := c.must(partition, -1, record.JobBatchActivate, &record.JobBatch{
		Type: "bank.pay", Worker: "w", Timeout: 60_000, MaxJobsToActivate: 1, FetchVariables: []string{record.JournalVariable},
		TenantIDs: []string{record.DefaultTenant},
	}).Value.(*record.JobBatch)
	if len(batch.JobKeys) != 1 {
		c.Fatalf("partition %d has %d jobs", partition, len(batch.JobKeys))
	}
	carried, _ := batch.Jobs[0].Variables.Get(record.JournalVariable)
	return batch.JobKeys[0], string(carried.Value)
}

// restore returns the cluster as it restarts, an hour later, from a backup that is taken now.
func (c enlarged) restore() enlarged {
	c.Helper()
	if err := c.cutAll(); err != nil {
		c.Fatal(err)
	}
	again := enlarged{&cluster{c.T, c.restored()}}
	again.now = c.now + time.Hour.Milliseconds()
	for _, m := range again.members {
		m.restoredAt = again.now + int64(m.id) // each node has its own time
		m.restoredFrom = again.now             // it grows with each backup, as a position does
	}
	again.pass(time.Minute)
	return again
}

func TestAPaymentMovesAndItsKeyStaysAtHome(t *testing.T) {
	c := newEnlarged(t)
	v := paymentTo(2, "k")
	v.Extras.Companions = []record.Companion{{TenantID: "t", API: "test", IdempotencyKey: "companion", BpmnProcessID: "settle"}}
	first := c.pay(v)
	if first.Intent != record.CreatedOnceExtended || record.PartitionOf(first.Key) != 2 {
		t.Fatalf("%s at partition %d", first.IntentName(), record.PartitionOf(first.Key))
	}
	for _, proposed := range []int32{0, 2, 3} { // nodes with other views
		if again := c.pay(paymentTo(proposed, "k")); again.Intent != record.CreatedOnceRepeated || again.Key != first.Key {
			t.Errorf("a repeat that proposes %d: %s %d", proposed, again.IntentName(), again.Key)
		}
	}
	other := paymentTo(3, "k")
	other.BodyHash = []byte{2}
	if got := c.answered(1, record.CreatedOnceCreate, other); got != "ALREADY_EXISTS" {
		t.Errorf("another body: %s", got)
	}
	if found := c.atHome("k"); found.State != record.InstanceBound || found.ProcessInstanceKey != first.Key {
		t.Errorf("the home has %+v", found)
	}
	if found := c.member(2).core.Lookup(core.LookupRequest{ProcessInstanceKey: first.Key}); len(found.Journal) != 1 {
		t.Errorf("the target has %+v", found)
	}
	if companions := c.instances("companion"); len(companions) != 1 || record.PartitionOf(companions[0]) != 1 {
		t.Errorf("companions: %v", companions)
	}
	for instance, want := range map[int64]string{first.Key: "ALREADY", first.Key + 1: "ALREADY_EXISTS"} {
		bind := &record.BoundKey{TenantID: "t", API: "test", Key: "k", ProcessInstanceKey: instance}
		if got := c.answered(1, record.BoundKeyBind, bind); got != want {
			t.Errorf("binding the key to %d: %s", instance, got)
		}
	}
}

// docs/benchmarks.md states this cost.
func TestTheCostOfAMove(t *testing.T) {
	cost := func(target int32) (records, entries int) {
		c := newEnlarged(t)
		records, entries = len(c.records), len(c.member(1).log)+len(c.member(2).log)
		c.pay(paymentTo(target, "k"))
		return len(c.records) - records, len(c.member(1).log) + len(c.member(2).log) - entries
	}
	records, entries := cost(0)
	movedRecords, movedEntries := cost(2)
	if movedRecords-records != 12 || movedEntries-entries != 4 {
		t.Errorf("a move costs %d records in %d log entries", movedRecords-records, movedEntries-entries)
	}
}

func TestOnlyPaymentsMove(t *testing.T) {
	register := paymentTo(2, "k")
	register.Extras.Rules = record.JournalRules{}
	for name, creation := range map[string]*record.CreatedOnce{"a register": register, "the home as the target": paymentTo(1, "k")} {
		c := newEnlarged(t)
		if created := c.pay(creation); record.PartitionOf(created.Key) != 1 || c.atHome("k").State != record.InstanceActive {
			t.Errorf("%s: instance %d, %+v", name, created.Key, c.atHome("k"))
		}
	}
}

func TestAKeyWaitsForItsTargetThroughAFailover(t *testing.T) {
	c := newEnlarged(t)
	request := c.beginPayment(paymentTo(2, "k"))
	c.lead(c.member(1))
	c.now += 2 * moveRetention.Milliseconds()
	repeat := c.beginPayment(paymentTo(3, "k"))
	bind := c.begin(1, -1, record.BoundKeyBind, &record.BoundKey{TenantID: "t", API: "test", Key: "k", ProcessInstanceKey: 7, Add: true})
	if _, responded := c.answers[request]; responded {
		t.Error("the caller has a response before the target has reported")
	}
	if c.answers[repeat].Intent != record.CreatedOnceMoving || c.answers[bind].RejectionType != record.InvalidState {
		t.Errorf("a repeat gets %+v, and a binding %+v", c.answers[repeat], c.answers[bind])
	}
	if found := c.atHome("k"); !found.Found || found.State != record.InstanceMoving {
		t.Errorf("the home has %+v", found)
	}
	c.pass(0)
	if all := c.instances("k"); len(all) != 1 || record.PartitionOf(all[0]) != 2 || c.atHome("k").ProcessInstanceKey != all[0] {
		t.Errorf("instances %v, and the home has %+v", all, c.atHome("k"))
	}
}

func TestNewPaymentsStayAtHomeWhileATargetIsFarBehind(t *testing.T) {
	c := newEnlarged(t)
	for n := range 1024 {
		c.beginPayment(paymentTo(2, fmt.Sprint(n)))
	}
	if response := c.answers[c.beginPayment(paymentTo(2, "k"))]; record.PartitionOf(response.Key) != 1 {
		t.Errorf("the response is %+v", response)
	}
}

func TestAPaymentStartsAtHomeIfItsTargetLacksTheFlow(t *testing.T) {
	c := newEnlarged(t)
	c.add() // it gets no deployments
	created := c.pay(paymentTo(4, "k"))
	if created.Intent != record.CreatedOnceExtended || !slices.Equal(c.instances("k"), []int64{created.Key}) {
		t.Errorf("%s %d, and the instances are %v", created.IntentName(), created.Key, c.instances("k"))
	}
	if found := c.atHome("k"); found.State != record.InstanceActive || len(found.Journal) != 1 {
		t.Errorf("the home has %+v", found)
	}

	request := c.beginPayment(paymentTo(4, "deleted"))
	settle := c.member(1).core.LatestProcess("settle").ProcessDefinitionKey
	c.must(1, -1, record.ResourceDeletionDelete, &record.ResourceDeletion{ResourceKey: settle})
	if c.answers[request].RejectionType != record.NotFound || c.atHome("deleted").Found {
		t.Errorf("without its settlement process it gets %+v, and the home has %+v", c.answers[request], c.atHome("deleted"))
	}
}

// A signal takes a journal whose instance is absent for ended, so the instance must be there as soon as its key can be known.
func TestADeferredMoveActivatesItsInstanceAtOnce(t *testing.T) {
	c := newEnlarged(t)
	c.limits = core.Limits{MaxRecords: 1}
	c.lead(c.member(2))
	for n := range 5 {
		c.beginPayment(paymentTo(2, fmt.Sprint(n)))
	}
	c.deliver(1)
	for range 50 {
		if _, err := c.decide(c.member(2)); err != nil {
			t.Fatal(err)
		}
		for n := range 5 {
			for _, key := range c.instances(fmt.Sprint(n)) {
				if !slices.Contains(c.roots(), key) {
					t.Fatalf("instance %d has a journal, and is not activated", key)
				}
			}
		}
	}
	if len(c.roots()) != 5 {
		t.Errorf("instances: %v", c.roots())
	}
}

func TestAPointerExpiresOnlyWithItsPayment(t *testing.T) {
	c := newEnlarged(t)
	first := c.pay(paymentTo(2, "k")).Key
	c.pass(3 * moveRetention)
	if c.atHome("k").ProcessInstanceKey != first {
		t.Fatal("the pointer of an open payment has expired")
	}
	job, _ := c.runJob(2)
	report := journalTest{cluster: c.cluster}.document(`{"out":"done","payhubReport":{"step":2,"closed":true}}`)
	c.must(2, job, record.JobComplete, &record.Job{Variables: report})
	c.pass(moveRetention / 2)
	c.must(2, first, record.JournalAppend, &record.Journal{Name: "refund"})
	c.pass(moveRetention - time.Hour)
	if again := c.pay(paymentTo(3, "k")); again.Key != first {
		t.Fatal("the pointer has expired, although a refund has extended the retention")
	}
	c.pass(2 * time.Hour)
	if c.atHome("k").Found {
		t.Fatalf("after the retention the home has %+v", c.atHome("k"))
	}
	if second := c.pay(paymentTo(2, "k")); second.Intent != record.CreatedOnceExtended || second.Key == first {
		t.Errorf("the expired key gets %s %d", second.IntentName(), second.Key)
	}
}

func TestARestoreDropsAMoveThatHadNotReachedItsTarget(t *testing.T) {
	c := newEnlarged(t)
	c.beginPayment(paymentTo(2, "started"))
	c.deliver(1)
	c.beginPayment(paymentTo(2, "sent"))
	again := c.restore()
	if found := again.atHome("started"); !slices.Equal(c.instances("started"), []int64{found.ProcessInstanceKey}) {
		t.Errorf("the home of a payment that the backup has: %+v", found)
	}
	if again.atHome("sent").Found || len(again.instances("sent"))+len(again.instances("started")) > 0 {
		t.Errorf("a payment from before the restore has started as a new one: %+v", again.atHome("sent"))
	}
	for _, response := range again.answers {
		if response.ValueType == record.CreatedOnceValue {
			t.Errorf("a request id of the old cluster got %+v", response)
		}
	}
	if recreated := again.pay(paymentTo(3, "sent")); record.PartitionOf(recreated.Key) != 3 {
		t.Errorf("the recovery gets %+v", recreated)
	}
}

func TestAPartitionThatIsAddedAfterARestoreLearnsOfIt(t *testing.T) {
	c := newEnlarged(t).restore()
	c.add()
	c.must(1, -1, record.RoutingUpdate, &record.Routing{Partitions: 4})
	c.pay(paymentTo(4, "may repeat a lost payment"))
	if _, journal := c.runJob(4); !strings.Contains(journal, record.JournalRestored) {
		t.Errorf("the journal is %s", journal)
	}
}

// The network loses, repeats and reorders, and leaders change. A backup begins at one partition, and reaches the others later.
func TestEveryKeyHasOneInstanceUnderFaults(t *testing.T) {
	const keys = 20
	for seed := range uint64(12) {
		c := newEnlarged(t)
		c.add() // it declines
		c.random, c.faults = newWorld(1, seed, faults{}).random, faults{lose: 20, repeat: 20, crash: 20}
		c.limits.MaxRecords = []int{1, 20, 5000}[seed%3]
		backupAt := c.random.IntN(keys)
		for n := range 2 * keys {
			c.beginPayment(paymentTo(c.random.Int32N(5), fmt.Sprint(c.random.IntN(keys))))
			c.clock += 50
			_, err := c.round()
			if n == backupAt {
				c.begin(1+c.random.Int32N(4), -1, record.CheckpointCreate, &record.Checkpoint{Number: 1})
			}
			if err == nil && n == backupAt+3 {
				err = c.cutAll()
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		for _, timeline := range []enlarged{c, c.restore()} {
			timeline.pass(time.Second)
			for n := range keys {
				timeline.expectOneInstance(fmt.Sprint(n))
			}
		}
	}
}

// expectOneInstance repeats a key, and compares the response with the state of every partition.
func (c enlarged) expectOneInstance(key string) {
	c.Helper()
	got := c.pay(paymentTo(2, key)).Key
	var stored []int64
	for _, m := range c.members {
		if found := m.core.Lookup(core.LookupRequest{TenantID: "t", API: "test", IdempotencyKey: key}); found.State == record.InstanceActive {
			stored = append(stored, found.ProcessInstanceKey)
		}
	}
	if !slices.Equal(stored, []int64{got}) || len(c.instances(key)) > 1 {
		c.Errorf("key %s gets instance %d; the partitions have %v, and have created %v", key, got, stored, c.instances(key))
	}
}

// Logs of data format 4 have this encoding.
func TestACreationWithoutAMoveKeepsItsEncoding(t *testing.T) {
	c := record.NewEncoder(nil)
	paymentTo(0, "k").Fields(&c)
	const extras = "\x80\x00\x05terms\x00\x80\x00\x05bank.\x06settle\x00\x00\x00\x00\x00\x00\x00\x00\x00"
	if want := extras + "\x01t\x04test\x01k\x01\x01\x04loop\x01\x00\x01\x00\x00\x00\x00\x00"; string(c.Bytes()) != want {
		t.Errorf("%q", c.Bytes())
	}
}
