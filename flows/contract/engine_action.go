package contract

import "encoding/json"

// ActionEngine approves one command that a user sends to the engine. The action itself changes nothing: the user sends the command
// again, and it is accepted once.
const ActionEngine ActionKind = "engine"

// EngineCommand is what an ActionEngine approves.
type EngineCommand struct {
	Method  string          `json:"method"` // the RPC, such as CreateProcessInstance
	Request json.RawMessage `json:"request"`
}
