package exportertest

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/engine/record"
)

// Rules lists the rows.
func Rules() []Rule {
	return []Rule{
		{"everything arrives once and in order", inOrder},
		{"flushed records are readable before the sink closes", durable},
		{"strings arrive unchanged", texts},
		{"records of several MiB arrive", huge},
		{"it resumes after a restart at any point", restarts},
		{"an interrupted delivery is retried", brokenOff},
		{"it recovers from each fault of the destination", faults},
	}
}

// job is a record of a usual kind.
func job(n int) record.Record {
	return record.Record{
		Key: int64(n), Timestamp: 1_800_000_000_000 + int64(n), ValueType: record.JobValue, Intent: record.JobCreated,
		Value: &record.Job{Type: "pay", ElementID: fmt.Sprint("task-", n), ProcessInstanceKey: int64(n % 7), TenantID: record.DefaultTenant},
	}
}

// variable is a record with any text.
func variable(name, text string) record.Record {
	value, _ := json.Marshal(text) // a string always has a JSON form
	return record.Record{
		Key: 5, Timestamp: 1_800_000_000_000, ValueType: record.VariableValue, Intent: record.VariableCreated,
		Value: &record.Variable{Name: name, Value: value, ScopeKey: 7, ProcessInstanceKey: 7, TenantID: record.DefaultTenant},
	}
}

func jobs(n int) (list []record.Record) {
	for i := range n {
		list = append(list, job(i))
	}
	return list
}

// inOrder exports two partitions at the same time, each over a sink of its own.
func inOrder(s *scene) {
	one, two := s.stream(1, jobs(200)...), s.stream(2, jobs(150)...)
	one.start()
	two.start()
	var both sync.WaitGroup
	for _, st := range []*stream{one, two} {
		both.Add(1)
		go func() {
			defer both.Done()
			for range 5 {
				st.export(len(st.records) / 5)
				st.flush()
				st.acknowledge()
			}
		}()
	}
	both.Wait()
	one.stop()
	two.stop()
	s.verify()
}

// durable reads while the sink is open: a crash at this moment loses nothing that the log takes for delivered.
func durable(s *scene) {
	st := s.stream(1, jobs(10)...)
	st.start()
	for range 2 {
		st.export(5)
		st.flush()
		s.verify()
	}
	st.acknowledge()
	st.stop()
}

// odd are texts that are easily spoilt on the way.
var odd = []string{
	"", " ", "tab\tline\nreturn\r", `"quoted" \ and 'single'`, "<b>&amp;</b>", "Zoë Müller 東京 العربية", "👩‍👩‍👧 🏳️‍🌈", "a\u0000b\u001f",
	"\u2028\u2029\ufeff", "{\"sequence\":1,\"hash\":\"x\"}", `,"sequence":5,"hash":"`, "%d %s \\u0041 \\n", strings.Repeat("é", 3000),
}

func texts(s *scene) {
	var records []record.Record
	for i, text := range odd {
		records = append(records, variable(fmt.Sprint("text ", i, " ", text), text))
	}
	st := s.stream(1, records...)
	st.start()
	st.finish()
	s.verify()
}

// huge has records that are larger than what brokers and servers take without being asked, between small ones.
func huge(s *scene) {
	st := s.stream(1, job(1), variable("page", strings.Repeat("0123456789abcdef", 3<<16)), job(2), variable("book", strings.Repeat("payment ", 5<<17)), job(3))
	st.start()
	st.finish()
	s.verify()
}

// restarts stops at each point of a run, once before and once after the log knows of the last flush. Each run is a
// partition of its own.
func restarts(s *scene) {
	steps := []func(*stream){
		func(st *stream) { st.export(1) },
		func(st *stream) { st.export(4) }, // more than a batch
		(*stream).flush,
		(*stream).acknowledge,
		func(st *stream) { st.export(1) },
		(*stream).flush,
	}
	partition := int32(0)
	for stop := range len(steps) + 1 {
		partition++
		st := s.stream(partition, jobs(9)...)
		st.start()
		for _, step := range steps[:stop] {
			step(st)
		}
		st.stop()
		st.start() // and again before anything was done
		st.stop()
		st.start()
		st.finish()
	}
	s.verify()
}

// brokenOff ends the context of deliveries at different moments, as the end of payhub and of a leadership do.
func brokenOff(s *scene) {
	st := s.stream(1, jobs(60)...)
	for _, after := range []time.Duration{0, 100 * time.Microsecond, time.Millisecond, 5 * time.Millisecond} {
		st.start()
		ctx, cancel := context.WithTimeout(s.ctx, after)
		within(s, "a delivery whose context has ended", func() error {
			for i := st.next; i < len(st.records); i++ {
				if st.exporter.Export(ctx, &st.records[i]) != nil {
					break
				}
			}
			_, _ = st.exporter.Flush(ctx) // it may succeed: nobody hears of it
			return nil
		})
		cancel()
		st.repeats = true
		st.stop()
	}
	st.start()
	st.finish()
	s.verify()
}

// faultTime is how long a place stays broken while somebody delivers.
const faultTime = 300 * time.Millisecond

// faults delivers while the place is broken, and after it was mended; then once more with a start in it.
func faults(s *scene) {
	if len(s.Faults) == 0 {
		s.Skipf("the subject lists no faults of its destination")
	}
	for i, fault := range s.Faults {
		st := s.stream(int32(i+1), jobs(20)...)
		st.start()
		st.export(2)
		st.flush()
		st.acknowledge()
		s.during(fault, func() { st.export(6); st.flush() })
		st.stop()
		s.during(fault, st.start)
		st.finish()
	}
	s.verify()
}

// during does something that begins while a fault is there and ends after it.
func (s *scene) during(fault Fault, do func()) {
	fault.Begin()
	done := make(chan struct{})
	go func() {
		defer close(done)
		do()
	}()
	select {
	case <-done: // a fault that only slows it down
	case <-time.After(faultTime):
	}
	fault.End()
	<-done
}
