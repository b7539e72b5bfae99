package contract

// The kinds of actions on what a payment client has set up.
const (
	ActionDisableWebhook ActionKind = "disable-webhook" // nothing more is sent to the webhook
	ActionStopKey        ActionKind = "stop-key"        // a key's webhooks are disabled, and its waiting payments and batches cancelled
	ActionIssueKey       ActionKind = "issue-key"       // a payment client gets an API key
	ActionRotateKey      ActionKind = "rotate-key"      // it gets a successor, and its earlier keys expire
	ActionRevokeKey      ActionKind = "revoke-key"      // its keys are rejected from now on
)
