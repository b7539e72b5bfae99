package server

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
)

func TestAMachineWhoseNameIsLoopbackAdvertisesItsAddress(t *testing.T) {
	hosts := map[string]netip.Addr{"debian": netip.MustParseAddr("127.0.1.1"), "peer": netip.MustParseAddr("192.0.2.2")}
	r := hostResolver{
		lookUp:    func(host string) netip.Addr { return hosts[host] },
		sourceFor: func(peer netip.Addr) netip.Addr { return peer.Prev() },
	}
	for _, c := range []struct {
		bound, advertise, contactPoints, want string
		findings                              int
	}{
		{"[::]:2", "debian:2", "debian:2 unknown:2 peer:2", "192.0.2.1:2", 0},
		{"[::]:2", "debian:2", "debian:2 unknown:2", "debian:2", 1},
		{"[::]:2", "peer:2", "debian:2 peer:2", "peer:2", 0},
		{"[::]:2", "127.0.0.1:2", "peer:2", "127.0.0.1:2", 0},
		{"127.0.1.1:2", "debian:2", "peer:2", "debian:2", 0},
	} {
		plan := r.planGossip(c.bound, c.advertise, strings.Fields(c.contactPoints))
		if plan.advertise != c.want || len(plan.findings()) != c.findings {
			t.Errorf("%+v: %+v", c, plan)
		}
	}
}

func TestTheTopologyNamesTheAdvertisedHost(t *testing.T) {
	var c config.Config
	c.Node.Advertise = "a.invalid:26501"
	for bound, want := range map[string]string{"[::]:26500": "a.invalid:26500", "192.0.2.1:26500": "192.0.2.1:26500", "": ""} {
		if got := topologyAddress(&c, bound); got != want {
			t.Errorf("%q gives %q, want %q", bound, got, want)
		}
	}
}
