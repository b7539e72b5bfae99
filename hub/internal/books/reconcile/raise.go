package reconcile

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// mostRaised is how many breaks one run adds to the exception queue. The wrong statement file must not bury the real exceptions.
const mostRaised = 200

// breakMessage is the name of a break in the exception queue.
const breakMessage = "reconciliation-break"

// fingerprint identifies a break across runs and days.
func fingerprint(tenant string, f finding) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q %q%s", tenant, f.Source, f.Kind, f.Side, f.TransactionID, f.row+f.difference+f.subject))
	return fmt.Sprintf("%x", sum[:16])
}

// raise puts a break into the exception queue as a message that no flow waits for, and returns its key there. The same id
// gives the same entry.
func (s *Service) raise(ctx context.Context, tenant, id string, f finding) (string, error) {
	// The inbox tells repeats by these variables, so they hold nothing that differs between runs.
	variables, err := json.Marshal(map[string]any{"break": map[string]any{
		"tenantId": tenant, "source": f.Source, "kind": f.Kind, "side": f.Side, "transactionId": f.TransactionID,
	}})
	if err != nil {
		return "", err
	}
	m := contract.Inbound{
		Tenant: cmp.Or(f.owner, tenant), Channel: contract.ChannelAMS, Source: ops.BreakSource, Name: breakMessage, Key: id, ID: id,
		Variables: variables, Raw: contract.RawMessage{Body: fmt.Sprintf("%s of %s: %s. %s", f.Source, tenant, f.Detail, f.Evidence)},
		Facts: contract.Facts{Amount: contract.Amount{Value: cmp.Or(f.FoundAmount, f.Amount), Currency: cmp.Or(f.FoundCurrency, f.Currency)}},
	}
	if f.Source == sourceStatement {
		m.Channel = contract.ChannelOperator
	}
	// A state that reports success would let the tenant's late policy move money without an approval. No state leaves compensation to an
	// operator, and any other state rules it out.
	if !f.Compensable {
		m.Facts.State = string(f.Kind)
	}
	if f.owner != "" {
		for _, api := range s.PaymentAPIs {
			m.Aliases = append(m.Aliases, contract.Alias{API: api, Key: f.TransactionID})
		}
	}
	receipt, err := s.Receive(ctx, m)
	if err != nil {
		return "", err
	}
	view, err := s.Engine.LookupInstance(ctx, receipt.InstanceKey)
	if err != nil {
		return "", err
	}
	var message struct {
		Inbound contract.InboundStatus `json:"inbound"`
	}
	err = json.Unmarshal(view.Variables, &message)
	return message.Inbound.Key, err
}
