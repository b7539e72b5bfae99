package mojaloop

import (
	"cmp"
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// bulkFormat is the first data format in which every node knows that such a payment sends no response itself.
const bulkFormat = 4

type formatWriter interface {
	WritesFormat(ctx context.Context, format int) (bool, error)
}

var _ formatWriter = (*sdk.Client)(nil)

// requireBulkFormat returns sdk.ErrNoSteps while a node of an older release may run the transfers of a bulk.
func requireBulkFormat(ctx context.Context, engine Keys) error {
	writer, ok := engine.(formatWriter)
	if !ok {
		return sdk.ErrNoSteps
	}
	if raised, err := writer.WritesFormat(ctx, bulkFormat); !raised {
		return cmp.Or(err, sdk.ErrNoSteps)
	}
	return nil
}

// tellWithoutLegs publishes the state of a bulk's transfer as the message that its flow waits for.
func tellWithoutLegs(ctx context.Context, engine JobEngine, news contract.BulkNews, one contract.BulkTransferState) error {
	return engine.Publish(ctx, sdk.Message{
		Name: contract.MessageTransfers, CorrelationKey: contract.SchemeKey(news.Tenant, one.TransferID),
		TimeToLive: patience * time.Second, ID: news.BulkID + " " + one.TransferID + " " + one.State,
		Variables: map[string]contract.SchemeAnswer{contract.VarAnswer: {Outcome: contract.Done, Source: news.Source, State: one.State}},
	})
}
