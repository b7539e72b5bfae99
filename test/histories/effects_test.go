package histories

import (
	"slices"
)

// effect is what an approver is shown of an action.
type effect struct {
	Movements []struct {
		From, To struct{ Role, Rail, Account string }
		Amount   wireAmount
	}
	Warnings []warning
}

type warning struct{ Code string }

func (e effect) warns(code string) bool { return slices.Contains(e.Warnings, warning{code}) }

// preview is the response to a dry run.
type preview struct {
	Approval    bool
	TypedEffect effect
}

func (h *hub) preview(path string, body object) (shown preview, got response) {
	body["reason"] = "a history"
	got = h.post(operator, "/api/v1"+path+"?dryRun=true", body)
	got.into(&shown)
	return shown, got
}
