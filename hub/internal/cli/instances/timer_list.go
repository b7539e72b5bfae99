package instances

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

// TimerCommand builds `payhub timer`.
func TimerCommand(a *kit.App) *cobra.Command {
	return kit.Group("timer", "list pending timers", "  payhub timer list", timerListCommand(a))
}

func timerListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[ops.Timer]{
		What: "timer list", Short: "list pending timers, earliest first", Example: "  payhub timer list --instance 2251799813685251 -o json",
		Path:    "/api/v1/timers",
		Filters: map[string]kit.Filter{"instance": {Parameter: "processInstanceKey", Usage: "key of an instance"}},
		Heading: []string{"TIMER", "DUE", "ELEMENT", "INSTANCE"},
		Row: func(t *ops.Timer) []string {
			due := kit.TimeText(t.DueAt)
			if t.DueAt == bpmn.Never {
				due = "suspended"
			}
			return []string{fmt.Sprint(t.Key), due, t.ElementID, fmt.Sprint(t.InstanceKey)}
		},
	})
}
