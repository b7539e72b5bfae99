package rest

import "github.com/payhub/payhub/engine/gatewaypb"

// emptyOK is a 200 without a body. Clients expect it here instead of 204, and the Java client rejects any body.
type emptyOK struct{}

func (a *api) deleteResource(c *call) (any, error) {
	var body struct {
		OperationReference *long `json:"operationReference"`
	}
	resource, err := c.keyed("resourceKey", &body)
	if err != nil {
		return nil, err
	}
	_, err = a.Engine.DeleteResource(c.Context(), &gatewaypb.DeleteResourceRequest{ResourceKey: resource, OperationReference: body.OperationReference.reference()})
	return emptyOK{}, err
}
