package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// timerMigrated replaces a timer.
func timerMigrated(t *state.Tables, r *record.Record) {
	t.DeleteTimer(t.Timer(r.Key))
	timerCreated(t, r)
}
