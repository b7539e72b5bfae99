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
	return mailChannel("operators", server, to, func(kind string) bool { return kind != kindApprovals })
}

// MailToApprovers announces approvals.
func MailToApprovers(server notify.Mail, to []string) Channel {
	return mailChannel("approvers", server, to, func(kind string) bool { return kind == kindApprovals })
}

// Webhook announces every kind, as the event work.waiting.
func Webhook(tell notify.Teller, address string) Channel {
	send := func(ctx context.Context, id string, n Notice) error { return tell(ctx, address, id, "work.waiting", n) }
	return Channel{wants: func(string) bool { return true }, recipients: []*recipient{{key: "webhook", name: "the webhook", send: send}}}
}

// mailChannel sends each address an e-mail of its own, because a server that rejects one recipient rejects the whole message.
func mailChannel(list string, server notify.Mail, to []string, wants func(kind string) bool) Channel {
	c := Channel{wants: wants}
	for i, address := range to {
		c.recipients = append(c.recipients, &recipient{
			key:  fmt.Sprintf("%s %x", list, hashOf(address)),
			name: fmt.Sprintf("address %d of operations.notify.%s", i+1, list),
			send: mailTo(server, address),
		})
	}
	return c
}

func mailTo(server notify.Mail, address string) func(context.Context, string, Notice) error {
	return func(ctx context.Context, id string, n Notice) error {
		subject := "payhub: new work is waiting"
		if len(n.Overdue) > 0 {
			subject = "payhub: work is overdue"
		}
		text := paragraph("Overdue", n.Overdue) + paragraph("New", n.New) + n.Link + "\n"
		return server.Send(ctx, id, notify.Email{To: []string{address}, Subject: subject, Text: text})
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
