package rest

import "github.com/payhub/payhub/engine/gatewaypb"

// deletedResource is the response of POST /v2/resources/{resourceKey}/deletion.
type deletedResource struct {
	Key int64 `json:"resourceKey,string"`
}

func (a *api) deleteResource(c *call) (any, error) {
	var body struct {
		OperationReference *long       `json:"operationReference"`
		DeleteHistory      unsupported `json:"deleteHistory"`
	}
	resource, err := c.keyed("resourceKey", &body)
	if err != nil {
		return nil, err
	}
	_, err = a.Engine.DeleteResource(c.Context(), &gatewaypb.DeleteResourceRequest{ResourceKey: resource, OperationReference: body.OperationReference.reference()})
	if c.fromCamunda88Client() {
		return emptyOK{}, err
	}
	return deletedResource{resource}, err
}
