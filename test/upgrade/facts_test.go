package upgrade

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// meaningful matches the fields whose values a client acts on. Of all other fields, only the type is a fact.
	meaningful = regexp.MustCompile(`(?i)(state|status|outcome|code|category|type|operation|bearer|side|role|direction|scenario|` +
		`amount|currency|fee|tenant|tenantId|rail|fspId|partyIdentifier|note|reference|idempotencyKey|\.key|\.done)$`)
	generated = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{13,}`)
)

// factsOf reduces a response, which is a status and a body, to what a later release must keep. A later response has all these facts
// even if it adds fields or items, or changes ids, times, messages and the order of a list.
func factsOf(response string, values bool) []string {
	status, body, _ := strings.Cut(response, " ")
	facts := []string{"status " + status}
	var document any
	header, _, _ := strings.Cut(body, "\n")
	if json.Unmarshal([]byte(body), &document) == nil {
		facts = appendFacts(facts, "", document, values)
	} else if regexp.MustCompile(`^\w[\w ]*(,[\w ]+)+\r?$`).MatchString(header) {
		for i, column := range strings.Split(strings.TrimSpace(header), ",") {
			facts = append(facts, fmt.Sprintf("column %d is %s", i+1, column))
		}
	}
	slices.Sort(facts)
	return slices.Compact(facts)
}

func appendFacts(facts []string, path string, value any, values bool) []string {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for name, field := range value {
			facts = appendFacts(facts, path+"."+generated.ReplaceAllString(name, "ID"), field, values)
		}
	case []any:
		facts = append(facts, path+" is a list")
		for _, item := range value {
			facts = appendFacts(facts, path+"[]", item, values)
		}
	default:
		facts = append(facts, fmt.Sprintf("%s is a %T", path, value))
		if values && value != "" && meaningful.MatchString(path) {
			facts = append(facts, path+" = "+generated.ReplaceAllString(fmt.Sprint(value), "ID"))
		}
	}
	return facts
}

// without returns the facts that others lack.
func without(facts, others []string) []string {
	return slices.DeleteFunc(slices.Clone(facts), func(fact string) bool { return slices.Contains(others, fact) })
}

func TestFactsAllowOnlyAdditions(t *testing.T) {
	const released = `200 {"state":"COMMITTED","at":1}`
	for today, compatible := range map[string]bool{
		`200 {"state":"COMMITTED","at":2,"more":true}`: true,
		`202 {"state":"COMMITTED","at":1}`:             false,
		`200 {"state":"ABORTED","at":1}`:               false,
		`200 {"state":"COMMITTED","at":"1"}`:           false,
		`200 {"state":"COMMITTED"}`:                    false,
	} {
		if lost := without(factsOf(released, true), factsOf(today, true)); (len(lost) == 0) != compatible {
			t.Errorf("%s loses %q", today, lost)
		}
	}
}
