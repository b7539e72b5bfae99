package batch

import "context"

// Notes say what was not read of a file. They are stored with a held batch, so that its approver sees them too.
type Notes struct {
	Warnings []string `json:"warnings,omitempty"`
	// ZeroRows counts the rows that were left out because their amount is zero. LeftOut lists the first of them.
	ZeroRows int          `json:"zeroRows,omitempty"`
	LeftOut  []LeftOutRow `json:"leftOut,omitempty"`
}

// LeftOutRow is a row of a file that is not in its batch.
type LeftOutRow struct {
	// Where is its place in the file, such as "line 7".
	Where     string `json:"where"`
	PayeeID   string `json:"partyIdentifier,omitempty"`
	PayeeName string `json:"payeeName,omitempty"`
}

// NotesOf returns the notes of a batch that was held, or nil.
func NotesOf(ctx context.Context, engine Engine, tenant, id string) (*Notes, error) {
	var held heldBatch
	_, err := read(ctx, engine, heldKey(tenant, id), &held)
	return held.Notes, err
}
