package tenant

import (
	"path"
	"strings"
)

// Binder is a tenant whose settings name a process as its flow for a purpose.
type Binder struct {
	Tenant  Tenant
	Purpose string
}

// wildcards turns the placeholders that a request fills in into a pattern of path.Match.
var wildcards = strings.NewReplacer("{scheme}", "*", "{ams}", "*", "{subType}", "*", "{type}", "*", "{amsName}", "*")

// Binders returns the bindings of a process. Of those with placeholders, only the ones that spell out most of its id count.
func (d *Directory) Binders(processID string) (binders []Binder) {
	longest := 1 // Placeholders alone name no process.
	for _, t := range d.All() {
		for _, purpose := range t.BoundPurposes() {
			flow, _ := t.FlowFor(purpose)
			pattern := wildcards.Replace(flow)
			length := len(pattern) - strings.Count(pattern, "*")
			if matches, _ := path.Match(pattern, processID); !matches || length < longest {
				continue
			}
			if length > longest {
				longest, binders = length, nil
			}
			binders = append(binders, Binder{t, purpose})
		}
	}
	return binders
}
