package cli

import (
	"slices"

	"github.com/spf13/cobra"
)

// commandGroups order the help by who uses a command. A command that is in none is listed last, as an additional one.
var commandGroups = []struct {
	title    string
	commands []string
}{
	{"Get started:", []string{"dev", "login", "logout"}},
	{"Payment operators:", []string{
		"account", "action", "batch", "inbox", "payment", "place", "rail", "submission", "task", "webhook", "work",
	}},
	{"Finance and audit:", []string{"audit", "break", "day", "reconcile", "statement"}},
	{"Flow authors:", []string{"convert", "decision", "deploy", "dmn", "feel", "flow", "lint", "resource"}},
	{"Integrators:", []string{"ams", "connector", "mojaloop", "phee", "sim"}},
	{"Engine operators:", []string{"incident", "instance", "job", "message", "signal", "timer"}},
	{"Administrators:", []string{
		"apikey", "backup", "chaos", "cluster", "config", "doctor", "exporter", "health", "init", "operations", "rebalance", "rotate",
		"server", "topology",
	}},
}

func groupCommands(root *cobra.Command) {
	for _, g := range commandGroups {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		for _, c := range root.Commands() {
			if slices.Contains(g.commands, c.Name()) {
				c.GroupID = g.title
			}
		}
	}
}
