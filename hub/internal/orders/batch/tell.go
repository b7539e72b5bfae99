package batch

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
)

// marks are the percentages of ended payments that callers are told of.
var marks = []int{20, 40, 60, 80, 100}

// News is what a caller is told at a mark.
type News struct {
	EventID             string `json:"eventId"` // the same in every delivery
	ClientCorrelationID string `json:"clientCorrelationId"`
	Message             string `json:"message"`
	Percentage          int    `json:"percentage"`
	Summary
}

// tell starts a callback for each mark that a step has come to. The batch does not wait for callbacks, and a repeated step starts
// none twice.
func (p payer) tell(ctx context.Context, s contract.BatchStep, now contract.BatchProgress) error {
	if s.Batch.CallbackURL == "" {
		return nil
	}
	before, after := percentage(s.Batch, s.Progress), percentage(s.Batch, now)
	for _, mark := range marks {
		if mark <= before || mark > after {
			continue
		}
		status := InProgress
		if now.Over {
			status = Completed
		}
		summary, err := Summarize(s.Tenant, s.Batch, now.Sums, status)
		if err != nil {
			return err
		}
		at := strconv.Itoa(mark)
		news := News{
			EventID: derived(s.Tenant, "batch.news", s.Batch.ID, at), ClientCorrelationID: s.Batch.CorrelationID, Percentage: mark,
			// OpenG2P reads the digits at the end.
			Message: fmt.Sprintf("%d %% of the payments of the batch have ended; progress: %[1]d", mark), Summary: summary,
		}
		body, err := json.Marshal(news)
		if err != nil {
			return err
		}
		hash := sha256.Sum256([]byte(s.Batch.CallbackURL))
		if _, _, err := p.engine.CreateOnce(ctx, sdk.Once{
			OnceKey: sdk.OnceKey{Tenant: s.Tenant, API: apiNews, Key: s.Batch.ID + "/" + at}, BodyHash: hash[:], ProcessID: flows.BatchNews,
			Variables: contract.BatchNews{
				Tenant:   s.Tenant,
				Callback: contract.CallbackOrder{API: apiBatch, TransactionID: s.Batch.ID, URL: s.Batch.CallbackURL, CorrelationID: s.Batch.CorrelationID},
				News:     contract.CallbackNews{Tell: true, Final: mark == 100, EventID: news.EventID, Body: string(body)},
			},
		}); err != nil {
			return err
		}
	}
	return nil
}

// percentage is how many of a hundred payments have ended, rounded down.
func percentage(order contract.BatchOrder, p contract.BatchProgress) int {
	if p.Over { // also if every row was skipped
		return 100
	}
	ended := 0
	for _, sum := range p.Sums {
		ended += sum.Payments
	}
	return ended * 100 / max(1, order.Payments)
}
