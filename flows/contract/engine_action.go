package contract

// ActionEngine approves one command that a user sends to the engine. ActionDetails.Variables has the RPC as method, and its request.
// The action itself changes nothing: the user sends the command again, and it is accepted once.
const ActionEngine ActionKind = "engine"
