package server

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/netip"

	"github.com/payhub/payhub/flows/contract/money"
)

// Demo is a client that runs inside `payhub dev --demo`. It is served under /sim/demo.
type Demo interface {
	http.Handler
	// Run sends requests to the node's HTTP address until ctx ends.
	Run(ctx context.Context, address string, log *slog.Logger)
	// Float returns the balance that one of its simulated rails reports.
	Float(rail string) money.Amount
}

// demoOf returns nil if the node has no demo.
func demoOf(n *node) Demo {
	if !n.dev {
		return nil
	}
	return n.options.Dev.Demo
}

func serveDemo(p process) {
	if demo := demoOf(p.node); demo != nil {
		p.listeners.handleCommon("/sim/demo", demo)
		p.listeners.handleCommon("/sim/demo/", demo)
	}
}

// runDemo starts the demo after the node's other parts, so that it stops before them.
func runDemo(p process) {
	if demo := demoOf(p.node); demo != nil {
		address := p.listeners.address(listenHTTP)
		p.background(func(ctx context.Context) { demo.Run(ctx, address, p.log) })
	}
}

// listenPublished binds the HTTP port on all interfaces, because a container's published port never arrives at its loopback.
func (l *listeners) listenPublished(address string) (net.Listener, error) {
	_, port, _ := net.SplitHostPort(address) // The configuration has validated it.
	listener, err := l.openSocket(listenHTTP, ":"+port)
	if err != nil {
		return nil, err
	}
	l.node.log.Warn("the demo has no login, and accepts HTTP requests on all interfaces; publish its port only on 127.0.0.1")
	return publishedListener{listener}, nil
}

type publishedListener struct{ net.Listener }

// Addr returns the address on loopback, at which the demo calls itself.
func (l publishedListener) Addr() net.Addr {
	bound, _ := netip.ParseAddrPort(l.Listener.Addr().String()) // A bound address is valid.
	return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: int(bound.Port())}
}
