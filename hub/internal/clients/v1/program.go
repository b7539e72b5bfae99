package v1

import (
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/rules/directory"
)

// Programme is the part of a request that selects a programme of the tenant's directory.
type Programme struct {
	Program   string `json:"program,omitempty"`
	Registrar string `json:"registeringInstitution,omitempty"`
}

// checkProgram rejects an unknown programme. With a misspelt one, its beneficiaries' ids would be paid as phone or account numbers.
func checkProgram(d directory.Directory, program string) error {
	if _, isKnown := d.Programs[program]; program != "" && !isKnown {
		return rest.Invalid("program", "is no programme in the tenant's directory")
	}
	return nil
}
