package fieldlint

import (
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// Attribute is an attribute of an account that an expression reads.
type Attribute struct {
	// Of is the context that has it, such as prepared.payer.accountAttributes.
	Of, Name string
}

// OfPayee reports whether the account may be at another tenant than the flow.
func (a Attribute) OfPayee() bool { return strings.HasPrefix(a.Of, "prepared.payee.") }

// attributeRead matches a path, and the arguments of get value.
var attributeRead = regexp.MustCompile(
	`(?:^|[^\w.])((?:payment|prepared\.payer|prepared\.payee)\.accountAttributes|balance\.attributes)(?:\.(\w+)|\s*,\s*"([^"]+)")`)

// AttributesIn lists the attributes that an expression reads by a literal name.
func AttributesIn(expression string) (reads []Attribute) {
	for _, match := range attributeRead.FindAllStringSubmatch(expression, -1) {
		reads = append(reads, Attribute{Of: match[1], Name: match[2] + match[3]})
	}
	return reads
}

// Unlisted describes the attributes that a tenant's hook reads and never gets.
func Unlisted(t tenant.Tenant, reads []Attribute) (problems []string) {
	for _, read := range reads {
		if read.Of == "payment.accountAttributes" && !slices.Contains(t.ReadAttributes(), read.Name) {
			problems = append(problems, read.Of+" never has "+read.Name+", because the tenant does not list it in accountAttributes")
		}
	}
	return problems
}
