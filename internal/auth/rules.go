package auth

// Rule says what a route or RPC needs.
type Rule struct {
	// Action is empty for a public route.
	Action Action
	// Resource is what is checked before the handler runs. With AnyTenant or AnyJobType, the handler must narrow the request.
	Resource Resource
	// ByAccount is true if the handler keeps to the accounts that its caller is limited to.
	ByAccount bool
	// ForStaff is true if the route only shows what the operations API does, so that Read admits a caller too.
	ForStaff bool
}

// For returns the rule that applies to a subject.
func (r Rule) For(s *Subject) Rule {
	if r.ForStaff && !s.May(r.Action, r.Resource) && s.May(Read, r.Resource) {
		r.Action = Read
	}
	return r
}

// Public reports whether the route needs no credential.
func (r Rule) Public() bool { return r.Action == "" }

var public = Rule{}

// whole is the rule of a route that cannot be filtered, so that a limited grant does not cover it.
func whole(a Action) Rule { return Rule{Action: a} }

// byTenant is the rule of a route whose handler filters by tenant.
func byTenant(a Action) Rule { return Rule{Action: a, Resource: Resource{AnyTenant: true}} }

// byAccount is the rule of a route whose handler filters by tenant and by account.
func byAccount(a Action) Rule {
	return Rule{Action: a, Resource: Resource{AnyTenant: true}, ByAccount: true}
}

// orStaff also admits the users who may read the operations API. The response must have no personal data, because it is not masked.
func orStaff(r Rule) Rule {
	r.ForStaff = true
	return r
}

// byJobType is the rule of a route whose handler filters by job type.
func byJobType(a Action) Rule { return Rule{Action: a, Resource: Resource{AnyJobType: true}} }

// shared is the rule of a route that shows nothing of any tenant.
func shared(a Action) Rule {
	return Rule{Action: a, Resource: Resource{AnyTenant: true, AnyJobType: true}}
}

const (
	zeebe  = "/gateway_protocol.Gateway/"
	payhub = "/payhub.v1.Engine/"
)

// RPCRules has the rule of every RPC. One without a rule is denied.
var RPCRules = map[string]Rule{
	"/grpc.health.v1.Health/Check": public,
	"/grpc.health.v1.Health/List":  public,
	"/grpc.health.v1.Health/Watch": public,

	zeebe + "Topology":                        shared(Connect),
	zeebe + "DeployProcess":                   whole(Deploy),
	zeebe + "DeployResource":                  whole(Deploy),
	zeebe + "DeleteResource":                  whole(Deploy),
	zeebe + "CreateProcessInstance":           whole(Start),
	zeebe + "CreateProcessInstanceWithResult": whole(Start),
	zeebe + "PublishMessage":                  whole(Start),
	zeebe + "BroadcastSignal":                 whole(Start),
	zeebe + "EvaluateConditional":             whole(Start),
	zeebe + "EvaluateDecision":                whole(Inspect),
	zeebe + "CancelProcessInstance":           whole(Modify),
	zeebe + "ModifyProcessInstance":           whole(Modify),
	zeebe + "MigrateProcessInstance":          whole(Modify),
	zeebe + "SetVariables":                    whole(Modify),
	zeebe + "ResolveIncident":                 whole(Modify),
	zeebe + "ActivateJobs":                    byJobType(TakeJobs),
	zeebe + "StreamActivatedJobs":             byJobType(TakeJobs),
	zeebe + "CompleteJob":                     byJobType(FinishJobs),
	zeebe + "FailJob":                         byJobType(FinishJobs),
	zeebe + "ThrowError":                      byJobType(FinishJobs),
	zeebe + "UpdateJobRetries":                byJobType(FinishJobs),
	zeebe + "UpdateJobTimeout":                byJobType(FinishJobs),

	payhub + "Lookup":             whole(Inspect),
	payhub + "Describe":           whole(Inspect),
	payhub + "PublishWithOutcome": whole(Start),
	payhub + "CreateOnce":         whole(Journal),
	payhub + "CreateWithSteps":    whole(Journal),
	payhub + "Correlate":          whole(Journal),
	payhub + "Withdraw":           whole(Journal),
	payhub + "Bind":               whole(Journal),
	payhub + "AppendJournal":      whole(Journal),
}

// ManagementRules has the rules of the management listener, by ServeMux pattern.
var ManagementRules = map[string]Rule{
	"/":                        whole(Administer),
	"GET /health/live":         public,
	"GET /health/started":      public,
	"GET /health/ready":        public,
	"GET /actuator/health":     public,
	"GET /actuator/health/":    public,
	"GET /health/connectors":   whole(Observe),
	"GET /metrics":             whole(Observe),
	"GET /actuator/prometheus": whole(Observe),
}
