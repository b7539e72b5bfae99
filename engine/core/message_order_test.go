package core_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// messageModels has two processes. collector takes every message "row" while it waits. account starts with a debit or a credit.
const messageModels = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0">
	<message id="row" name="row"><extensionElements><z:subscription correlationKey="=&#34;k&#34;"/></extensionElements></message>
	<message id="debit" name="debit"/><message id="credit" name="credit"/>
	<process id="collector" isExecutable="true">
		<startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="wait"/>
		<serviceTask id="wait"><extensionElements>` + payTask + `</extensionElements></serviceTask>
		<subProcess id="each" triggeredByEvent="true">
			<startEvent id="got" isInterrupting="false"><messageEventDefinition messageRef="row"/></startEvent>
		</subProcess>
	</process>
	<process id="account" isExecutable="true">
		<startEvent id="d"><messageEventDefinition messageRef="debit"/></startEvent><sequenceFlow id="fd" sourceRef="d" targetRef="book"/>
		<startEvent id="c"><messageEventDefinition messageRef="credit"/></startEvent><sequenceFlow id="fc" sourceRef="c" targetRef="book"/>
		<serviceTask id="book"><extensionElements>` + payTask + `</extensionElements></serviceTask>
	</process>
</definitions>`

// messenger publishes numbered messages under one correlation key, on three partitions.
type messenger struct {
	*cluster
	home      int32 // the partition of the key
	published int
	deployed  []map[string]string
}

func newMessenger(t *testing.T) *messenger {
	m := &messenger{cluster: newCluster(t, 3), home: record.PartitionForCorrelationKey("k", 3)}
	m.deploy("messages.bpmn", messageModels)
	for _, member := range m.members {
		m.deployed = append(m.deployed, rows(member.store))
	}
	return m
}

// publish publishes one message for each TTL. Nothing crosses to another partition in the meantime.
func (m *messenger) publish(name string, ttls ...time.Duration) {
	for _, ttl := range ttls {
		m.published++
		m.begin(m.home, -1, record.MessagePublish, &record.Message{
			Name: name, CorrelationKey: "k", TimeToLive: ttl.Milliseconds(), TenantID: record.DefaultTenant,
			Variables: variablesOf(m.T, fmt.Sprintf(`{"n":%d}`, m.published)),
		})
	}
}

// collector starts a collector on another partition than that of the key.
func (m *messenger) collector() int64 { return m.create(elsewhere(m.home)[0], "collector", `{}`) }

// busyCollector starts a collector, and returns as soon as a buffered message is on its way to it.
func (m *messenger) busyCollector() {
	m.begin(elsewhere(m.home)[0], -1, record.ProcessInstanceCreationCreate, creation(m.T, "collector", `{}`))
	for len(m.numbers("MESSAGE_SUBSCRIPTION", "CORRELATING")) == 0 {
		if busy, err := m.round(); err != nil || !busy {
			m.Fatalf("no message is sent: %v", err)
		}
	}
}

func (m *messenger) cancel(instance int64) {
	m.begin(record.PartitionOf(instance), instance, record.ProcessInstanceCancel, &record.ProcessInstance{})
}

// numbers lists the messages that the events of one kind refer to, each by its place in the order of publication.
func (m *messenger) numbers(valueType, intent string) (numbers []int) {
	numberOf := map[int64]int{}
	for i := range m.records {
		switch r := &m.records[i]; {
		case r.Event("MESSAGE") && r.Intent == "PUBLISHED":
			numberOf[r.Key] = len(numberOf) + 1
		case r.Event(valueType) && r.Intent == intent:
			numbers = append(numbers, numberOf[r.Int("messageKey")])
		}
	}
	return numbers
}

// expect checks the messages that collectors have received, and that nothing is left once all instances and TTLs have ended.
func (m *messenger) expect(want []int) {
	m.Helper()
	m.come()
	if got := m.numbers("PROCESS_MESSAGE_SUBSCRIPTION", "CORRELATED"); !slices.Equal(got, want) {
		m.Errorf("received %v, want %v", got, want)
	}
	if got := m.numbers("MESSAGE_SUBSCRIPTION", "CORRELATED"); !slices.Equal(got, want) {
		m.Errorf("confirmed %v, want %v", got, want)
	}
	if err := m.ends(m.deployed, m.roots()); err != nil {
		m.Error(err)
	}
}

func oneTo(n int) (numbers []int) {
	for i := range n {
		numbers = append(numbers, i+1)
	}
	return numbers
}

func ttls(n int, pattern ...time.Duration) []time.Duration {
	return slices.Repeat(pattern, n/len(pattern))
}

func TestABusySubscriptionGetsEveryMessageInOrder(t *testing.T) {
	for _, pattern := range [][]time.Duration{{0}, {time.Millisecond}, {0, time.Hour, 0}} {
		t.Run(fmt.Sprintf("TTLs %v", pattern), func(t *testing.T) {
			m := newMessenger(t)
			m.collector()
			m.faults = faults{lose: 20, repeat: 20, crash: 20}
			m.publish("row", ttls(60, pattern...)...)
			m.now += time.Second.Milliseconds()
			m.expect(oneTo(60))
		})
	}
}

func TestAMessageWithoutATTLReachesOnlySubscriptionsThatWereOpen(t *testing.T) {
	t.Run("a later one", func(t *testing.T) {
		m := newMessenger(t)
		first := m.collector()
		m.cancel(first)
		m.begin(record.PartitionOf(first), -1, record.ProcessInstanceCreationCreate, creation(t, "collector", `{}`))
		m.publish("row", ttls(10, 0)...)
		m.come()
		m.publish("row", 0)
		m.expect([]int{11})
	})
	t.Run("another open one", func(t *testing.T) {
		m := newMessenger(t)
		first := m.collector()
		m.collector()
		m.publish("row", ttls(10, 0)...)
		m.cancel(first)
		m.expect(oneTo(10))
	})
}

func TestAMessageDoesNotExpireBehindABacklog(t *testing.T) {
	m := newMessenger(t)
	m.publish("row", ttls(20, time.Hour)...)
	m.busyCollector()
	m.publish("row", time.Hour, time.Millisecond, 0)
	m.now += time.Second.Milliseconds()
	m.come()
	got := m.numbers("PROCESS_MESSAGE_SUBSCRIPTION", "CORRELATED")
	if !slices.Equal(slices.Sorted(slices.Values(got)), oneTo(23)) {
		t.Errorf("received %v, want each of 23 messages once", got)
	}
	if lasting := slices.DeleteFunc(got, func(n int) bool { return n > 21 }); !slices.IsSorted(lasting) {
		t.Errorf("the messages with a long TTL arrived as %v", lasting)
	}
}

func TestRejectedMessagesStayAvailableToTheirProcess(t *testing.T) {
	m := newMessenger(t)
	first := m.collector()
	m.publish("row", ttls(10, time.Hour)...)
	m.come()
	m.publish("row", ttls(10, time.Hour)...)
	m.cancel(first)
	m.come()
	m.collector()
	m.expect(oneTo(20))
}

// endAccount cancels the latest instance of account, so that the next buffered message starts one.
func (m *messenger) endAccount() {
	for i := len(m.records) - 1; ; i-- {
		if r := &m.records[i]; r.Event("MESSAGE_START_EVENT_SUBSCRIPTION") && r.Intent == "CORRELATED" {
			m.cancel(r.Int("processInstanceKey"))
			return
		}
	}
}

func TestBufferedMessagesStartInstancesInOrder(t *testing.T) {
	m := newMessenger(t)
	for range 10 {
		m.publish("debit", time.Hour)
		m.publish("credit", time.Hour)
	}
	for range 20 {
		m.endAccount()
	}
	if got := m.numbers("MESSAGE_START_EVENT_SUBSCRIPTION", "CORRELATED"); !slices.Equal(got, oneTo(20)) {
		t.Errorf("started by %v", got)
	}
	m.expect(nil)
}

// countingReader counts the rows that are read.
type countingReader struct {
	state.Reader
	reads int
}

func (c *countingReader) Get(key []byte) ([]byte, bool) {
	c.reads++
	return c.Reader.Get(key)
}

func (c *countingReader) Scan(from, to []byte, visit func(key, value []byte) bool) {
	c.Reader.Scan(from, to, func(key, value []byte) bool {
		c.reads++
		return visit(key, value)
	})
}

func TestTheCostOfAMessageDoesNotGrowWithTheEarlierOnesOfItsKey(t *testing.T) {
	for name, next := range map[string]func(*messenger){
		"a subscription":   func(m *messenger) { m.publish("row", time.Hour) },
		"some have no TTL": func(m *messenger) { m.publish("row", time.Hour, 0) },
		"a start event": func(m *messenger) {
			m.publish("debit", time.Hour, time.Hour)
			m.endAccount()
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMessenger(t)
			m.collector()
			home := m.member(m.home)
			store := &countingReader{Reader: home.store}
			home.core = core.New(home.id, m.count, store, m.limits)
			readsOf := func(steps int) int {
				store.reads = 0
				for range steps {
					next(m)
					m.come()
				}
				return store.reads
			}
			readsOf(40)
			early := readsOf(20)
			readsOf(100)
			if late := readsOf(20); late > early {
				t.Errorf("20 steps read %d rows at first, and %d rows after 100 more", early, late)
			}
		})
	}
}
