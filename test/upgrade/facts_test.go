//go:build integration || slow

package upgrade

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// detail selects the values that are facts. Of all other fields, only the type is a fact.
type detail struct {
	// fields matches the paths of those values, and generated matches their parts that differ from run to run.
	fields, generated *regexp.Regexp
}

// meaningful matches the fields whose values a client acts on.
const meaningful = `(?i)(state|status|outcome|code|category|type|operation|bearer|side|role|direction|scenario|` +
	`amount|currency|fee|tenant|tenantId|rail|fspId|partyIdentifier|note|reference|idempotencyKey|\.key|\.done)$`

var (
	idsAndNumbers = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{13,}`)

	onlyTypes  = detail{regexp.MustCompile(`^never$`), idsAndNumbers}
	withValues = detail{regexp.MustCompile(meaningful), idsAndNumbers}
	// withIDs also keeps ids, hashes, balances and the variables that a flow starts with. It ignores engine keys and today's times.
	withIDs = detail{
		regexp.MustCompile(meaningful + `|(id|PollingPath|objectReference|kind|balance|held|bodyHash)$|\.(links|variables)\.`),
		regexp.MustCompile(`\b\d{13,}\b|20[2-9]\d-\d\d-\d\dT[\d:.]+Z`),
	}
)

// factsOf reduces a response, which is a status and a body, to what a later release must keep. A later response has all these facts
// even if it adds fields or items, or changes ids, times, messages and the order of a list.
func factsOf(response string, d detail) []string {
	status, body, _ := strings.Cut(response, " ")
	facts := []string{"status " + status}
	var document any
	header, _, _ := strings.Cut(body, "\n")
	if json.Unmarshal([]byte(body), &document) == nil {
		facts = appendFacts(facts, "", document, d)
	} else if regexp.MustCompile(`^\w[\w ]*(,[\w ]+)+\r?$`).MatchString(header) {
		for i, column := range strings.Split(strings.TrimSpace(header), ",") {
			facts = append(facts, fmt.Sprintf("column %d is %s", i+1, column))
		}
	}
	slices.Sort(facts)
	return slices.Compact(facts)
}

func appendFacts(facts []string, path string, value any, d detail) []string {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for name, field := range value {
			facts = appendFacts(facts, path+"."+d.generated.ReplaceAllString(name, "ID"), field, d)
		}
	case []any:
		facts = append(facts, path+" is a list")
		for _, item := range value {
			facts = appendFacts(facts, path+"[]", item, d)
		}
	default:
		facts = append(facts, fmt.Sprintf("%s is a %T", path, value))
		if value != "" && d.fields.MatchString(path) {
			facts = append(facts, path+" = "+d.generated.ReplaceAllString(textOf(value), "ID"))
		}
	}
	return facts
}

// textOf prints a large number with all its digits, so that it is recognized as a key or a time.
func textOf(value any) string {
	if n, ok := value.(float64); ok && n >= 1e12 {
		return strconv.FormatFloat(n, 'f', -1, 64)
	}
	return fmt.Sprint(value)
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
		if lost := without(factsOf(released, withValues), factsOf(today, withValues)); (len(lost) == 0) != compatible {
			t.Errorf("%s loses %q", today, lost)
		}
	}
}

func TestFactsWithIDsNoticeOneChangedByte(t *testing.T) {
	const released = `200 {"id":"0b6c1f0e-58a1-5dca-9486-862c6c205760","bodyHash":"q83v",` +
		`"variables":{"originDate":1798601684000,"timer":"PT45S"}}`
	for _, change := range []struct {
		from, to   string
		compatible bool
	}{
		{"1798601684000", "1798601699000", true},
		{"205760", "205761", false},
		{"q83v", "q83w", false},
		{"PT45S", "PT46S", false},
	} {
		today := strings.Replace(released, change.from, change.to, 1)
		if lost := without(factsOf(released, withIDs), factsOf(today, withIDs)); (len(lost) == 0) != change.compatible {
			t.Errorf("%s loses %q", today, lost)
		}
	}
}
