package contract

// The actions on an account of a built-in ledger.
const (
	ActionOpenAccount    ActionKind = "open-account"
	ActionFund           ActionKind = "fund" // with ActionDetails.Amount and Reference
	ActionBlockAccount   ActionKind = "block-account"
	ActionUnblockAccount ActionKind = "unblock-account"
	ActionSetAttributes  ActionKind = "set-attributes" // with accountAttributes in ActionDetails.Variables
)

var accountActions = []ActionKind{
	ActionOpenAccount, ActionFund, ActionBlockAccount, ActionUnblockAccount, ActionSetAttributes, ActionResumeLedger,
}

// AccountDetails describe an account of a built-in ledger. The JSON names are those that masking treats as personal data.
type AccountDetails struct {
	Holder   string         `json:"displayName"`
	Currency string         `json:"currency"`
	Aliases  []AccountAlias `json:"aliases,omitempty"`
}

// AccountAlias is what a payment finds an account by.
type AccountAlias struct {
	Type       string `json:"partyIdType"`
	Identifier string `json:"partyIdentifier"`
	SubID      string `json:"partySubIdOrType,omitempty"`
}
