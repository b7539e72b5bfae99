package executor

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/internal/payment/admitted"
)

// about names the payment to an account system. The caller's data is only for the tenant that has ordered the payment.
func (s systemPlace) about() admitted.Payment {
	about := admitted.Payment{TransactionID: s.payment.Terms.TransactionID}
	if s.at.Tenant == s.payment.Terms.Owner() {
		about.CustomData = s.customData
	}
	return about
}

// customData reads the variable from the instance that owns the journal, because the job of a settlement lacks it.
func (d *delivery) customData(ctx context.Context) (json.RawMessage, error) {
	view, err := d.Journals.LookupInstance(ctx, d.Owner)
	if err != nil || len(view.Variables) == 0 {
		return nil, err
	}
	var variables map[string]json.RawMessage
	err = json.Unmarshal(view.Variables, &variables)
	return variables["customData"], err
}
