package submission

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// debitPrefix begins the name of a journal entry, which ends with the digest of a debit's reference. An operation keeps only the
// reference of its first success, so each other one gets such an entry.
func debitPrefix(o *payment.Operation) string { return "debit " + o.Reference + " " }

// WasDebitedTwice reports whether the provider has reported a member as paid under two of its references.
func WasDebitedTwice(o *payment.Operation, entries []sdk.JournalEntry) bool {
	references := map[string]bool{}
	if o.Notice != nil && o.Notice.ProviderReference != "" {
		references[digest([]byte(o.Notice.ProviderReference))] = true
	}
	for _, entry := range entries {
		if reference, isDebit := strings.CutPrefix(entry.Name, debitPrefix(o)); isDebit {
			references[reference] = true
		}
	}
	return len(references) > 1
}

// IsDuplicateCode reports whether a reason of ISO 20022 calls a payment a duplicate.
func IsDuplicateCode(code string) bool {
	return slices.Contains([]string{"DUPL", "AM05", "DU01", "DU02", "DU03", "DU04", "DU05", "RF01"}, code)
}

func wasReportedPaid(o *payment.Operation) bool {
	return o.Notice != nil && o.Notice.Finding == payment.FoundDone
}

// isFurtherDebit reports whether a push has a reference that its operation will not keep.
func isFurtherDebit(o *payment.Operation, push rail.Push) bool {
	isDebit := push.Result.State == rail.Done && push.Result.ProviderReference != ""
	return isDebit && wasReportedPaid(o) && push.Result.ProviderReference != o.Notice.ProviderReference
}

// noteDebit records a reference, unless the journal shows two already.
func (q *Queue) noteDebit(ctx context.Context, c candidate, reference string) error {
	found, err := q.look(ctx, c)
	if found.operation == nil || WasDebitedTwice(found.operation, found.view.Journal) {
		return err
	}
	_, _, err = q.on.Engine.AppendJournal(ctx, sdk.Append{
		Instance: found.view.Key, Name: debitPrefix(found.operation) + digest([]byte(reference)), Unique: true,
		Variables: map[string]string{"providerReference": reference},
	})
	return err
}
