package rest

import "github.com/payhub/payhub/engine/gatewaypb"

func (a *api) deleteResource(c *call) (any, error) {
	var body struct {
		OperationReference *long `json:"operationReference"`
	}
	resource, err := c.keyed("resourceKey", &body)
	if err != nil {
		return nil, err
	}
	_, err = a.Engine.DeleteResource(c.Context(), &gatewaypb.DeleteResourceRequest{ResourceKey: resource, OperationReference: body.OperationReference.reference()})
	return struct{}{}, err // Camunda responds with 200 here, not 204
}
