-- +goose Up
-- The node that works on a webhook's queue; see webhook_reservation.go.
ALTER TABLE webhook_cursors ADD COLUMN node TEXT NOT NULL DEFAULT '', ADD COLUMN reserved_until BIGINT NOT NULL DEFAULT 0;

-- +goose Down
ALTER TABLE webhook_cursors DROP COLUMN node, DROP COLUMN reserved_until;
