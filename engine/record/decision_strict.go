package record

// A strict evaluation of a decision fails at an unknown name or a type error. It needs no change to Zeebe's protocol.
const (
	// StrictVariable is the variable that makes an evaluation strict if it is true, or an object with the options below.
	StrictVariable = "payhubStrict"
	// StrictAmount is the option with a string of the input that must not be ordered alphabetically.
	StrictAmount = "amount"
	// StrictNames is the option that makes a table with one output return it under its name.
	StrictNames = "names"
	// StrictProcess is the option that makes every expression of a process instance strict, if that instance has the variable itself.
	// Its value names the only variable whose fields may be null.
	// Its jobs then get the header [StrictVariable], so that a connector evaluates their headers strictly too.
	StrictProcess = "process"
	// StrictRole is the second input of such an instance. Only its model may change that, the variable that [StrictProcess] names, and
	// [StrictVariable].
	StrictRole = "role"
	// StrictFailure precedes the cause in the failure message of such an evaluation. That cause quotes no values.
	StrictFailure = "the expression is not valid for its input: "
)
