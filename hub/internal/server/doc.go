// Package server runs a payhub node: it starts the parts that the node's roles need, reports their health and stops them in reverse order.
//
// startRoles lists the parts. Each is a function or a small type that takes the node and the parts that it depends on, and registers
// its stop and its health checks with the node's lifecycle. Account systems, connectors, exporters and flows are options
// (options.go): builtin.go lists those of every binary, and hub.Main adds more. The parts that depend on the tenants' settings are
// built again for each version of those (generation.go).
//
// Wiring and a node's own services belong here. Rules and routes do not: they live in the folders below, and are only connected here.
package server
