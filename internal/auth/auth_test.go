package auth

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// reference says, independently of the table of roles, which roles have an action.
var reference = map[Action]string{
	Connect: "viewer operator approver deployer worker administrator monitor hub channel", Pay: "payment-client",
	ReadPayments: "payment-client viewer operator approver administrator", Read: "viewer operator approver administrator",
	Query: "viewer operator approver administrator", Unmask: "payment-client operator approver",
	Repair: "operator", Money: "operator", Approve: "approver", Tasks: "operator approver worker hub",
	Refuse: "operator approver deployer administrator", ReadActions: "viewer operator approver deployer administrator",
	Deploy: "deployer hub", Start: "operator worker hub channel", Modify: "operator worker hub", Inspect: "operator worker hub",
	TakeJobs: "worker hub", FinishJobs: "operator worker hub", Journal: "worker hub",
	PublishDecision: "hub", PublishScheme: "hub", PublishAudit: "hub", StartPayments: "channel",
	Deliver: "connector", Observe: "administrator monitor", Administer: "administrator", Simulate: "administrator",
}

func referenceAllows(held []Assignment, a Action, tenant, jobType string) bool {
	for _, h := range held {
		tenantOK, jobOK := h.Tenants == nil, h.JobTypes == nil
		for _, t := range h.Tenants {
			tenantOK = tenantOK || t == tenant
		}
		for _, p := range h.JobTypes {
			jobOK = jobOK || p == jobType || p == "ams.*" && (jobType == "ams.hold" || jobType == "ams.book")
		}
		if tenantOK && jobOK && slices.Contains(strings.Fields(reference[a]), string(h.Role)) {
			return true
		}
	}
	return false
}

func TestDecisionsMatchTheReferenceModel(t *testing.T) {
	random := rand.New(rand.NewPCG(21, 1))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	some := func(from ...string) (chosen []string) {
		for range random.IntN(3) {
			chosen = append(chosen, pick(from...))
		}
		return chosen
	}
	var actions []string
	for _, g := range roles {
		for _, a := range g.Actions {
			actions = append(actions, string(a))
		}
	}
	slices.Sort(actions)
	tenants, allowed := []string{"green", "greenbank", "blue"}, 0
	for i := range 10_000 {
		policy, groups := &Policy{}, some("a", "b", "c")
		var held []Assignment
		for range 6 {
			b := Binding{Assignment: Assignment{Role: Roles()[random.IntN(len(roles))]}, Groups: some("a", "b", "c", "d")}
			if b.Tenants = some(tenants...); b.Validate() != nil {
				b.Tenants = nil
			}
			if b.Role == Worker {
				b.JobTypes = some("ams.*", "ams.hold", "mail")
			}
			policy.Bindings = append(policy.Bindings, b)
			if slices.ContainsFunc(groups, func(g string) bool { return slices.Contains(b.Groups, g) }) {
				held = append(held, b.Assignment)
			}
		}
		s := policy.Member("user", "token", groups)
		a, tenant, jobType := Action(pick(actions...)), pick("green", "greenbank", "blue", ""), pick("ams.hold", "ams.book", "ams", "mail", "mailer", "")
		want := referenceAllows(held, a, tenant, jobType)
		if got := s.Check(a, Resource{Tenant: tenant, JobType: jobType}) == nil; got != want {
			t.Fatalf("case %d: %+v, %s on %q and %q: allowed %v", i, held, a, tenant, jobType, got)
		}
		if want {
			allowed++
		}
		scope, limited := s.Tenants(a)
		for _, tenant := range tenants {
			sees := !limited || slices.Contains(scope, tenant)
			if sees != referenceAllows(held, a, tenant, "") || sees && !s.Masked(a) && !referenceAllows(held, Unmask, tenant, "") {
				t.Fatalf("case %d: %+v, %s: tenants %v, limited %v, masked %v", i, held, a, scope, limited, s.Masked(a))
			}
		}
	}
	if allowed < 1000 || allowed > 9000 {
		t.Errorf("%d of 10,000 cases were allowed, so one outcome is hardly tested", allowed)
	}
}

func TestACertificateHasOnlyWhatAListGrants(t *testing.T) {
	clients := map[string][]string{"green": {"shop"}, "bare": nil}
	policies := map[string]Policy{
		"empty":  {Lists: Lists{Clients: clients}},
		"listed": {Lists: Lists{Engine: []string{"worker"}, Operators: []string{"ada"}, Connectors: []string{"rail"}, Clients: clients}},
	}
	for _, line := range []string{
		"empty other cannot connect", "empty other cannot read", "empty other cannot administer", "empty other cannot observe",
		"empty other cannot pay bare", "empty shop may pay green", "empty shop cannot pay bare", "empty shop cannot connect",
		"listed worker may start", "listed worker may deploy", "listed worker cannot start-payments", "listed worker cannot publish-scheme",
		"listed worker cannot read", "listed rail may deliver", "listed  cannot connect",
		"listed ada may money", "listed ada may approve", "listed ada may administer", "listed ada cannot publish-decision",
	} {
		words := append(strings.Split(line, " "), "")
		policy := policies[words[0]]
		if policy.Certificate(words[1]).May(Action(words[3]), Resource{Tenant: words[4]}) != (words[2] == "may") {
			t.Errorf("not true: %s", line)
		}
	}
}

func TestSessionHasNoProgramsRole(t *testing.T) {
	s := NewSubject("ada", "session", Assignment{Role: Operator}, Assignment{Role: Worker}, Assignment{Role: PaymentClient})
	if !slices.Equal(s.Roles, []Role{Operator}) || !s.Supervised(Start, Resource{}) {
		t.Errorf("roles %v", s.Roles)
	}
}
