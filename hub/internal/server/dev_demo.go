package server

import (
	"context"
	"log/slog"
	"net/http"
)

// Demo is a client that runs inside `payhub dev --demo`. It is served under /sim/demo.
type Demo interface {
	http.Handler
	// Run sends requests to the node's HTTP address until ctx ends.
	Run(ctx context.Context, address string, log *slog.Logger)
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
