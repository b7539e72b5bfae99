package shape

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// Inbox takes a message for a waiting instance; package hub/internal/orders/inbox is one. It returns when the message is in the log.
type Inbox interface {
	Receive(ctx context.Context, in contract.Inbound) (contract.Receipt, error)
}

// apiTransfer is the hub's namespace of payments' keys, see package hub/internal/clients/api.
const apiTransfer = "transfer"

// Patience is for how many seconds a message is kept until its flow waits for it.
const Patience = 600

// Message makes a message of a worker or of a callback. facts tell it from every other; none means that each one counts.
func Message(tenant, channel, source, name, key string, variables Variables, facts ...string) (contract.Inbound, error) {
	text, err := json.Marshal(variables)
	if err != nil {
		return contract.Inbound{}, fmt.Errorf("the variables of message %s cannot be written as JSON: %w", name, err)
	}
	in := contract.Inbound{
		Tenant: tenant, Channel: channel, Source: source, Name: name, Key: key, Variables: text, PatienceSeconds: Patience,
		// Most keys are the transaction's id: so a message that comes when nobody waits for it any more is late, and no orphan.
		Aliases: []contract.Alias{{API: apiTransfer, Key: key}},
	}
	if len(facts) > 0 {
		sum := sha256.Sum256([]byte(strings.Join(append([]string{name, key}, facts...), "\x00")))
		in.ID = hex.EncodeToString(sum[:])
	}
	return in, nil
}

// Send makes a message and hands it to the inbox.
func Send(ctx context.Context, inbox Inbox, tenant, channel, source, name, key string, variables Variables, facts ...string) error {
	in, err := Message(tenant, channel, source, name, key, variables, facts...)
	if err != nil {
		return err
	}
	_, err = inbox.Receive(ctx, in)
	return err
}
