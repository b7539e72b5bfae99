package sdk

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
)

// formatTTL is how long a client may miss that the data format was raised.
const formatTTL = time.Second

type knownFormat struct {
	format int
	readAt time.Time
}

// DataFormat returns the data format that the cluster writes. The error is ErrNotSupported on Zeebe.
func DataFormat(ctx context.Context, c *Client) (int, error) {
	response, err := c.engine.Describe(ctx, &enginepb.DescribeRequest{})
	return int(response.GetDataFormat()), engineError(err)
}

// WritesFormat reports whether the cluster writes a data format or a later one. It is false on Zeebe.
// A format is never lowered, so true is cached for good. False is cached for a second.
func (c *Client) WritesFormat(ctx context.Context, format int) (bool, error) {
	if known := c.format.Load(); known != nil {
		if known.format >= format {
			return true, nil
		}
		if time.Since(known.readAt) < formatTTL {
			return false, nil
		}
	}
	written, err := DataFormat(ctx, c)
	if err != nil && !errors.Is(err, ErrNotSupported) {
		return false, err
	}
	c.format.Store(&knownFormat{format: written, readAt: time.Now()})
	return written >= format, nil
}

// JobTypesInUse returns the type of every job that waits for a worker at an available partition, and possibly those of earlier jobs.
// The error is ErrNotSupported on Zeebe, and at the gateway of an earlier release.
func JobTypesInUse(ctx context.Context, c *Client) ([]string, error) {
	response, err := c.engine.Describe(ctx, &enginepb.DescribeRequest{JobTypes: true})
	if err == nil && response.GetJobTypes() == nil {
		return nil, ErrNotSupported
	}
	return response.GetJobTypes().GetTypes(), engineError(err)
}

// LatestProcesses returns the latest version of each named process that is deployed. The error is ErrNotSupported on Zeebe.
func LatestProcesses(ctx context.Context, c *Client, ids ...string) ([]*enginepb.LatestProcess, error) {
	response, err := c.engine.Describe(ctx, &enginepb.DescribeRequest{BpmnProcessIds: ids})
	return response.GetProcesses(), engineError(err)
}
