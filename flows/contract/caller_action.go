package contract

// The kinds of actions on what a payment client has set up.
const (
	ActionDisableWebhook ActionKind = "disable-webhook" // nothing more is sent to the webhook
	ActionStopKey        ActionKind = "stop-key"        // a key's webhooks are disabled, and its waiting payments and batches cancelled
)
