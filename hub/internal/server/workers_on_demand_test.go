package server

import (
	"context"
	"io"
	"testing"
	"testing/synctest"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/hub/internal/config"
)

// describing returns a client whose engine only responds to Describe.
func describing(t *testing.T, inUse *enginepb.JobTypesInUse, failure error) *sdk.Client {
	describe := func(_ context.Context, _ string, _, response any, _ *grpc.ClientConn, _ grpc.UnaryInvoker, _ ...grpc.CallOption) error {
		response.(*enginepb.DescribeResponse).JobTypes = inUse
		return failure
	}
	noStream := func(
		context.Context, *grpc.StreamDesc, *grpc.ClientConn, string, grpc.Streamer, ...grpc.CallOption,
	) (grpc.ClientStream, error) {
		return nil, io.EOF
	}
	client, err := sdk.Dial("127.0.0.1:1", sdk.WithGRPC(grpc.WithUnaryInterceptor(describe), grpc.WithStreamInterceptor(noStream)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

func TestWhichGroupsOfHandlersStart(t *testing.T) {
	for name, c := range map[string]struct {
		inUse   *enginepb.JobTypesInUse
		failure error
		streams int
	}{
		"no jobs":                         {inUse: &enginepb.JobTypesInUse{}},
		"a job of one group":              {inUse: &enginepb.JobTypesInUse{Types: []string{"other", "quote-blue"}}, streams: 2},
		"an outage":                       {failure: status.Error(codes.Unavailable, "")},
		"a gateway of an earlier release": {streams: 4},
		"a leader of an earlier release":  {failure: status.Error(codes.Internal, ""), streams: 4},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newProcess(Options{Config: &config.Loaded{}, Log: io.Discard})
			s, w := p.generations, p.workers
			w.client = describing(t, c.inUse, c.failure)
			w.polling, s.front, s.slots = w.client, p, map[subscription]int{}
			w.beginGeneration()
			for _, tenant := range []string{"green", "blue"} {
				w.serveOnDemand("phee", func() []sdk.Handler {
					return []sdk.Handler{postpone("quote-"+tenant, nil), postpone("commit-"+tenant, nil)}
				})
			}
			s.current.Store(&generation{Host: &Host{process: p}})
			s.subscribeOnDemand(t.Context())
			if err := p.drain(); err != nil || len(s.slots) != c.streams {
				t.Errorf("%s: %v have streams, want %d; the stop returned %v", name, s.slots, c.streams, err)
			}
		})
	}
}
