package ops

import (
	"context"
	"strings"
)

// TransfersUnderKeys returns the payments that a tenant has ordered under some idempotency keys, and its requests to pay and refunds with
// one of them. They are oldest first, and without their steps.
func (s *Store) TransfersUnderKeys(ctx context.Context, tenant string, keys []string) ([]Transfer, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	var c condition
	c.where("instance_key"+s.amongResults(s.keysWithNames()), nameList(keys))
	c.among("correlation_id", keys)
	c.where("("+paymentOwner+" = ? OR kind = ? AND (tenant = ? OR payee_tenant = ?))", tenant, kindRequest, tenant, tenant)
	return s.transfersWhere(ctx, strings.Join(c.text, " AND ")+" ORDER BY started_at, instance_key", c.args)
}
