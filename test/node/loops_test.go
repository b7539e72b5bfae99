//go:build slow

package node_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
)

var (
	loopItems = flag.Int("loop-items", 4_000, "the number of jobs in the loop")

	// A node's heap grows to four times what was live at the last collection, so a healthy peak varies from 440 to 570 MB.
	loopMemory = flag.Int("loop-memory", 700, "the most memory of a node that runs a loop, in MB")
)

var peakLine = regexp.MustCompile(`VmHWM:\s*(\d+) kB`)

// peakMemory is the most resident memory of the process so far, in MB; 0 if it has ended.
func (p *process) peakMemory() int {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Pid()))
	found := peakLine.FindSubmatch(text)
	if found == nil {
		return 0
	}
	kB, _ := strconv.Atoi(string(found[1]))
	return kB * 1024 / 1_000_000
}

// startLoop starts a node and an instance of a process. The test fails if the node needs more than loopMemory, and the node is
// killed before it can harm the machine.
func startLoop(t *testing.T, elements string, variables map[string]any) (*process, *sdk.Client, int64) {
	p := start(t, t.TempDir())
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		for t.Context().Err() == nil {
			if peak := p.peakMemory(); peak > 2**loopMemory {
				t.Errorf("the node is killed at %d MB", peak)
				p.End(os.Kill)
				return
			}
			time.Sleep(50 * time.Millisecond)
		}
	}()
	t.Cleanup(func() {
		<-watched
		peak := p.peakMemory()
		t.Logf("peak memory: %d MB", peak)
		if peak == 0 || peak > *loopMemory {
			t.Errorf("the node's peak memory is %d MB, want 1 to %d", peak, *loopMemory)
		}
	})
	client, err := sdk.Dial(p.Addresses.GRPC)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0">
		<process id="loop" isExecutable="true"><startEvent id="start"/>` + elements + `</process></definitions>`
	if _, err := client.Deploy(t.Context(), sdk.Resource{Name: "loop.bpmn", Content: []byte(model)}); err != nil {
		t.Fatal(err)
	}
	instance, err := client.Create(t.Context(), "loop", variables)
	if err != nil {
		t.Fatal(err)
	}
	return p, client, instance.Key
}

// query reads a response of the operations API.
func (p *process) query(path string, into any) error {
	response, err := http.Get("http://" + p.Addresses.HTTP + "/api/v1/" + path)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", path, response.Status)
	}
	return json.NewDecoder(response.Body).Decode(into)
}

// awaitListed waits until a list of the operations API has a number of items.
func (p *process) awaitListed(path string, items int) {
	p.t.Helper()
	testkit.Eventually(p.t, fmt.Sprintf("%s lists %d", path, items), func() bool {
		var list struct{ Items []struct{} }
		return p.query(path, &list) == nil && len(list.Items) >= items
	})
}

// payAndAwaitListing makes the nth payment of the node, and measures how much later the list has it.
func (p *process) payAndAwaitListing(n int) {
	p.t.Helper()
	if code, output := p.pay(fmt.Sprint("beside-", n), "1.00"); code != 0 {
		p.t.Fatal(output)
	}
	paid := time.Now()
	p.awaitListed("transfers?state=COMMITTED", n)
	lag := time.Since(paid)
	p.t.Logf("payment %d is listed after %v", n, lag.Round(time.Millisecond))
	if testkit.TooSlow(lag, 3*time.Second) {
		p.t.Errorf("a payment beside a loop is listed only after %v", lag)
	}
}

// completeJobs completes n jobs of the type pay, each with a result of 90 bytes.
func completeJobs(t *testing.T, gateway gatewaypb.GatewayClient, n int, fetch []string) {
	result := `{"r":"` + strings.Repeat("r", 88) + `"}`
	for n > 0 {
		stream, err := gateway.ActivateJobs(t.Context(), &gatewaypb.ActivateJobsRequest{
			Type: "pay", Worker: "test", Timeout: time.Hour.Milliseconds(), MaxJobsToActivate: int32(min(n, 32)), FetchVariable: fetch,
		})
		var completions sync.WaitGroup
		for err == nil {
			var batch *gatewaypb.ActivateJobsResponse
			batch, err = stream.Recv()
			for _, job := range batch.GetJobs() {
				n--
				completions.Go(func() {
					testkit.Succeeds(t, "the job is completed", func() error {
						_, err := gateway.CompleteJob(t.Context(), &gatewaypb.CompleteJobRequest{JobKey: job.GetKey(), Variables: result})
						return err
					})
				})
			}
		}
		completions.Wait()
		if err != io.EOF && status.Code(err) != codes.ResourceExhausted {
			t.Fatal(err)
		}
	}
}

func TestALargeLoopNeedsLittleMemoryAndDelaysNoPayment(t *testing.T) {
	items := *loopItems
	recipients := make([]map[string]any, items)
	for i := range recipients {
		recipients[i] = map[string]any{"to": fmt.Sprint(254710000000 + i), "sum": 100 + i}
	}
	p, client, key := startLoop(t, `<sequenceFlow id="f" sourceRef="start" targetRef="pay"/>
		<serviceTask id="pay"><extensionElements><z:taskDefinition type="pay"/></extensionElements>
		<multiInstanceLoopCharacteristics><extensionElements>
		<z:loopCharacteristics inputCollection="=items" inputElement="item" outputCollection="receipts" outputElement="=r"/>
		</extensionElements></multiInstanceLoopCharacteristics></serviceTask>`, map[string]any{"items": recipients})
	p.payAndAwaitListing(1)
	var fetch []string // all variables, as most workers do; with more items they would not fit a job
	if items > 10_000 {
		fetch = []string{"item"}
	}
	for quarter := range 4 {
		completeJobs(t, client.Gateway(), items/4, fetch)
		p.payAndAwaitListing(2 + quarter)
	}
	p.awaitListed("instances?state=COMPLETED&processDefinitionId=loop", 1)

	var instance struct {
		ops.Instance
		Variables []ops.Variable
	}
	if err := p.query(fmt.Sprint("instances/", key), &instance); err != nil {
		t.Fatal(err)
	}
	counts := map[string]int{}
	for _, step := range instance.Steps {
		counts[step.Type]++
	}
	for _, omitted := range instance.OmittedSteps {
		counts[omitted.Type] += int(omitted.Completed)
	}
	for _, v := range instance.Variables {
		if v.Name == "receipts" && v.ScopeKey == key {
			counts["receipts"] = strings.Count(string(v.Value), `r"`)
		}
	}
	if counts["START_EVENT"] != 1 || counts["SERVICE_TASK"] != items || counts["receipts"] != items {
		t.Errorf("the history of %d iterations counts %v", items, counts)
	}
}

func TestAListThatGrowsWithoutEndNeedsLittleMemory(t *testing.T) {
	p, _, _ := startLoop(t, `<exclusiveGateway id="again"/><subProcess id="grow"><extensionElements><z:ioMapping>
		<z:output source="=append(list, item)" target="list"/></z:ioMapping></extensionElements><startEvent id="inner"/></subProcess>
		<sequenceFlow id="f1" sourceRef="start" targetRef="again"/><sequenceFlow id="f2" sourceRef="again" targetRef="grow"/>
		<sequenceFlow id="f3" sourceRef="grow" targetRef="again"/>`, map[string]any{"list": []string{}, "item": strings.Repeat("x", 100)})
	p.payAndAwaitListing(1)
	p.awaitListed("incidents?state=OPEN", 1)
}
