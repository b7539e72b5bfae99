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

// Lists are the settings that name certificates without a role.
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

// Policy turns identities into subjects.
type Policy struct {
	Bindings []Binding
	Lists    Lists
	// Strict denies by default. Otherwise an empty list allows any certificate, and there are no bindings.
	Strict bool
	// FourEyes is true if any action needs an approval, and EngineFourEyes if users' engine commands do.
	FourEyes, EngineFourEyes bool
	// NamedMoneyJobs keeps money jobs and journals from every caller but a hub, unless one of its grants names them.
	NamedMoneyJobs bool
	// ReservedKeys keeps the idempotency keys from every caller but a hub and the workers of money jobs.
	ReservedKeys bool
	// Dev opens the operations API to every certificate unless the policy is strict.
	Dev bool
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

// Certificate returns the subject of a verified certificate. own is true for the node's own.
func (p *Policy) Certificate(name string, own bool) *Subject {
	var assignments []Assignment
	assign := func(names []string, a Assignment) {
		if name != "" && slices.Contains(names, name) {
			assignments = append(assignments, a)
		}
	}
	if own {
		assignments = append(assignments, Assignment{Role: Hub})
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
	s.Internal = own
	for _, b := range p.Bindings {
		if name != "" && slices.Contains(b.Certificates, name) {
			s.Groups = append(s.Groups, b.MemberOf...)
		}
	}
	if !p.Strict {
		p.widen(s, own)
	}
	return s
}

// widen adds what a certificate may do where no roles are configured.
func (p *Policy) widen(s *Subject, own bool) {
	operator, client, worker := slices.Contains(s.Roles, Operator), slices.Contains(s.Roles, PaymentClient), slices.Contains(s.Roles, Worker)
	grant := func(actions ...Action) { s.Grants = append(s.Grants, Grant{Actions: actions}) }
	grant(Observe, Unmask, Simulate)
	if open := p.openTenants(); len(open) > 0 {
		s.Grants = append(s.Grants, Grant{Actions: []Action{Pay}, Tenants: open})
	}
	callsEngine := own || worker || operator || len(p.Lists.Engine) == 0 && !client
	switch {
	case operator && !worker && p.EngineFourEyes: // otherwise it may be a remote hub, whose every command would be audited
		s.Grants = append(s.Grants, Grant{Actions: engine, Supervised: true})
	case callsEngine:
		grant(engine...)
	}
	if operator { // a remote hub is listed as an operator
		grant(PublishScheme, PublishAudit)
		if !p.FourEyes {
			grant(PublishDecision)
		}
	}
	if len(p.Lists.Operators) == 0 && !client {
		grant(Administer)
	}
	if p.Dev || len(p.Lists.Operators) == 0 && (!client || worker) {
		grant(ReadPayments, Read, ReadActions)
		if callsEngine {
			grant(Query)
		}
	}
	if p.Dev {
		grant(Repair, Money, Approve, Refuse)
	}
}

// openTenants returns the tenants that name no clients.
func (p *Policy) openTenants() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.Lists.Clients)), func(t string) bool { return len(p.Lists.Clients[t]) > 0 })
}

// Gaps describes what the policy leaves open, one sentence each.
func (p *Policy) Gaps() (gaps []string) {
	if p.Strict {
		return nil
	}
	if len(p.Lists.Operators) == 0 {
		gaps = append(gaps, "operations.operators is empty: every certificate except tenants' clients may read all payments and use the management port")
	}
	if len(p.Lists.Engine) == 0 && len(p.Lists.Clients) > 0 {
		gaps = append(gaps, "gateway.security.engine is empty: every certificate except tenants' clients may call the engine, and so move money")
	}
	for _, tenant := range p.openTenants() {
		gaps = append(gaps, "The tenant "+tenant+" names no clients: every certificate may pay for it")
	}
	if p.FourEyes && !p.EngineFourEyes {
		gaps = append(gaps, "operations.fourEyes lacks engine: one operator may start or deploy a payment flow without an approval")
	}
	return gaps
}

// SettingsEntryPrefix begins the names of the journal entries that hold the tenants' settings and their issued API keys.
// Writing one needs PublishDecision.
const SettingsEntryPrefix = "payhub.settings."
