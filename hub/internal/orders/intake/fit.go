package intake

import (
	"cmp"
	"context"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
)

// capabilitiesTimeout bounds the first read of a rail's capabilities. Later reads come from memory.
const capabilitiesTimeout = 2 * time.Second

// Capabilities returns those of a tenant's rail. A rail that does not respond supports and requires nothing here, and the executor
// checks the payment later.
func (s *Service) Capabilities(ctx context.Context, tenantID, railID string) rail.Capabilities {
	on := s.Rails.Find(tenantID, railID)
	if on == nil {
		return rail.Capabilities{}
	}
	ctx, cancel := context.WithTimeout(ctx, capabilitiesTimeout)
	defer cancel()
	can, err := on.Capabilities(ctx)
	if err != nil {
		return rail.Capabilities{}
	}
	return can
}

// checkFit rejects a routed order that its first rail cannot carry.
func (s *Service) checkFit(ctx context.Context, o Order, t payment.Terms) error {
	can, kind := s.Capabilities(ctx, t.Owner(), cmp.Or(t.PayeeRail, t.PayerRail)), rail.Payout
	if t.PayeeRail == "" {
		kind = rail.Collect
	}
	if field := o.Channel.OwnBankCode; field != "" && can.ReadsBankCodes(kind) {
		return invalid(Malformed, field, "must be a string of at most 35 bytes, because the rail reads it and a number loses its leading zeros")
	}
	return Misfits(can, t).Err()
}

// Misfits returns the fields that a routed payment lacks for its first rail, or that this rail would ignore.
func Misfits(can rail.Capabilities, t payment.Terms) (v Violations) {
	kind, railID, party, stated := rail.Payout, t.PayeeRail, t.Payee, t.To
	fields := map[rail.Field]Field{rail.FieldName: FieldPayeeName, rail.FieldBankCode: FieldPayeeBankCode}
	if railID == "" {
		kind, railID, party, stated = rail.Collect, t.PayerRail, t.Payer, t.From
		fields = map[rail.Field]Field{rail.FieldName: FieldPayerName, rail.FieldBankCode: FieldPayerBankCode}
	}
	if can.Supports(kind) && executor.DropsBankCode(can, kind, party, stated) {
		const unread = "must be empty: the rail %s does not read bank codes, so the payment might not reach that bank"
		v.Add(Malformed, fields[rail.FieldBankCode], unread, railID)
	}
	for _, field := range can.Missing(kind, t.Stated()) {
		v.Add(Missing, cmp.Or(fields[field], Field(field)), "is missing: the rail %s requires it", railID)
	}
	return v
}

// RowMisfits is [Misfits] for a row that is paid on a rail.
func RowMisfits(can rail.Capabilities, o Order, railID string) Violations {
	t := o.terms("")
	t.PayeeRail = railID
	return Misfits(can, t)
}
