package contract

// The kinds of actions on the submissions of a rail.
const (
	ActionSealSubmission   ActionKind = "seal-submission"   // the payouts that have gathered are sent before their time
	ActionDecideSubmission ActionKind = "decide-submission" // one decision covers all members that have no outcome
	ActionUploadResponse   ActionKind = "upload-response"   // a provider's file gives payouts their outcomes
)

// DecideReceived is an operator's word that the provider has a submission. Its members then wait for their outcomes.
const DecideReceived Decision = "received"

// SubmissionTarget is the submission or the response that an action concerns.
type SubmissionTarget struct {
	ID       string   `json:"id,omitempty"`
	Decision Decision `json:"decision,omitempty"`
	// Version makes a decision fail if the provider has said something about the submission since the request.
	Version int `json:"version,omitempty"`
	// File is the name of an uploaded response, and FileID is the digest under which the log has it.
	File   string `json:"file,omitempty"`
	FileID string `json:"fileId,omitempty"`
	// Effect is what the approver is shown.
	Effect string `json:"effect"`
}
