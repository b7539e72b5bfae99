package sdk

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
)

// formatTTL is how long a client may miss that the data format was raised.
const formatTTL = time.Second

type knownFormat struct {
	format int
	readAt time.Time
}

// WritesFormat reports whether the cluster writes a data format or a later one. It is false on Zeebe, and at a gateway that does not
// know format 4. A format is never lowered, so true is cached for good. False is cached for a second.
func (c *Client) WritesFormat(ctx context.Context, format int) (bool, error) {
	if known := c.format.Load(); known != nil {
		if known.format >= format {
			return true, nil
		}
		if time.Since(known.readAt) < formatTTL {
			return false, nil
		}
	}
	response, err := c.engine.Describe(ctx, &enginepb.DescribeRequest{})
	if err != nil && status.Code(err) != codes.Unimplemented {
		return false, err
	}
	known := &knownFormat{format: int(response.GetDataFormat()), readAt: time.Now()}
	c.format.Store(known)
	return known.format >= format, nil
}

// LatestProcesses returns the latest version of each named process that is deployed. The error is ErrNotSupported on Zeebe.
func LatestProcesses(ctx context.Context, c *Client, ids ...string) ([]*enginepb.LatestProcess, error) {
	response, err := c.engine.Describe(ctx, &enginepb.DescribeRequest{BpmnProcessIds: ids})
	return response.GetProcesses(), engineError(err)
}
