package kit

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/actiontext"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
	"github.com/spf13/cobra"
)

// ActionFlags are the flags of every command that submits an operator action. The operator and the reason are recorded with it.
type ActionFlags struct {
	Reason, By, ID string
	// Preview is the id of the preview that the request confirms.
	Preview       string
	DryRun, Watch bool
	// Timeout is that of an [HTTPCall].
	Timeout time.Duration
}

// AddTo adds the flags to a command.
func (o *ActionFlags) AddTo(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&o.Reason, "reason", "", "reason, recorded with the action")
	f.StringVar(&o.By, "by", "", "operator name, in payhub dev")
	f.StringVar(&o.ID, "id", "", "idempotency key of the action (X-CorrelationID); generated if empty")
	AddSynonym(c, "id", "idempotency-key")
	o.AddPreviewTo(c)
	f.BoolVar(&o.Watch, "watch", false, "wait until the action has finished, including any approval")
}

// AddPreviewTo adds only the flags that ask for a preview, and that confirm one.
func (o *ActionFlags) AddPreviewTo(c *cobra.Command) {
	c.Flags().BoolVar(&o.DryRun, "dry-run", false, "preview the action")
	c.Flags().StringVar(&o.Preview, "preview", "", "id that --dry-run has printed; the action is rejected if its effect has changed since")
}

// Confirming returns the path of a request that confirms the preview of the flags, if they name one.
func (o ActionFlags) Confirming(path string) string {
	if o.Preview == "" || o.DryRun {
		return path
	}
	return path + "?preview=" + url.QueryEscape(o.Preview)
}

// Perform submits an operator action to the operations API and prints its result. An action that did not succeed is a Failure.
func (a *App) Perform(ctx context.Context, what, path string, o ActionFlags, body map[string]any) error {
	switch {
	case strings.TrimSpace(o.Reason) != "":
	case o.DryRun:
		o.Reason = "dry run" // nothing is kept
	default:
		return Usage(what, "--reason is missing", "give a reason: it is kept with the action")
	}
	if o.ID == "" {
		o.ID = uuid.Must(uuid.NewV7()).String()
	}
	if body == nil {
		body = map[string]any{}
	}
	body["reason"] = o.Reason
	call := HTTPCall{Method: http.MethodPost, Path: o.Confirming(path), Body: body, Header: map[string]string{"X-CorrelationID": o.ID}}
	call.Timeout = o.Timeout
	if o.By != "" {
		call.Header["X-Operator"] = o.By
	}
	if o.DryRun {
		call.Path += "?dryRun=true"
		var p action.Preview
		if err := a.CallHTTP(ctx, what, call, &p); err != nil {
			return err
		}
		return a.Print(p, func(w io.Writer) {
			planned := contract.OperatorAction{Kind: p.Kind, Targets: p.Targets, TypedEffect: &p.TypedEffect}
			decision, _ := body["decision"].(string)
			planned.Decision = contract.Decision(decision)
			for _, line := range actiontext.Effect(planned, fmt.Sprintf("this touches %d: %s", p.Touches, p.Effect)) {
				fmt.Fprintln(w, line)
			}
			if p.Approval {
				fmt.Fprintln(w, "the action needs an approval")
			}
			fmt.Fprintln(w, "to confirm exactly this, replace --dry-run with --preview "+p.ID)
		})
	}
	var done ops.Action
	if err := a.CallHTTP(ctx, what, call, &done); err != nil {
		return err
	}
	for o.Watch && open(done.State) {
		select {
		case <-ctx.Done():
			return Failed(what, "interrupted while the action is "+string(done.State), "payhub action show "+done.Action.ID)
		case <-time.After(time.Second):
		}
		if err := a.CallHTTP(ctx, what, HTTPCall{Method: http.MethodGet, Path: "/api/v1/actions/" + done.Action.ID}, &done); err != nil {
			return err
		}
	}
	if err := a.Print(done, func(w io.Writer) { PrintAction(w, done) }); err != nil {
		return err
	}
	if done.State == contract.ActionStateFailed || done.State == contract.ActionStatePartly || done.State == contract.ActionStateCancelled {
		return Failed(what, "the action is "+string(done.State), "see payhub action show "+done.Action.ID)
	}
	return nil
}

// open tells whether an action is not over.
func open(s contract.ActionState) bool {
	return !s.Final()
}

// PrintAction writes what is known of an action.
func PrintAction(w io.Writer, r ops.Action) {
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
		if len(r.Approval.LeaveOut) > 0 {
			fmt.Fprintf(w, "  without the rows %v\n", r.Approval.LeaveOut)
		}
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
