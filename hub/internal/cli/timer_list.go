package cli

import (
	"fmt"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/internal/ops"
	"github.com/spf13/cobra"
)

func timerCommand(a *app) *cobra.Command {
	return group("timer", "list pending timers", "  payhub timer list", timerListCommand(a))
}

func timerListCommand(a *app) *cobra.Command {
	return listCommand(a, listOf[ops.Timer]{
		what: "timer list", short: "list pending timers, earliest first", example: "  payhub timer list --instance 2251799813685251 -o json",
		path:    "/api/v1/timers",
		filters: map[string]filter{"instance": {"processInstanceKey", "key of an instance"}},
		heading: []string{"TIMER", "DUE", "ELEMENT", "INSTANCE"},
		row: func(t *ops.Timer) []string {
			due := timeText(t.DueAt)
			if t.DueAt == bpmn.Never {
				due = "suspended"
			}
			return []string{fmt.Sprint(t.Key), due, t.ElementID, fmt.Sprint(t.InstanceKey)}
		},
	})
}
