package observer

import (
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// EntryImport has the [Terms] of an imported payment, and opens its journal. Followed by a space and the name of a file's part, it
// replaces those terms and any decision.
const EntryImport = "import"

// Imported is what Payment Hub EE has made of a payment before a site moved. No flow of this hub has run for it.
type Imported struct {
	State  contract.State `json:"state"`
	Reason string         `json:"reason,omitempty"`
	// StartedAt and EndedAt are in ms since the epoch, and 0 if they are unknown.
	StartedAt int64  `json:"acceptedAt,omitempty"`
	EndedAt   int64  `json:"changedAt,omitempty"`
	Receipt   string `json:"reference,omitempty"`
}

// Status returns the state with its reason.
func (i Imported) Status() contract.Status {
	s := contract.Status{State: i.State, Reason: "imported from Payment Hub EE"}
	if i.Reason != "" {
		s.Reason += ": " + i.Reason
	}
	switch i.State {
	case contract.Aborted:
		s.Code = contract.CodeOther
	case contract.InDoubt:
		s.Step = contract.VarCredit
	}
	return s
}

// Begins is [Opens], and also true for an imported payment. Events and admission use Opens, so an import causes neither.
func Begins(e sdk.JournalEntry) bool { return Opens(e) || e.Sequence == 1 && e.Name == EntryImport }

func isImport(e sdk.JournalEntry) bool {
	return e.Sequence == 1 && e.Name == EntryImport || strings.HasPrefix(e.Name, EntryImport+" ")
}
