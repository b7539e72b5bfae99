package batchkey

import (
	"encoding/json"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// messagePaidTwice is the name of a message that no flow waits for, so it goes to the exception queue.
const messagePaidTwice = "batch.row-paid-twice"

// PaidTwice returns the exception of a row that another batch has paid too. Its id depends only on the row's payment and that batch.
func PaidTwice(row sdk.OnceKey, otherBatch, reason string) (*contract.Inbound, error) {
	variables, err := json.Marshal(map[string]string{"reason": reason, "batchId": otherBatch})
	id := uuid.NewSHA1(uuid.Nil, []byte(row.Key+"\x00"+otherBatch+"\x00"))
	return &contract.Inbound{
		Tenant: row.Tenant, Channel: contract.ChannelOperator, Source: "batch " + otherBatch, Name: messagePaidTwice,
		Key: row.Key, ID: id.String(), Variables: variables, Raw: contract.RawMessage{Body: reason},
		Aliases: []contract.Alias{{API: row.API, Key: row.Key}}, Facts: contract.Facts{State: "paid twice"},
	}, err
}
