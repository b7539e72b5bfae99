package config

import (
	"net"
	"slices"
)

// IsSandbox reports whether this is payhub dev, and only this machine reaches its APIs. It then needs no second approver.
func (l *Loaded) IsSandbox() bool {
	isReachable := func(address string) bool {
		host, _, _ := net.SplitHostPort(address) // validate reports an invalid one
		return address != "" && !isLoopback(host)
	}
	return l.simulators && !slices.ContainsFunc([]string{l.GRPC.Listen, l.HTTP.Listen, l.Management.Listen}, isReachable)
}

// ModelHosts are the hosts that models may call. payhub dev calls loopback without a list.
func (l *Loaded) ModelHosts() []string {
	if l.IsSandbox() {
		return append([]string{"localhost", "127.0.0.1", "::1"}, l.Connectors.HTTP.Hosts...)
	}
	return l.Connectors.HTTP.Hosts
}

// StatesLogin reports whether a source sets gateway.security.mode.
func (l *Loaded) StatesLogin() bool { return l.values["gateway.security.mode"] != "" }

// HasSimulators reports whether this is payhub dev, which simulates rails and a Mojaloop scheme.
func (l *Loaded) HasSimulators() bool { return l.simulators }
