// Package opstest gives tests an operations store that needs no migration.
package opstest

import (
	"context"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
)

// NewFile returns the SQLite file of an empty store, alone in a temporary folder. Migrating a new file would cost more than most tests.
var NewFile = testkit.Template("operations.db", func(file string) error {
	store, err := ops.Open(context.Background(), file)
	if err != nil {
		return err
	}
	return store.Close()
})
