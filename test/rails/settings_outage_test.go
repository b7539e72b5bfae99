//go:build integration || slow

package rails

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// settingsOutage is a proxy for the unary calls of a gateway. While it is on, only the partition of the settings is unavailable.
type settingsOutage struct {
	gateway *grpc.ClientConn
	on      atomic.Bool
}

func (o *settingsOutage) forward(_ any, stream grpc.ServerStream) error {
	var request, response emptypb.Empty // they keep all fields as unknown ones
	method, _ := grpc.MethodFromServerStream(stream)
	if strings.Contains(method, "Jobs") { // the other node takes them
		<-stream.Context().Done()
		return context.Cause(stream.Context())
	}
	if err := stream.RecvMsg(&request); err != nil {
		return err
	}
	if o.on.Load() && strings.Contains(string(request.ProtoReflect().GetUnknown()), "settings") {
		return status.Error(codes.Unavailable, "the partition has no leader")
	}
	if err := o.gateway.Invoke(stream.Context(), method, &request, &response); err != nil {
		return err
	}
	return stream.SendMsg(&response)
}

// startSeparateHub starts a node with the role hub, which reaches the engine of h through the returned proxy.
func startSeparateHub(t *testing.T, h *hub) (*dev.Process, *settingsOutage) {
	gateway, err := grpc.NewClient(h.Addresses.GRPC, network.GRPC(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	outage, listener, data := &settingsOutage{gateway: gateway}, hubtest.Listen(t), t.TempDir()
	proxy := grpc.NewServer(grpc.UnknownServiceHandler(outage.forward))
	go proxy.Serve(listener)
	t.Cleanup(func() {
		proxy.Stop()
		gateway.Close()
	})
	return dev.StartCommand(t, data, "server", "--roles", "hub", "--engine.data", data, "--hub.gateway", listener.Addr().String(),
		"--hub.tenants", "[greenbank, bluebank]", "--operations.store", "none"), outage
}

func TestANodeThatCannotReadTheSettingsStartsNoPayments(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, body := startDev(t), toBluebank
		other, outage := startSeparateHub(t, h)
		other.AwaitEnd(other.Begin("earlier", body))
		outage.on.Store(true)
		time.Sleep(4 * time.Second)
		expectTransfer(h, other, "COMMITTED") // no settings have been applied yet
		outage.on.Store(false)
		h.run("config", "apply", settingsFile(t, tenantsWith("scheme: local")))

		outage.on.Store(true)
		h.run("config", "apply", settingsFile(t, tenantsWith(dailyLimit)))
		if got := other.Post("new", body); got.Status != http.StatusServiceUnavailable {
			t.Errorf("a new payment gets %+v", got)
		}
		if got := other.Post("earlier", body); got.Status != http.StatusOK {
			t.Errorf("a repeated request gets %+v", got)
		}
		time.Sleep(5 * time.Second)
		if !strings.Contains(other.Manage("/metrics").Body, "payhub_settings_problems 1") {
			t.Error("the node reports no problem with its settings")
		}
		outage.on.Store(false)
		time.Sleep(2 * time.Second)
		expectTransfer(h, other, "ABORTED")
	})
}

func TestANodeThatIsCutOffDuringTheFirstApplyLeavesItsFile(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t)
		other, outage := startSeparateHub(t, h)
		outage.on.Store(true)
		time.Sleep(time.Minute)
		expectTransfer(h, other, "COMMITTED")
		h.run("config", "apply", settingsFile(t, tenantsWith(dailyLimit)))
		if got := other.Post("new", toBluebank); got.Status != http.StatusServiceUnavailable {
			t.Errorf("a new payment gets %+v", got)
		}
		outage.on.Store(false)
		time.Sleep(2 * time.Second)
		expectTransfer(h, other, "ABORTED")
	})
}

func TestAFailoverOfTheSettingsOnlyDelaysPayments(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t)
		other, outage := startSeparateHub(t, h)
		h.run("config", "apply", settingsFile(t, tenantsWith("scheme: local")))
		outage.on.Store(true)
		time.AfterFunc(8*time.Second, func() { outage.on.Store(false) })
		for outage.on.Load() {
			expectTransfer(h, other, "COMMITTED")
			time.Sleep(time.Second)
		}
	})
}
