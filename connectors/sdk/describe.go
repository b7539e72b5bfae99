package sdk

import (
	"context"

	"github.com/payhub/payhub/engine/enginepb"
)

// DataFormat returns the data format that the cluster writes. The error is ErrNotSupported on Zeebe.
func DataFormat(ctx context.Context, c *Client) (int, error) {
	response, err := c.engine.Describe(ctx, &enginepb.DescribeRequest{})
	return int(response.GetDataFormat()), engineError(err)
}

// LatestProcesses returns the latest version of each named process that is deployed. The error is ErrNotSupported on Zeebe.
func LatestProcesses(ctx context.Context, c *Client, ids ...string) ([]*enginepb.LatestProcess, error) {
	response, err := c.engine.Describe(ctx, &enginepb.DescribeRequest{BpmnProcessIds: ids})
	return response.GetProcesses(), engineError(err)
}
