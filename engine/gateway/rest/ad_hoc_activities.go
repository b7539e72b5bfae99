package rest

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// AdHocCommands is the gateway's way to ad-hoc sub-processes, for which gRPC has no call. Its errors are statuses.
type AdHocCommands interface {
	ActivateAdHocElements(ctx context.Context, key int64, elements []*gatewaypb.JobResultActivateElement, cancelRemaining bool) error
}

// adHocActivation is the body of POST /v2/element-instances/ad-hoc-activities/{adHocSubProcessInstanceKey}/activation.
type adHocActivation struct {
	Elements        adHocElements `json:"elements"`
	CancelRemaining bool          `json:"cancelRemainingInstances"`
}

type adHocElements []struct {
	ElementID string          `json:"elementId"`
	Variables json.RawMessage `json:"variables"`
}

func (list adHocElements) messages() (out []*gatewaypb.JobResultActivateElement) {
	for _, e := range list {
		out = append(out, &gatewaypb.JobResultActivateElement{ElementId: e.ElementID, Variables: string(e.Variables)})
	}
	return out
}

func (a *api) activateAdHocActivities(c *call) (any, error) {
	var body adHocActivation
	key, err := c.keyed("adHocSubProcessInstanceKey", &body)
	switch {
	case err != nil:
		return nil, err
	case len(body.Elements) == 0 && !body.CancelRemaining:
		return nil, invalid("elements is missing")
	case a.AdHoc == nil:
		return nil, status.Error(codes.Unimplemented, "this server accepts no commands for ad-hoc sub-processes")
	}
	return nil, a.AdHoc.ActivateAdHocElements(c.Context(), key, body.Elements.messages(), body.CancelRemaining)
}
