package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/actiontext"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
	"github.com/spf13/cobra"
)

func actionCommand(a *app) *cobra.Command {
	return group("action", "list and approve operator actions", "  payhub action list --state WAITING\n  payhub action approve 0c0b1c8e-… --by grace --reason 'seen in the ledger'",
		actionListCommand(a), actionShowCommand(a),
		actionAnswerCommand(a, "approve", "approve", "approve another operator's action"),
		actionAnswerCommand(a, "reject", "refuse", "reject an action, or withdraw your own"))
}

// act is how every command that repairs something is asked for: who does it and why is written down.
type act struct {
	reason, by, id string
	dryRun, watch  bool
}

// flags adds the flags that all of them have.
func (o *act) flags(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&o.reason, "reason", "", "reason, recorded with the action")
	f.StringVar(&o.by, "by", "", "operator name, in payhub dev")
	f.StringVar(&o.id, "id", "", "idempotency key of the action (X-CorrelationID); generated if empty")
	addSynonym(c, "id", "idempotency-key")
	f.BoolVar(&o.dryRun, "dry-run", false, "preview the action")
	f.BoolVar(&o.watch, "watch", false, "wait until the action has finished, including any approval")
}

// perform sends an action to the operations API and prints what came of it. One that could not be done is a failure.
func (a *app) perform(ctx context.Context, what, path string, o act, body map[string]any) error {
	switch {
	case strings.TrimSpace(o.reason) != "":
	case o.dryRun:
		o.reason = "dry run" // nothing is kept
	default:
		return usage(what, "--reason is missing", "give a reason: it is kept with the action")
	}
	if o.id == "" {
		o.id = uuid.Must(uuid.NewV7()).String()
	}
	if body == nil {
		body = map[string]any{}
	}
	body["reason"] = o.reason
	call := httpCall{method: http.MethodPost, path: path, body: body, header: map[string]string{"X-CorrelationID": o.id}}
	if o.by != "" {
		call.header["X-Operator"] = o.by
	}
	if o.dryRun {
		call.path += "?dryRun=true"
		var p action.Preview
		if err := a.callHTTP(ctx, what, call, &p); err != nil {
			return err
		}
		return a.print(p, func(w io.Writer) {
			planned := contract.OperatorAction{Kind: p.Kind, Targets: p.Targets, TypedEffect: &p.TypedEffect}
			decision, _ := body["decision"].(string)
			planned.Decision = contract.Decision(decision)
			for _, line := range actiontext.Effect(planned, fmt.Sprintf("this touches %d: %s", p.Touches, p.Effect)) {
				fmt.Fprintln(w, line)
			}
			if p.Approval {
				fmt.Fprintln(w, "the action needs an approval")
			}
		})
	}
	var done ops.Action
	if err := a.callHTTP(ctx, what, call, &done); err != nil {
		return err
	}
	for o.watch && open(done.State) {
		select {
		case <-ctx.Done():
			return failed(what, "interrupted while the action is "+string(done.State), "payhub action show "+done.Action.ID)
		case <-time.After(time.Second):
		}
		if err := a.callHTTP(ctx, what, httpCall{method: http.MethodGet, path: "/api/v1/actions/" + done.Action.ID}, &done); err != nil {
			return err
		}
	}
	if err := a.print(done, func(w io.Writer) { printAction(w, done) }); err != nil {
		return err
	}
	if done.State == contract.ActionStateFailed || done.State == contract.ActionStatePartly || done.State == contract.ActionStateCancelled {
		return failed(what, "the action is "+string(done.State), "see payhub action show "+done.Action.ID)
	}
	return nil
}

// open tells whether an action is not over.
func open(s contract.ActionState) bool {
	return !s.Final()
}

// printAction writes what is known of an action.
func printAction(w io.Writer, r ops.Action) {
	fmt.Fprintf(w, "%s %s: %s\n  by %s at %s: %s\n", r.Action.Kind, r.Action.ID, r.State, r.Action.By, r.Action.At.Format(time.RFC3339), r.Action.Reason)
	if r.Action.Kind == contract.ActionEngine || r.Action.Kind == contract.ActionApplySettings {
		printCommand(w, r.Action.Variables)
	}
	for _, line := range actiontext.Request(r.Action) {
		fmt.Fprintf(w, "  %s\n", line)
	}
	if r.Approval != nil {
		answer := "rejected"
		if r.Approval.Approve {
			answer = "approved"
		}
		fmt.Fprintf(w, "  %s by %s at %s: %s\n", answer, r.Approval.By, r.Approval.At.Format(time.RFC3339), r.Approval.Reason)
	}
	if r.State == contract.ActionStateWaiting {
		fmt.Fprintf(w, "  an approver has until %s: payhub action approve %s\n", r.Action.Until.Format(time.RFC3339), r.Action.ID)
	}
	if r.Result == nil {
		return
	}
	for _, item := range r.Result.Items {
		fmt.Fprintf(w, "  %s\n", actiontext.Result(item))
	}
}

// printCommand writes an engine command, and then the diff of a deployment or of settings.
func printCommand(w io.Writer, variables []byte) {
	var command struct {
		Request json.RawMessage `json:"request"`
		Changes []string        `json:"changes"`
	}
	if json.Unmarshal(variables, &command) != nil || command.Changes == nil {
		fmt.Fprintf(w, "  %s\n", variables)
		return
	}
	if command.Request != nil {
		fmt.Fprintf(w, "  %s\n", command.Request)
	}
	for _, line := range command.Changes {
		fmt.Fprintf(w, "  %s\n", strings.ReplaceAll(line, "\n", `\n`))
	}
}
