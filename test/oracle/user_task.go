package oracle

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/payhub/payhub/engine/coretest"
)

var errNoCommands = errors.New("this oracle has no POST /command, which user task steps need")

// task writes a command straight to the engine's log (POST /command), because Zeebe's gRPC API has no calls for user tasks.
func (b *Backend) task(key int64, t *coretest.Task) (answer coretest.Answer, err error) {
	before, err := b.Records(0)
	if err != nil {
		return answer, err
	}
	valueType, intent, value := t.Record(key)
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
		return answer, errNoCommands
	}
	if text, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
		return answer, fmt.Errorf("/command: %s: %s", response.Status, text)
	}
	if err := b.server.Idle(); err != nil {
		return answer, err
	}
	records, err := b.Records(len(before))
	for _, r := range records {
		if r.RecordType == "COMMAND_REJECTION" && r.ValueType == valueType && r.Intent == intent {
			answer.Rejection, answer.Reason = r.RejectionType, r.RejectionReason
		}
	}
	return answer, err
}
