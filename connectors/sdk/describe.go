package sdk

import (
	"context"

	"github.com/payhub/payhub/engine/enginepb"
)

// LatestProcesses returns the latest version of each named process that is deployed. The error is ErrNotSupported on Zeebe.
func LatestProcesses(ctx context.Context, c *Client, ids ...string) ([]*enginepb.LatestProcess, error) {
	response, err := c.engine.Describe(ctx, &enginepb.DescribeRequest{BpmnProcessIds: ids})
	return response.GetProcesses(), engineError(err)
}
