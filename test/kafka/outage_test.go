//go:build slow

package kafka_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/test/chaos/fleet"
	"github.com/payhub/payhub/test/executable"
	"github.com/payhub/payhub/test/kafka"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/internal/testkit"
)

const process = `<?xml version="1.0" encoding="UTF-8"?>
<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d" targetNamespace="http://payhub/test">
  <bpmn:process id="payment" isExecutable="true">
    <bpmn:startEvent id="begin"/><bpmn:sequenceFlow id="on" sourceRef="begin" targetRef="done"/><bpmn:endEvent id="done"/>
  </bpmn:process>
</bpmn:definitions>`

// TestNothingIsLostWhileKafkaIsDown: payhub works on while Kafka is killed and comes back, and then every record that was
// committed is in the topics: at least once in one, exactly once in the other. KAFKA_OUTAGE is how long it is down.
func TestNothingIsLostWhileKafkaIsDown(t *testing.T) {
	outage := 3 * time.Second
	if text := os.Getenv("KAFKA_OUTAGE"); text != "" {
		var err error
		if outage, err = time.ParseDuration(text); err != nil {
			t.Fatal(err)
		}
	}
	kafka := broker(t)
	node := start(t, kafka.Address)
	worker := begin(t, node.GRPC)
	worker.until(t, 20)
	exported(t, node.Management, func(last int64, _ float64) bool { return last > 0 })
	kafka.Kill()
	down := worker.done.Load()
	time.Sleep(outage)
	worker.until(t, down+20)
	if err := kafka.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	worker.until(t, worker.done.Load()+20)
	worker.stop()
	testkit.Succeeds(t, "the topics have every record", func() error {
		last := exported(t, node.Management, func(_ int64, lag float64) bool { return lag == 0 })
		return errors.Join(complete(t, kafka.Address, "at-least-once", last, worker.done.Load()), complete(t, kafka.Address, "exactly-once", last, worker.done.Load()))
	})
}

// complete is an error until a topic has every position up to last, and the end of every payment.
func complete(t *testing.T, address, topic string, last, payments int64) error {
	t.Helper()
	found := take(t, address, topic)
	lost := 0
	for position := int64(1); position <= last; position++ {
		if found.positions[position] == 0 {
			lost++
		}
	}
	repeated := found.records - len(found.positions)
	t.Logf("%s: %d produced, %d delivered, %d repeated, %d missing; %d payments", topic, last, found.records, repeated, lost, payments)
	if topic == "exactly-once" && repeated > 0 {
		t.Fatalf("%s: %d records are repeated", topic, repeated)
	}
	if lost > 0 || found.ended != int(payments) {
		return fmt.Errorf("%s: %d lost, %d of %d payments ended in the topic", topic, lost, found.ended, payments)
	}
	return nil
}

// start runs a payhub that exports everything there is, so that positions have no gaps.
func start(t *testing.T, address string) *fleet.Node {
	t.Helper()
	entry := fmt.Sprintf(`kind: kafka, brokers: ["%s"], create: {partitions: 3}, filter: %s`, address, kafka.Everything())
	cluster, err := fleet.New(fleet.Plan{
		Binary: executable.Path(t), Folder: t.TempDir(), Nodes: 1, Partitions: 1, Factor: 1,
		Settings: map[string]string{"exporters": fmt.Sprintf(`[{id: one, topic: at-least-once, %s}, {id: two, topic: exactly-once, delivery: exactly-once, %s}]`, entry, entry)},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("payhub's log ends with\n%s", cluster.Nodes[0].LastWords())
		}
		cluster.Close()
	})
	if err := cluster.Start(t.Context()); err != nil {
		t.Fatalf("%v\n%s", err, cluster.Nodes[0].LastWords())
	}
	return cluster.Nodes[0]
}

// work makes payments, one after the other, until it is stopped.
type work struct {
	done  atomic.Int64
	ended chan error
	stop  func()
}

func begin(t *testing.T, address string) *work {
	t.Helper()
	connection, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	client := gatewaypb.NewGatewayClient(connection)
	deploy := &gatewaypb.DeployResourceRequest{Resources: []*gatewaypb.Resource{{Name: "payment.bpmn", Content: []byte(process)}}}
	if _, err := client.DeployResource(t.Context(), deploy); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	w := &work{ended: make(chan error, 1)}
	w.stop = func() {
		cancel()
		if err := <-w.ended; err != nil {
			t.Errorf("a payment failed: %v", err)
		}
		connection.Close()
	}
	go func() {
		for ctx.Err() == nil {
			call, over := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
			_, err := client.CreateProcessInstance(call, &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: "payment", Version: -1, Variables: `{"amount":"10.50","payer":"27710101999"}`})
			over()
			if status.Code(err) == codes.ResourceExhausted { // load is shed while an fsync is slow
				time.Sleep(50 * time.Millisecond)
				continue
			}
			if err != nil {
				w.ended <- err
				return
			}
			w.done.Add(1)
			time.Sleep(15 * time.Millisecond)
		}
		w.ended <- nil
	}()
	return w
}

// until waits for a number of payments.
func (w *work) until(t *testing.T, count int64) {
	t.Helper()
	testkit.Eventually(t, "more payments are made", func() bool { return w.done.Load() >= count })
}

// exported asks the metrics until they are as they should be, and gives the last position that both exporters have delivered.
func exported(t *testing.T, management string, good func(last int64, lag float64) bool) int64 {
	t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		response, err := http.Get("http://" + management + "/metrics")
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err != nil {
			t.Fatal(err)
		}
		lag, last := 0.0, int64(math.MaxInt64)
		for line := range strings.Lines(string(text)) {
			fields := strings.Fields(line)
			switch value, _ := strconv.ParseFloat(fields[len(fields)-1], 64); {
			case strings.HasPrefix(line, "payhub_exporter_lag_seconds{"):
				lag = max(lag, value)
			case strings.HasPrefix(line, "payhub_exporter_position{"):
				last = min(last, int64(value))
			}
		}
		if good(last, lag) {
			return last
		}
		if time.Now().After(deadline) {
			t.Fatalf("the exporters have come to %d and are %v s behind after 3 minutes", last, lag)
		}
	}
}

// found is what a topic holds.
type found struct {
	records, ended int
	positions      map[int64]int
}

// take reads a topic with kcat.
func take(t *testing.T, address, topic string) found {
	t.Helper()
	var problem bytes.Buffer
	reader := kcat(t, address, "-t", topic, "-C", "-e", "-q", "-J")
	reader.Stderr = &problem
	out, err := reader.Output()
	if err != nil {
		t.Fatalf("kcat: %v\n%s", err, &problem)
	}
	f := found{positions: map[int64]int{}}
	for lines := json.NewDecoder(bytes.NewReader(out)); ; {
		var c consumed
		if err := lines.Decode(&c); err == io.EOF {
			return f
		} else if err != nil {
			t.Fatal(err)
		}
		position, err := strconv.ParseInt(c.header("payhub-position"), 10, 64)
		if err != nil {
			t.Fatalf("%s: %v", c.Headers, err)
		}
		f.records++
		f.positions[position]++
		if f.positions[position] == 1 && strings.Contains(c.Payload, `"intent":"ELEMENT_COMPLETED"`) && strings.Contains(c.Payload, `"bpmnElementType":"PROCESS"`) {
			f.ended++
		}
	}
}
