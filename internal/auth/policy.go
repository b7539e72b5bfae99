package auth

import (
	"maps"
	"slices"
)

// Binding assigns a role to certificates, by common name, and to tokens, by a value of their groups claim.
type Binding struct {
	Assignment
	Certificates, Groups []string
	// MemberOf are the groups that the certificates' users are in, for user tasks. They grant no further role.
	MemberOf []string
}

// Lists are the settings that are short for some role bindings.
type Lists struct {
	Engine, Operators, Connectors []string
	// Clients has an entry for every tenant.
	Clients map[string][]string
}

// The entries of operations.fourEyes that name no kind of operator action.
const (
	// DeleteBackup and PauseExporter are requests to the management port. They are approved like engine commands.
	DeleteBackup  = "delete-backup"
	PauseExporter = "pause-exporter"
	// CorrectPayroll keeps a payment client from changing a payee in a batch that two users have approved.
	CorrectPayroll = "correct-payroll"
)

// FurtherApprovals lists those entries.
func FurtherApprovals() []string {
	return []string{DeleteBackup, PauseExporter, CorrectPayroll}
}

// Policy turns identities into subjects. It denies what no binding or list grants.
type Policy struct {
	Bindings []Binding
	Lists    Lists
	// FourEyes is true if users' engine commands need an approval.
	FourEyes bool
}

// Member returns the subject of a token or session with some groups.
func (p *Policy) Member(name, via string, groups []string) *Subject {
	var assignments []Assignment
	for _, b := range p.Bindings {
		if slices.ContainsFunc(b.Groups, func(g string) bool { return slices.Contains(groups, g) }) {
			assignments = append(assignments, b.Assignment)
		}
	}
	return NewSubject(name, via, assignments...)
}

// Bound returns those of some groups that have a role.
func (p *Policy) Bound(groups []string) []string {
	return slices.DeleteFunc(slices.Clone(groups), func(g string) bool {
		return !slices.ContainsFunc(p.Bindings, func(b Binding) bool { return slices.Contains(b.Groups, g) })
	})
}

// Certificate returns the subject of a verified certificate.
func (p *Policy) Certificate(name string) *Subject {
	var assignments []Assignment
	assign := func(names []string, a Assignment) {
		if name != "" && slices.Contains(names, name) {
			assignments = append(assignments, a)
		}
	}
	for _, b := range p.Bindings {
		assign(b.Certificates, b.Assignment)
	}
	assign(p.Lists.Engine, Assignment{Role: Worker})
	assign(p.Lists.Engine, Assignment{Role: Deployer})
	assign(p.Lists.Connectors, Assignment{Role: Connector})
	for _, role := range []Role{Operator, Approver, Deployer, Administrator} {
		assign(p.Lists.Operators, Assignment{Role: role})
	}
	for _, tenant := range slices.Sorted(maps.Keys(p.Lists.Clients)) {
		assign(p.Lists.Clients[tenant], Assignment{Role: PaymentClient, Tenants: []string{tenant}})
	}
	s := NewSubject(name, "certificate", assignments...)
	for _, b := range p.Bindings {
		if name != "" && slices.Contains(b.Certificates, name) {
			s.Groups = append(s.Groups, b.MemberOf...)
		}
	}
	return s
}

// SettingsEntryPrefix begins the names of the journal entries that hold the tenants' settings and their issued API keys.
// Writing one needs PublishDecision.
const SettingsEntryPrefix = "payhub.settings."
