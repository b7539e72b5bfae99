package actiontext

import (
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/hub/internal/books/dayclose"
)

// addFigures words the figures of a day that is to be signed. Those that cannot be read are shown as they are.
func addFigures(add func(name, value string), text json.RawMessage) {
	var day dayclose.Figures
	if json.Unmarshal(text, &day) != nil {
		add("figures", string(text))
		return
	}
	add("reconciliation", day.Run)
	for _, p := range day.Positions {
		line := fmt.Sprintf("%s opens with %s %s and closes with %s", p.Place, p.Opening, p.Currency, p.Closing)
		if p.Statement != "" {
			line += ", and its statement with " + p.Statement
		}
		add("position", line)
	}
	for _, rail := range day.Unreconciled {
		add("without a statement", rail)
	}
	for _, warning := range day.Warnings {
		add("warning", warning)
	}
	if day.OpenWork != nil {
		add("open work", key(day.OpenWork.Count))
	}
}
