// Package paidtwice describes the exception of a batch's row that another batch has paid too.
package paidtwice

import (
	"encoding/json"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// message is the name of a message that no flow waits for, so it goes to the exception queue.
const message = "batch.row-paid-twice"

// Exception returns the entry about the payment of a row. Its id depends only on that payment and the other batch.
func Exception(row sdk.OnceKey, otherBatch, reason string) (*contract.Inbound, error) {
	variables, err := json.Marshal(map[string]string{"reason": reason, "batchId": otherBatch})
	id := uuid.NewSHA1(uuid.Nil, []byte(row.Key+"\x00"+otherBatch+"\x00"))
	return &contract.Inbound{
		Tenant: row.Tenant, Channel: contract.ChannelOperator, Source: "batch " + otherBatch, Name: message,
		Key: row.Key, ID: id.String(), Variables: variables, Raw: contract.RawMessage{Body: reason},
		Aliases: []contract.Alias{{API: row.API, Key: row.Key}}, Facts: contract.Facts{State: "paid twice"},
	}, err
}
