package reconcile

import (
	"errors"
	"fmt"
	"maps"
	"slices"
)

// decrypt opens an uploaded file with the keys of its rail. If the upload names no rail, those of each rail are tried.
func (t Tenant) decrypt(rail string, file []byte) ([]byte, error) {
	var failures []error
	for _, id := range slices.Sorted(maps.Keys(t.Decrypters)) {
		if rail != "" && rail != id {
			continue
		}
		content, err := t.Decrypters[id].Decrypt(file)
		if err == nil {
			return content, nil
		}
		failures = append(failures, fmt.Errorf("the rail %s cannot open the statement: %w", id, err))
	}
	return file, errors.Join(failures...)
}
