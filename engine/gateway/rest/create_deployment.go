package rest

import (
	"bytes"
	"errors"
	"io"
	"mime"
	"mime/multipart"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// deployment is the answer of POST /v2/deployments.
type deployment struct {
	Key         int64      `json:"deploymentKey,string"`
	Tenant      string     `json:"tenantId"`
	Deployments []deployed `json:"deployments"`
}

// deployed is one thing that came out of the resources.
type deployed struct {
	Process      *deployedProcess      `json:"processDefinition,omitempty"`
	Decision     *deployedDecision     `json:"decisionDefinition,omitempty"`
	Requirements *deployedRequirements `json:"decisionRequirements,omitempty"`
	Form         *deployedForm         `json:"form,omitempty"`
}

type deployedDecision struct {
	ID              string `json:"decisionDefinitionId"`
	Name            string `json:"name"`
	Version         int32  `json:"version"`
	Key             int64  `json:"decisionDefinitionKey,string"`
	RequirementsID  string `json:"decisionRequirementsId"`
	RequirementsKey int64  `json:"decisionRequirementsKey,string"`
	Tenant          string `json:"tenantId"`
}

type deployedRequirements struct {
	ID       string `json:"decisionRequirementsId"`
	Name     string `json:"decisionRequirementsName"`
	Version  int32  `json:"version"`
	Key      int64  `json:"decisionRequirementsKey,string"`
	Resource string `json:"resourceName"`
	Tenant   string `json:"tenantId"`
}

type deployedForm struct {
	ID       string `json:"formId"`
	Version  int32  `json:"version"`
	Key      int64  `json:"formKey,string"`
	Resource string `json:"resourceName"`
	Tenant   string `json:"tenantId"`
}

type deployedProcess struct {
	ID       string `json:"processDefinitionId"`
	Version  int32  `json:"processDefinitionVersion"`
	Key      int64  `json:"processDefinitionKey,string"`
	Resource string `json:"resourceName"`
	Tenant   string `json:"tenantId"`
}

// createDeployment takes the files of a form's field resources: all of them, or none.
func (a *api) createDeployment(c *call) (any, error) {
	resources, err := c.resources()
	if err != nil {
		return nil, err
	}
	response, err := a.Engine.DeployResource(c.Context(), &gatewaypb.DeployResourceRequest{Resources: resources})
	if err != nil {
		return nil, err
	}
	answer := deployment{Key: response.GetKey(), Tenant: response.GetTenantId(), Deployments: []deployed{}}
	for _, d := range response.GetDeployments() {
		answer.Deployments = append(answer.Deployments, deployedOf(d))
	}
	return answer, nil
}

func deployedOf(d *gatewaypb.Deployment) (one deployed) {
	if p := d.GetProcess(); p != nil {
		one.Process = &deployedProcess{p.GetBpmnProcessId(), p.GetVersion(), p.GetProcessDefinitionKey(), p.GetResourceName(), p.GetTenantId()}
	}
	if m := d.GetDecision(); m != nil {
		one.Decision = &deployedDecision{
			m.GetDmnDecisionId(), m.GetDmnDecisionName(), m.GetVersion(), m.GetDecisionKey(),
			m.GetDmnDecisionRequirementsId(), m.GetDecisionRequirementsKey(), m.GetTenantId(),
		}
	}
	if r := d.GetDecisionRequirements(); r != nil {
		one.Requirements = &deployedRequirements{
			r.GetDmnDecisionRequirementsId(), r.GetDmnDecisionRequirementsName(), r.GetVersion(), r.GetDecisionRequirementsKey(),
			r.GetResourceName(), r.GetTenantId(),
		}
	}
	if f := d.GetForm(); f != nil {
		one.Form = &deployedForm{f.GetFormId(), f.GetVersion(), f.GetFormKey(), f.GetResourceName(), f.GetTenantId()}
	}
	return one
}

// resources reads the files of the form.
func (c *call) resources() (all []*gatewaypb.Resource, err error) {
	kind, parameters, err := mime.ParseMediaType(c.Header.Get("Content-Type"))
	if err != nil || kind != "multipart/form-data" || parameters["boundary"] == "" {
		return nil, invalid("the body's Content-Type is %q, expected multipart/form-data with the models in the field resources", c.Header.Get("Content-Type"))
	}
	form := multipart.NewReader(bytes.NewReader(c.body), parameters["boundary"])
	for {
		part, err := form.NextRawPart()
		if errors.Is(err, io.EOF) {
			break
		}
		var content []byte
		if err == nil {
			content, err = io.ReadAll(part)
		}
		if err != nil {
			return nil, invalid("the form cannot be read: %v", err)
		}
		switch part.FormName() {
		case "resources":
			all = append(all, &gatewaypb.Resource{Name: fileName(part), Content: content})
		case "tenantId":
			id := string(content)
			if err := checkTenant(&id); err != nil {
				return nil, err
			}
		default:
			return nil, invalid("the form has a field %q, expected resources and tenantId", part.FormName())
		}
	}
	if len(all) == 0 {
		return nil, invalid("the form has no files in the field resources")
	}
	return all, nil
}

// fileName is the name of a file with its folders, which multipart cuts off: it is only a name here, no file is written.
func fileName(part *multipart.Part) string {
	_, parameters, err := mime.ParseMediaType(part.Header.Get("Content-Disposition"))
	if err != nil {
		return part.FileName()
	}
	return parameters["filename"]
}
