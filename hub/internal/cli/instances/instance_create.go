package instances

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func instanceCreateCommand(a *kit.App) *cobra.Command {
	var vars, key, tenant string
	var version int32
	var wait time.Duration
	c := &cobra.Command{
		Use: "create PROCESS-ID", Short: "start a process instance", Args: kit.Arguments(1, 1, "one process id"),
		Example: `  payhub instance create order --vars '{"amount": 5}'
  payhub instance create order --wait 10s   # waits for its end and prints its variables
  payhub instance create bonus --tenant greenbank --idempotency-key 2030-01   # a process with a grant`,
		RunE: func(c *cobra.Command, args []string) error {
			if err := kit.CheckVariables("instance create", vars); err != nil {
				return err
			}
			if key != "" || tenant != "" {
				if key == "" || c.Flags().Changed("version") || wait > 0 {
					return kit.Usage("instance create", "a granted process needs --idempotency-key, and takes neither --version nor --wait", "")
				}
				return startGranted(c.Context(), a, args[0], tenant, key, vars)
			}
			request := &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: args[0], Version: version, Variables: vars}
			return a.WithGateway(c.Context(), "instance create", func(ctx context.Context, g kit.GatewayClient) error {
				if wait > 0 {
					return createWithResult(ctx, a, g, request, wait)
				}
				r, err := g.CreateProcessInstance(ctx, request)
				if err != nil {
					return err
				}
				return a.Print(createdInstance{r.GetProcessInstanceKey(), r.GetProcessDefinitionKey(), r.GetBpmnProcessId(), r.GetVersion(), nil},
					func(w io.Writer) {
						fmt.Fprintf(w, "instance %d of %s version %d\n", r.GetProcessInstanceKey(), r.GetBpmnProcessId(), r.GetVersion())
					})
			})
		},
	}
	c.Flags().StringVar(&vars, "vars", "", "variables, a JSON object")
	c.Flags().Int32Var(&version, "version", -1, "version of the process; -1 is the latest")
	c.Flags().DurationVar(&wait, "wait", 0, "wait this long for the end of the instance")
	c.Flags().StringVar(&key, "idempotency-key", "", "start a granted process once for this key, with a credential of the payment API")
	c.Flags().StringVar(&tenant, "tenant", "", "the tenant of the grant, unless the credential has only one")
	return c
}

func startGranted(ctx context.Context, a *kit.App, process, tenant, key, vars string) error {
	call := kit.HTTPCall{
		Method: http.MethodPost, Path: "/v1/processes/" + url.PathEscape(process) + "/instances",
		Header: map[string]string{"Idempotency-Key": key}, Body: map[string]json.RawMessage{"variables": json.RawMessage(cmp.Or(vars, "{}"))},
	}
	if tenant != "" {
		call.Header["Platform-TenantId"] = tenant
	}
	var started struct {
		ID      string `json:"id"`
		Process string `json:"process"`
		Version int32  `json:"version"`
	}
	if err := a.CallHTTP(ctx, "instance create", call, &started); err != nil {
		return err
	}
	return a.Print(started, func(w io.Writer) {
		fmt.Fprintf(w, "instance %s of %s version %d\n", started.ID, process, started.Version)
	})
}

// createdInstance is the answer of instance create.
type createdInstance struct {
	ProcessInstanceKey   int64           `json:"processInstanceKey,string"`
	ProcessDefinitionKey int64           `json:"processDefinitionKey,string"`
	BpmnProcessID        string          `json:"bpmnProcessId"`
	Version              int32           `json:"version"`
	Variables            json.RawMessage `json:"variables,omitempty"`
}

func createWithResult(
	ctx context.Context, a *kit.App, g kit.GatewayClient, request *gatewaypb.CreateProcessInstanceRequest, wait time.Duration,
) error {
	r, err := g.CreateProcessInstanceWithResult(ctx, &gatewaypb.CreateProcessInstanceWithResultRequest{Request: request, RequestTimeout: wait.Milliseconds()})
	if err != nil {
		return err
	}
	answer := createdInstance{r.GetProcessInstanceKey(), r.GetProcessDefinitionKey(), r.GetBpmnProcessId(), r.GetVersion(), json.RawMessage(r.GetVariables())}
	return a.Print(answer, func(w io.Writer) {
		fmt.Fprintf(w, "instance %d of %s version %d has ended with %s\n", r.GetProcessInstanceKey(), r.GetBpmnProcessId(), r.GetVersion(), r.GetVariables())
	})
}
