package tidy

// Allowance is one exception to a rule, with the reason why it stands.
type Allowance struct {
	// Rule is the rule's name.
	Rule string
	// Name is the offence's name as the report prints it in brackets.
	Name string
	// Reason says why it is better so.
	Reason string
}

// Allowed are the exceptions. The list may only shrink: an entry that is no longer needed fails
// the test, and a new one needs maxAllowed to be raised, which a reviewer sees.
var Allowed = []Allowance{
	{"type-size", "adapters/mojaloop.Options", "it mirrors the settings below mojaloop, which are a list by nature"},
	{"type-size", "internal/ops.Transfer", "it is one row, with the flat fields that the operations API sends"},
	{"type-size", "engine/record.Job", "the members of Zeebe's record, which are exported flat"},
	{"type-size", "engine/record.UserTask", "the members of Zeebe's record, which are exported flat"},
}

// maxAllowed is the length of the list.
const maxAllowed = 4
