package server

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/operators/work"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// watchWork keeps the list of work current, measures it, and announces its new and overdue items.
func watchWork(h *Host, board *work.Board, store *ops.Store) {
	settings, senders := h.Operations.Notify, connect.NotifyOptions(h.Connectors)
	notifier := work.Notifier{Board: board, Sent: ops.NewWorkNotices(store), Link: settings.Link, OverdueAfter: settings.OverdueAfter}
	if len(settings.Operators) > 0 {
		notifier.Channels = append(notifier.Channels, work.MailToOperators(senders.Mail, settings.Operators))
	}
	if len(settings.Approvers) > 0 {
		notifier.Channels = append(notifier.Channels, work.MailToApprovers(senders.Mail, settings.Approvers))
	}
	if settings.Webhook != "" {
		notifier.Channels = append(notifier.Channels, work.Webhook(notify.NewTeller(senders), settings.Webhook))
	}
	h.telemetry.WatchWork(board)
	h.startJob(periodic.OpenWork, func(ctx context.Context, now time.Time) error {
		return errors.Join(board.Refresh(ctx, now), notifier.Run(ctx, now))
	})
}
