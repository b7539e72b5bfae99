package payments

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/platform/rejection"
)

func rejectionsCommand(a *kit.App) *cobra.Command {
	c := kit.ListCommand(a, kit.ListOf[rejection.Rejection]{
		What: "payment rejections", Short: "list the requests that payhub has rejected in the last seven days, newest first",
		Example: "  payhub payment rejections --caller key:shop", Path: "/api/v1/rejections",
		Filters: map[string]kit.Filter{
			"request": {Parameter: "requestId", Usage: "the X-Request-Id of the response"},
			"caller":  {Parameter: "caller", Usage: "the caller, such as key:NAME, rail:ID or anonymous"},
			"tenant":  {Parameter: "tenant", Usage: "the caller's tenant"},
		},
		Heading: []string{"TIME", "REQUEST", "TENANT", "CALLER", "ROUTE", "RESPONSE"},
		Row: func(r *rejection.Rejection) []string {
			return []string{kit.TimeText(r.At), r.RequestID, r.Tenant, r.Caller, r.Route, rejectionText(r)}
		},
	})
	c.Use = "rejections"
	return c
}

func rejectionText(r *rejection.Rejection) string {
	text := fmt.Sprint(r.Status, " ", r.Code)
	if detail := cmp.Or(r.Cause, r.Field); detail != "" {
		text += ": " + detail
	}
	if r.Omitted > 0 {
		text += fmt.Sprintf(" (%d more were not recorded)", r.Omitted)
	}
	return text
}
