package mojaloop

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// tellWithoutLegs publishes the state of a bulk's transfer as the message that its flow waits for.
func tellWithoutLegs(ctx context.Context, engine JobEngine, news contract.BulkNews, one contract.BulkTransferState) error {
	return engine.Publish(ctx, sdk.Message{
		Name: contract.MessageTransfers, CorrelationKey: contract.SchemeKey(news.Tenant, one.TransferID),
		TimeToLive: patience * time.Second, ID: news.BulkID + " " + one.TransferID + " " + one.State,
		Variables: map[string]contract.SchemeAnswer{contract.VarAnswer: {Outcome: contract.Done, Source: news.Source, State: one.State}},
	})
}
