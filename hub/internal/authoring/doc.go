// Package authoring groups the tools of a flow's author: lint, the checks of a deployment, element templates and the runner of scenarios.
//
// Code that judges a model before it runs belongs here. Code that a running payment needs does not, because scenarios must run the same
// handlers as the hub.
package authoring
