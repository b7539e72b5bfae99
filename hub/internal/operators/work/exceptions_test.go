package work

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/ops"
)

func TestARailsResultCannotBeAttachedToAFlow(t *testing.T) {
	item := exceptionItem(ops.Inbound{Name: places.MessagePush, Message: &contract.Inbound{}})
	if len(item.Candidates) != 1 || item.Candidates[0].ID != "settle:dismiss" {
		t.Errorf("the candidates are %+v", item.Candidates)
	}
}
