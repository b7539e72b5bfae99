package server

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

const lookupTimeout = 5 * time.Second

// topologyAddress returns a node's address for clients. A listener on all interfaces gets the host that the node advertises.
func topologyAddress(c *config.Config, bound string) string {
	host, _, err := net.SplitHostPort(cmp.Or(c.Node.Advertise, c.Gossip.Advertise))
	if err != nil || !isWildcard(bound) {
		return bound
	}
	_, port, _ := net.SplitHostPort(bound) // A wildcard address is valid.
	return net.JoinHostPort(host, port)
}

func isWildcard(bound string) bool {
	address, err := netip.ParseAddrPort(bound)
	return err == nil && address.Addr().IsUnspecified()
}

// hostResolver finds addresses. Both functions return the zero Addr if they fail.
type hostResolver struct {
	lookUp func(host string) netip.Addr
	// sourceFor returns this machine's address on the route to a peer.
	sourceFor func(peer netip.Addr) netip.Addr
}

var systemResolver = hostResolver{
	lookUp: func(host string) netip.Addr {
		ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
		defer cancel()
		found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		if err != nil {
			return netip.Addr{}
		}
		return found[0].Unmap()
	},
	sourceFor: func(peer netip.Addr) netip.Addr {
		conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(peer, 1))) // It sends nothing.
		if err != nil {
			return netip.Addr{}
		}
		defer conn.Close()
		return conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
	},
}

// gossipPlan is how a node takes part in gossip.
type gossipPlan struct {
	advertise     string
	contactPoints []string
	// loopbackName is the advertised name if it leads to loopback, although the node listens on all interfaces.
	loopbackName string
}

// planGossip handles a machine that resolves its own name to loopback, as Debian does with 127.0.1.1. Gossip spreads resolved addresses,
// so the other nodes would probe themselves. Such a node advertises the address from which it reaches a contact point.
func (r hostResolver) planGossip(bound, advertise string, contactPoints []string) gossipPlan {
	plan := gossipPlan{advertise: advertise, contactPoints: contactPoints}
	host, port, err := net.SplitHostPort(advertise)
	isMachineName := err == nil && host != "localhost" && net.ParseIP(host) == nil
	if !isMachineName || !isWildcard(bound) || !r.lookUp(host).IsLoopback() {
		return plan
	}
	others := slices.DeleteFunc(slices.Clone(contactPoints), func(point string) bool { return point == advertise })
	for _, point := range others {
		name, _, _ := net.SplitHostPort(point) // Gossip reports a malformed one.
		peer := r.lookUp(name)
		if !peer.IsValid() || peer.IsLoopback() {
			continue
		}
		if source := r.sourceFor(peer); source.IsValid() {
			return gossipPlan{advertise: net.JoinHostPort(source.String(), port), contactPoints: others}
		}
	}
	plan.loopbackName = host
	return plan
}

func (g gossipPlan) findings() []doctor.Finding {
	if g.loopbackName == "" {
		return nil
	}
	return []doctor.Finding{{
		Check: "gossip", Level: doctor.Warning, Fix: "Set gossip.advertise to the machine's IP address, and restart the node.",
		Problem: fmt.Sprintf("gossip.advertise names %s, which resolves to loopback, so other machines cannot probe it.", g.loopbackName),
	}}
}
