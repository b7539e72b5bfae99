package oracle

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"github.com/payhub/payhub/engine/coretest"
)

// command writes straight to the engine's log (POST /command), for what the gateway lacks: user tasks, job results, ad-hoc
// activations and runtime instructions.
func (b *Backend) command(key int64, valueType, intent string, value map[string]any) (answer coretest.Answer, err error) {
	before := b.read
	command := map[string]any{"key": key, "valueType": valueType, "intent": intent, "value": value, "variables": map[string]any{}}
	if variables, ok := value["variables"]; ok {
		command["variables"] = variables
		delete(value, "variables")
	}
	body, _ := json.Marshal(command) // it was JSON before
	response, err := http.Post(b.server.control+"/command", "application/json", bytes.NewReader(body))
	if err != nil {
		return answer, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode == http.StatusNotFound {
		return answer, errNotExtended
	}
	if text, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
		return answer, fmt.Errorf("/command: %s: %s", response.Status, text)
	}
	if err := b.server.Idle(); err != nil {
		return answer, err
	}
	records, err := b.Records(before)
	for _, r := range records {
		if r.RecordType == "COMMAND_REJECTION" && r.ValueType == valueType && r.Intent == intent {
			answer.Rejection, answer.Reason = r.RejectionType, r.RejectionReason
		}
	}
	return answer, err
}
