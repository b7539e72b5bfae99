package payment

import (
	"cmp"

	"github.com/payhub/payhub/flows/contract"
)

// OriginalTimes are the times that callers have read of a payment before this journal began: in a request that it continues, or in
// entries that a restore has lost. They are only shown: deadlines and audits go by the journal's own times.
// All are ms since the epoch.
type OriginalTimes struct {
	CreatedAt int64 `json:"createdAt"`
	// CompletedAt is 0 if the payment had not ended. Final and Occurrence identify the outcome that it belongs to.
	CompletedAt int64          `json:"completedAt,omitempty"`
	Final       contract.State `json:"final,omitempty"`
	Occurrence  int            `json:"occurrence,omitempty"`
	// EventID is that of the outcome of a request without a transfer, which follows from the instance that has first run it.
	EventID string `json:"eventId,omitempty"`
}

// Times returns what a recovery must keep of a recorded history.
func (h History) Times(hasEnded bool) OriginalTimes {
	if !hasEnded {
		return OriginalTimes{CreatedAt: h.CreatedAt()}
	}
	return OriginalTimes{
		CreatedAt: h.CreatedAt(), CompletedAt: h.CompletedAt(), Final: h.Final, Occurrence: h.Occurrence(), EventID: h.Original.EventID,
	}
}

// Occurrence numbers the outcomes of a payment from 0, across restores.
func (h History) Occurrence() int { return h.SkippedOutcomes + h.Reopened }

// CreatedAt is when the payment was first accepted.
func (h History) CreatedAt() int64 { return cmp.Or(h.Original.CreatedAt, h.AcceptedAt) }

// CompletedAt is when a final payment first reached its current outcome.
func (h History) CompletedAt() int64 { return cmp.Or(h.RepeatedOutcomeAt(), h.ChangedAt) }

// RepeatedOutcomeAt is when the payment had its current outcome before a restore. It is 0 if the outcome is new.
func (h History) RepeatedOutcomeAt() int64 {
	if h.Final != h.Original.Final || h.Occurrence() != h.Original.Occurrence {
		return 0
	}
	return h.Original.CompletedAt
}
