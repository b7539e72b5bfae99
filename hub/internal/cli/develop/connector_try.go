package develop

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/connectors/sdk/cassette"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/server"
)

// tryJob is a job in a file.
type tryJob struct {
	Type               string            `json:"type"`
	ProcessInstanceKey int64             `json:"processInstanceKey"`
	ElementInstanceKey int64             `json:"elementInstanceKey"`
	ElementID          string            `json:"elementId"`
	Retries            int32             `json:"retries"`
	Headers            map[string]string `json:"headers"`
	Variables          json.RawMessage   `json:"variables"`
}

// tryResult is how one job ended.
type tryResult struct {
	State     string          `json:"state"` // completed, error (a BPMN error), incident, or waiting for its next attempt
	Variables json.RawMessage `json:"variables,omitempty"`
	Code      string          `json:"code,omitempty"`
	Message   string          `json:"message,omitempty"`
	Retries   int32           `json:"retries"`
}

// trial is what connector try was asked for.
type trial struct {
	job, dir, handler, record, replay string
	wait                              time.Duration
}

func connectorTryCommand(a *kit.App) *cobra.Command {
	var t trial
	c := &cobra.Command{
		Use: "try --job FILE", Short: "run one job from JSON, without an engine", Args: kit.NoArguments,
		Long: "Runs one job in a connector and prints the outcome. TARGET_URL and SECRET_… come from the environment.\n" +
			"--record saves its HTTP calls to a cassette; --replay responds from one and sends nothing.",
		Example: "  TARGET_URL=http://127.0.0.1:9000 SECRET_TOKEN=x payhub connector try --job job.json --record tape.json\n  payhub connector try --job job.json --replay tape.json",
		RunE: func(c *cobra.Command, _ []string) error {
			job, err := t.read()
			if err != nil {
				return err
			}
			result, err := tryConnector(a, c, t, job)
			if err != nil {
				return err
			}
			if err := a.Print(result, func(w io.Writer) {
				fmt.Fprintln(w, strings.TrimRight(strings.Join([]string{result.State, result.Code, result.Message, string(result.Variables)}, " "), " "))
			}); err != nil {
				return err
			}
			if result.State == "completed" || result.State == "error" {
				return nil
			}
			return kit.Failed("connector try", "the job was not done: "+result.Message, "")
		},
	}
	c.Flags().StringVar(&t.job, "job", "", "file with the job (type, variables, headers …); - is standard input")
	c.Flags().StringVar(&t.dir, "dir", ".", "folder of the connector")
	c.Flags().StringVar(&t.handler, "handler", "", "a built-in connector instead: "+server.BuiltinNames())
	c.Flags().StringVar(&t.record, "record", "", "cassette to write")
	c.Flags().StringVar(&t.replay, "replay", "", "cassette to replay")
	c.Flags().DurationVar(&t.wait, "wait", 30*time.Second, "time to wait for the job's end")
	addBuiltinFlags(c)
	return c
}

func (t trial) read() (job tryJob, err error) {
	var text []byte
	switch t.job {
	case "":
		return job, kit.Usage("connector try", "--job is missing", "name a file with the job")
	case "-":
		text, err = io.ReadAll(os.Stdin)
	default:
		text, err = os.ReadFile(t.job)
	}
	if err == nil {
		err = json.Unmarshal(text, &job)
	}
	if err != nil {
		return job, kit.Usage("connector try", t.job+": "+err.Error(), "")
	}
	if job.Type == "" {
		return job, kit.Usage("connector try", t.job+": type is missing", "it is the job type")
	}
	return job, nil
}

// tryConnector plays the gateway to a connector for one job.
func tryConnector(a *kit.App, c *cobra.Command, t trial, job tryJob) (result tryResult, err error) {
	gateway, err := sdktest.Serve("127.0.0.1:0")
	if err != nil {
		return result, kit.Failed("connector try", err.Error(), "")
	}
	defer gateway.Close()
	end, err := tryStart(a, c, t, gateway.Address())
	if err != nil {
		return result, err
	}
	defer end()
	headers, err := json.Marshal(job.Headers)
	if err != nil {
		return result, kit.Failed("connector try", err.Error(), "")
	}
	key := gateway.Add(&gatewaypb.ActivatedJob{
		Type: job.Type, Variables: string(job.Variables), CustomHeaders: string(headers), Retries: job.Retries,
		ProcessInstanceKey: job.ProcessInstanceKey, ElementInstanceKey: job.ElementInstanceKey, ElementId: job.ElementID, BpmnProcessId: "try",
	})
	got, err := gateway.Wait(key, t.wait, "completed", "error", "incident", "waiting")
	if err != nil {
		return result, kit.Failed("connector try", fmt.Sprintf("the job is %s after %s", got.State, t.wait),
			"see whether the connector serves jobs of the type "+job.Type)
	}
	result = tryResult{State: got.State, Code: got.Code, Message: got.Message, Retries: got.Retries}
	if got.Variables != "" {
		result.Variables = json.RawMessage(got.Variables)
	}
	return result, nil
}

// tryStart starts the connector against a gateway.
func tryStart(a *kit.App, c *cobra.Command, t trial, address string) (end func(), err error) {
	if t.handler != "" {
		return tryBuiltin(a, c, t.handler, address)
	}
	p, err := readProject("connector try", t.dir)
	if err != nil {
		return nil, err
	}
	if err := p.build(c.Context(), "connector try"); err != nil {
		return nil, err
	}
	environ := []string{"ZEEBE_ADDRESS=" + address}
	for name, file := range map[string]string{cassette.EnvRecord: t.record, cassette.EnvReplay: t.replay} {
		if file == "" {
			continue
		}
		full, err := filepath.Abs(file)
		if err != nil {
			return nil, kit.Usage("connector try", err.Error(), "")
		}
		environ = append(environ, name+"="+full)
	}
	process, err := sdktest.CommandWith(p.dir, environ, a.Raw.Err, p.Command[0], p.Command[1:]...)
	if err != nil {
		return nil, kit.Failed("connector try", err.Error(), "")
	}
	return func() { _ = process.Stop() }, nil // the job's end is known
}

// tryBuiltin serves a built-in connector's handlers in this process.
func tryBuiltin(a *kit.App, c *cobra.Command, name, address string) (end func(), err error) {
	o, err := builtinNode(a, c, address)
	if err != nil {
		return nil, err
	}
	return server.StartConnector(c.Context(), o, name)
}
