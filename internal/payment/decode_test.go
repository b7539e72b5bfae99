package payment

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"testing"
)

func TestCacheReturnsTheValueOfEachText(t *testing.T) {
	var cache decodeCache[Report]
	var text []byte // reused, as a caller may do
	for range 2 {
		for step := range int32(10 * cacheSlots) {
			text = fmt.Appendf(text[:0], `{"step":%d}`, step)
			if got, err := cache.decode(text); err != nil || got.Step != step {
				t.Fatalf("%s gave step %d and %v", text, got.Step, err)
			}
		}
		if _, err := cache.decode([]byte(`{"step":"1"}`)); err == nil {
			t.Error("an invalid report was accepted")
		}
	}
}

func TestChangingAPaymentDoesNotChangeTheCache(t *testing.T) {
	terms := []byte(`{"legs":[{"id":"a"}],"route":["b"],"details":1,"key":{"bodyHash":"AQ=="},"refund":{"parts":{"c":1}}}`)
	var want Terms
	if err := json.Unmarshal(terms, &want); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		got, err := decodeTerms(terms)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("got %+v and %v, want %+v", got, err, want)
		}
		got.Legs[0].ID, got.Route[0], got.Details[0], got.Key.BodyHash[0] = "", "", 0, 0
		got.Refund.Fees, got.Refund.Parts["c"] = true, 0

		report, err := decodeReport([]byte(`{"lookup":{"rejection":{"reason":"closed"}}}`))
		if err != nil || report.Lookup.Rejection.Reason != "closed" {
			t.Fatalf("got %+v and %v", report.Lookup, err)
		}
		report.Lookup.Rejection.Reason = ""
	}
}

// A new slice, map or pointer would be shared between payments, unless decodeTerms or decodeReport copies it.
func TestEveryReferenceThatAPaymentKeepsIsCopied(t *testing.T) {
	for kept, copied := range map[reflect.Type][]string{
		reflect.TypeFor[Terms](): {
			".Legs", ".Refund", ".Refund.Parts", ".Refund.Followed", ".Refund.FollowedParts", ".Refund.Postings",
			".Key.BodyHash", ".Controls.Route", ".Controls.Evidence.Mentions", ".Controls.OrderedLegs",
			".Controls.Start", ".Controls.Start.Draw.Parts", ".Controls.Start.Draw.Followed", ".Controls.Start.Draw.FollowedParts",
			".Controls.Start.Draw.Postings",
			".Controls.Parent", ".Controls.Parent.Key.BodyHash",
			".Controls.Details",
			".Instruction.From.Attributes", ".Instruction.To.Attributes", ".Instruction.Attributes", ".Instruction.RetryOf",
			".Instruction.Labels.Metadata",
			".Settings.Checks.Screenings", ".Settings.Checks.Screenings.FeeIDs", ".Settings.Checks.Products", ".Settings.Checks.Products.FeeIDs",
			".Settings.Checks.RateBands",
		},
		reflect.TypeFor[Result]():      {".Return", ".Return.Undone", ".Return.FormerProblems"}, // the payment appends to a copy
		reflect.TypeFor[LookedUpLeg](): nil,
		reflect.TypeFor[Rejection]():   nil,
	} {
		if got := referencesIn(kept, ""); !slices.Equal(got, copied) {
			t.Errorf("%s has the references %q, and only %q are copied", kept, got, copied)
		}
	}
}

func referencesIn(t reflect.Type, path string) (paths []string) {
	switch t.Kind() {
	case reflect.Interface:
		return []string{path}
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return append([]string{path}, referencesIn(t.Elem(), path)...)
	case reflect.Struct:
		for f := range t.Fields() {
			paths = append(paths, referencesIn(f.Type, path+"."+f.Name)...)
		}
	}
	return paths
}
