package fineract

import (
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
)

func TestADescriptionDoesNotChangeTheReferenceInANote(t *testing.T) {
	for description, want := range map[string]string{
		"":                 "credit t:credit",
		"May wages":        "credit t:credit / May wages",
		"book another one": "credit t:credit / book another one",
	} {
		note := remark(guard.Move{Operation: ams.OperationCredit, Reference: "t:credit", Description: description})
		operation, reference := remarked("Deposit " + note + " ")
		if note != want || operation != ams.OperationCredit || reference != "t:credit" {
			t.Errorf("the note %q is read as %s %s, want the note %q", note, operation, reference, want)
		}
	}
}
