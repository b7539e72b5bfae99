package doctor

import (
	"strings"
	"testing"
	"time"
)

func TestOnlyStalledSchemaWorkIsReported(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	if got := SchemaWork(now, time.Time{}, now.Add(-time.Minute)); len(got) != 0 {
		t.Errorf("an index of one minute: %+v", got)
	}
	got := SchemaWork(now, now.Add(-time.Minute), now.Add(-time.Hour))
	if len(got) != 2 || !strings.Contains(got[0].Problem, "migration has taken 1m0s") || !strings.Contains(got[1].Problem, "indexes") {
		t.Errorf("a migration of a minute and an index of an hour: %+v", got)
	}
}
