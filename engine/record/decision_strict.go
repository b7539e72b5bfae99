package record

// A strict evaluation of a decision fails at an unknown name or a type error. It needs no change to Zeebe's protocol.
const (
	// StrictVariable is the variable that makes an evaluation strict if it is true.
	StrictVariable = "payhubStrict"
	// StrictFailure precedes the cause in the failure message of such an evaluation. That cause quotes no values.
	StrictFailure = "the expression is not valid for its input: "
)
