package develop

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/authoring/lint"
	"github.com/payhub/payhub/hub/internal/authoring/modelfiles"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// PlaceholderDFSP stands for the tenant in the name and the content of a model.
const PlaceholderDFSP = lint.Placeholder

// retiredDefaultNote is for sites whose deployed copy of local-transfer once replaced the default flow of every tenant.
const retiredDefaultNote = "note: a tenant pays with local-transfer only if it binds it: flows: {payment-transfer: local-transfer}. " +
	"While a changed copy is deployed, the hub rejects the new payments of a tenant that binds no flow"

// Resource is one file to deploy or to check.
type Resource struct {
	Name    string
	Content []byte
}

// DeployCommand builds `payhub deploy`.
func DeployCommand(a *kit.App) *cobra.Command {
	var dfsp string
	c := &cobra.Command{
		Use: "deploy FILE|DIR…", Short: "deploy BPMN, DMN, form and YAML files, all or none",
		Args:    kit.Arguments(1, -1, "at least one file or folder"),
		Example: "  payhub deploy flows/transfer.bpmn\n  payhub deploy payment-hub-ee-flows --dfsp greenbank",
		RunE: func(c *cobra.Command, args []string) error {
			resources, err := readResources("deploy", args, dfsp)
			if err != nil {
				return err
			}
			if err := checkDeployment(c.Context(), a.Err, args, sdkResources(resources)); err != nil {
				return err
			}
			return a.WithGateway(c.Context(), "deploy", func(ctx context.Context, g kit.GatewayClient) error {
				return deployResources(ctx, a, g, resources, dfsp)
			})
		},
	}
	c.Flags().StringVar(&dfsp, "dfsp", "", "name that replaces the placeholder "+PlaceholderDFSP+" in ids and job types")
	return c
}

// deployed is one deployed process in the answer of deploy.
type deployed struct {
	BpmnProcessID        string `json:"bpmnProcessId"`
	Version              int32  `json:"version"`
	ProcessDefinitionKey int64  `json:"processDefinitionKey,string"`
	ResourceName         string `json:"resourceName"`
}

// deployedVersion is one deployed decision or form in the answer of deploy.
type deployedVersion struct {
	ID      string `json:"id"`
	Version int32  `json:"version"`
	Key     int64  `json:"key,string"`
}

// versionTable prints decisions or forms, if there are any.
func versionTable(w io.Writer, kind string, versions []deployedVersion) {
	var rows [][]string
	for _, v := range versions {
		rows = append(rows, []string{v.ID, fmt.Sprint(v.Version), fmt.Sprint(v.Key)})
	}
	if rows != nil {
		kit.Table(w, []string{kind, "VERSION", "KEY"}, rows)
	}
}

func deployResources(ctx context.Context, a *kit.App, g kit.GatewayClient, resources []Resource, dfsp string) error {
	request := &gatewaypb.DeployResourceRequest{}
	for _, r := range resources {
		request.Resources = append(request.Resources, &gatewaypb.Resource{Name: r.Name, Content: r.Content})
	}
	response, err := g.DeployResource(ctx, request)
	if err != nil {
		return err
	}
	answer := struct {
		DeploymentKey int64             `json:"deploymentKey,string"`
		Processes     []deployed        `json:"processes"`
		Decisions     []deployedVersion `json:"decisions,omitempty"`
		Forms         []deployedVersion `json:"forms,omitempty"`
	}{DeploymentKey: response.GetKey(), Processes: []deployed{}}
	for _, d := range response.GetDeployments() {
		if p := d.GetProcess(); p != nil {
			answer.Processes = append(answer.Processes, deployed{p.GetBpmnProcessId(), p.GetVersion(), p.GetProcessDefinitionKey(), p.GetResourceName()})
		}
		if m := d.GetDecision(); m != nil {
			answer.Decisions = append(answer.Decisions, deployedVersion{m.GetDmnDecisionId(), m.GetVersion(), m.GetDecisionKey()})
		}
		if f := d.GetForm(); f != nil {
			answer.Forms = append(answer.Forms, deployedVersion{f.GetFormId(), f.GetVersion(), f.GetFormKey()})
		}
	}
	if slices.ContainsFunc(answer.Processes, func(p deployed) bool { return p.BpmnProcessID == flows.LocalTransfer }) {
		fmt.Fprintln(a.Err, retiredDefaultNote)
	}
	for _, warning := range lint.Warnings(lintResources(ctx, resources, dfsp)) {
		fmt.Fprintln(a.Err, "warning:", warning)
	}
	return a.Print(answer, func(w io.Writer) {
		rows := make([][]string, 0, len(answer.Processes))
		for _, p := range answer.Processes {
			rows = append(rows, []string{p.BpmnProcessID, fmt.Sprint(p.Version), fmt.Sprint(p.ProcessDefinitionKey), p.ResourceName})
		}
		if len(rows) > 0 {
			kit.Table(w, []string{"PROCESS", "VERSION", "KEY", "FILE"}, rows)
		}
		versionTable(w, "DECISION", answer.Decisions)
		versionTable(w, "FORM", answer.Forms)
	})
}

// readResources reads files, and of folders every .bpmn, .dmn, .form, .rpa, .yaml and .yml file below them.
func readResources(what string, paths []string, dfsp string) (list []Resource, err error) {
	for _, path := range paths {
		before := len(list)
		err := filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || file != path && !modelfiles.IsModel(file) {
				return err
			}
			content, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			if dfsp != "" {
				content = bytes.ReplaceAll(content, []byte(PlaceholderDFSP), []byte(dfsp))
			}
			list = append(list, Resource{filepath.Base(file), content})
			return nil
		})
		if err != nil {
			return nil, kit.Usage(what, err.Error(), "name files, or folders with .bpmn and .yaml files")
		}
		if len(list) == before {
			return nil, kit.Usage(what, path+" holds no .bpmn, .dmn, .form, .yaml or .yml file", "")
		}
	}
	return list, nil
}
