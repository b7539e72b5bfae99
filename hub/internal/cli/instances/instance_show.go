package instances

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// shownInstance is the answer of instance show, read at the partition's leader.
type shownInstance struct {
	ProcessInstanceKey   int64           `json:"processInstanceKey,string"`
	ProcessDefinitionKey int64           `json:"processDefinitionKey,string"`
	BpmnProcessID        string          `json:"bpmnProcessId"`
	Version              int32           `json:"version"`
	State                string          `json:"state"`
	CreatedAt            string          `json:"createdAt,omitempty"`
	EndedAt              string          `json:"endedAt,omitempty"`
	Variables            json.RawMessage `json:"variables"`
	Incidents            []shownIncident `json:"incidents"`
}

type shownIncident struct {
	Key          int64  `json:"key,string"`
	ErrorType    string `json:"errorType"`
	ErrorMessage string `json:"errorMessage"`
	ElementID    string `json:"elementId"`
	JobKey       int64  `json:"jobKey,string,omitempty"`
}

func instanceShowCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "show KEY", Short: "print an instance's state, variables and incidents, as they are now", Args: kit.Arguments(1, 1, "one key"),
		Example: "  payhub instance show 2251799813685251 -o json",
		RunE: func(c *cobra.Command, args []string) error {
			key, err := kit.ParseKey("instance show", args[0])
			if err != nil {
				return err
			}
			return a.WithGateway(c.Context(), "instance show", func(ctx context.Context, g kit.GatewayClient) error {
				r, err := g.Engine.Lookup(ctx, &enginepb.LookupRequest{By: &enginepb.LookupRequest_ProcessInstanceKey{ProcessInstanceKey: key}})
				if status.Code(err) == codes.PermissionDenied { // the engine neither masks nor filters by tenant
					return showStoredInstance(ctx, a, key)
				}
				if err != nil {
					return err
				}
				answer := shownInstanceOf(r)
				return a.Print(answer, answer.text)
			})
		},
	}
}

// showStoredInstance prints an instance as the console shows it.
func showStoredInstance(ctx context.Context, a *kit.App, key int64) error {
	var d backoffice.InstanceDetail
	call := kit.HTTPCall{Method: http.MethodGet, Path: fmt.Sprint("/api/v1/instances/", key)}
	if err := a.CallHTTP(ctx, "instance show", call, &d); err != nil {
		return err
	}
	s := shownInstance{
		ProcessInstanceKey: d.Key, ProcessDefinitionKey: d.DefinitionKey, BpmnProcessID: d.ProcessID, Version: d.Version,
		State: d.State.String(), CreatedAt: kit.TimeText(d.StartedAt), EndedAt: kit.TimeText(d.EndedAt), Incidents: []shownIncident{},
	}
	variables := map[string]json.RawMessage{}
	for _, v := range d.Variables {
		if v.ScopeKey == key {
			variables[v.Name] = v.Value
		}
	}
	s.Variables, _ = json.Marshal(variables) // the values were read from JSON
	for _, i := range d.Incidents {
		if i.ResolvedAt == 0 {
			s.Incidents = append(s.Incidents, shownIncident{i.Key, i.ErrorType, i.Error, i.ElementID, i.JobKey})
		}
	}
	return a.Print(s, s.text)
}

func shownInstanceOf(r *enginepb.LookupResponse) shownInstance {
	s := shownInstance{
		ProcessInstanceKey: r.GetProcessInstanceKey(), ProcessDefinitionKey: r.GetProcessDefinitionKey(), BpmnProcessID: r.GetBpmnProcessId(),
		Version: r.GetVersion(), State: strings.TrimPrefix(r.GetState().String(), "INSTANCE_STATE_"),
		CreatedAt: kit.TimeText(r.GetCreatedAt()), EndedAt: kit.TimeText(r.GetEndedAt()), Variables: json.RawMessage(r.GetVariables()),
		Incidents: []shownIncident{},
	}
	if len(s.Variables) == 0 {
		s.Variables = json.RawMessage("{}")
	}
	for _, i := range r.GetIncidents() {
		s.Incidents = append(s.Incidents, shownIncident{i.GetKey(), i.GetErrorType(), i.GetErrorMessage(), i.GetElementId(), i.GetJobKey()})
	}
	return s
}

func (s shownInstance) text(w io.Writer) {
	fmt.Fprintf(w, "instance %d of %s version %d: %s\ncreated %s", s.ProcessInstanceKey, s.BpmnProcessID, s.Version, s.State, s.CreatedAt)
	if s.EndedAt != "" {
		fmt.Fprintf(w, ", ended %s", s.EndedAt)
	}
	fmt.Fprintf(w, "\nvariables %s\n", s.Variables)
	for _, i := range s.Incidents {
		fmt.Fprintf(w, "incident %d %s at %s: %s\n", i.Key, i.ErrorType, i.ElementID, i.ErrorMessage)
	}
}
