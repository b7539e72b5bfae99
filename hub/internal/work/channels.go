package work

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/notify"
)

// MailToOperators announces everything but approvals.
func MailToOperators(server notify.Mail, to []string) Channel {
	return Channel{Name: "operators", Wants: func(kind string) bool { return kind != kindApprovals }, Send: mailTo(server, to)}
}

// MailToApprovers announces approvals.
func MailToApprovers(server notify.Mail, to []string) Channel {
	return Channel{Name: "approvers", Wants: func(kind string) bool { return kind == kindApprovals }, Send: mailTo(server, to)}
}

// Webhook announces every kind, as the event work.waiting.
func Webhook(tell notify.Teller, address string) Channel {
	return Channel{
		Name: "webhook", Wants: func(string) bool { return true },
		Send: func(ctx context.Context, id string, n Notice) error { return tell(ctx, address, id, "work.waiting", n) },
	}
}

func mailTo(server notify.Mail, to []string) func(context.Context, string, Notice) error {
	return func(ctx context.Context, id string, n Notice) error {
		subject := "payhub: new work is waiting"
		if len(n.Overdue) > 0 {
			subject = "payhub: work is overdue"
		}
		text := paragraph("Overdue", n.Overdue) + paragraph("New", n.New) + n.Link + "\n"
		return server.Send(ctx, id, notify.Email{To: to, Subject: subject, Text: text})
	}
}

func paragraph(heading string, counts map[string]int) string {
	if len(counts) == 0 {
		return ""
	}
	lines := []string{heading + ":"}
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		lines = append(lines, fmt.Sprintf("  %s: %d", kind, counts[kind]))
	}
	return strings.Join(lines, "\n") + "\n\n"
}
