package ops

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/entry"
)

// Agreement is the subject of an agreement, with the state of its instance.
type Agreement struct {
	entry.Subject
	InstanceKey int64
	State       contract.AgreementState
}

// AgreementFilter selects agreements. An empty field selects all.
type AgreementFilter struct {
	Tenant, CreatedBy, Process string
	// Accounts are those of the holders.
	Accounts   []string
	OnlyActive bool
	Opened     Period
}

const stateOfSubject = "coalesce((SELECT own.state FROM instances AS own WHERE own.key = subjects.instance_key), 0)"

// agreementStates are in the order of an instance's states.
var agreementStates = []contract.AgreementState{contract.AgreementActive, contract.AgreementCompleted, contract.AgreementCancelled}

var agreementList = listing[Agreement]{
	columns: "instance_key, agreement, " + stateOfSubject, table: "subjects", key: "instance_key",
	sorts: map[string]order{"openedAt": {column: "opened_at"}}, first: "openedAt",
	scan: func(r row, a *Agreement) error {
		var subject string
		var state int
		if err := r.Scan(&a.InstanceKey, &subject, &state); err != nil {
			return err
		}
		a.State = agreementStates[state]
		return json.Unmarshal([]byte(subject), &a.Subject)
	},
}

// Agreements lists agreements, newest first. The retention deletes one only after its instance has ended.
func (s *Store) Agreements(ctx context.Context, f AgreementFilter, p Page) (List[Agreement], error) {
	var c condition
	c.where("opened_at > 0")
	c.equal("tenant", f.Tenant)
	c.equal("created_by", f.CreatedBy)
	c.among("holder_account", f.Accounts)
	c.within("opened_at", f.Opened)
	if f.Process != "" {
		c.where("(SELECT own.process_id FROM instances AS own WHERE own.key = subjects.instance_key) = ?", f.Process)
	}
	if f.OnlyActive {
		c.where(stateOfSubject + " = 0")
	}
	return list(ctx, s, agreementList, c, p)
}
