package auth

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Action is a permission.
type Action string

// The actions.
const (
	Identify Action = "identify" // every authenticated caller: the current user, the console's files
	Connect  Action = "connect"  // topology and status

	Pay          Action = "pay"           // the payment API
	ReadPayments Action = "read-payments" // payments and batches in the operations API
	Read         Action = "read"          // the rest of the operations API
	ReadActions  Action = "read-actions"  // operator actions; without Read, only one's own
	Query        Action = "query"         // queries of /v2
	Unmask       Action = "unmask"        // personal data in clear
	Repair       Action = "repair"        // retry, resolve, cancel, set variables, move a token
	Money        Action = "money"         // refund, decide, settle, fund
	Approve      Action = "approve"       // approve or refuse another user's action
	Refuse       Action = "refuse"        // withdraw one's own action
	Tasks        Action = "tasks"         // assign and complete user tasks

	Deploy          Action = "deploy"           // deploy and delete resources
	Start           Action = "start"            // start instances, publish messages, broadcast signals
	StartPayments   Action = "start-payments"   // start a tenant's payment flow past the payment API
	Modify          Action = "modify"           // cancel, modify and migrate instances, set variables, resolve incidents
	Inspect         Action = "inspect"          // look an instance up at the engine, evaluate a decision
	TakeJobs        Action = "take-jobs"        // activate jobs
	FinishJobs      Action = "finish-jobs"      // complete, fail and update jobs
	Journal         Action = "journal"          // write idempotency keys and journals
	PublishDecision Action = "publish-decision" // publish operators' decisions and approvals
	PublishScheme   Action = "publish-scheme"   // publish schemes' responses and payers' consents
	PublishAudit    Action = "publish-audit"    // publish access records

	Deliver    Action = "deliver"    // the inbox
	Observe    Action = "observe"    // metrics
	Administer Action = "administer" // the management port
	Simulate   Action = "simulate"   // the simulators and the clock of payhub dev
)

// Role is a named set of actions.
type Role string

// The roles.
const (
	PaymentClient Role = "payment-client"
	Viewer        Role = "viewer"
	Operator      Role = "operator"
	Approver      Role = "approver"
	Deployer      Role = "deployer"
	Worker        Role = "worker"
	Channel       Role = "channel"
	Administrator Role = "administrator"
	Connector     Role = "connector"
	Monitor       Role = "monitor"
	Hub           Role = "hub"
)

var (
	reading = []Action{Connect, ReadPayments, Read, ReadActions, Query}
	engine  = []Action{Connect, Deploy, Start, Modify, Inspect, TakeJobs, FinishJobs, Journal, Tasks}
)

var roles = map[Role]Grant{
	PaymentClient: {Actions: []Action{Pay, ReadPayments, Unmask}},
	Viewer:        {Actions: reading, Supervised: true},
	Operator:      {Actions: append([]Action{Unmask, Repair, Money, Refuse, Tasks, Start, Modify, Inspect, FinishJobs}, reading...), Supervised: true},
	Approver:      {Actions: append([]Action{Unmask, Approve, Refuse, Tasks}, reading...), Supervised: true},
	Deployer:      {Actions: []Action{Connect, Deploy, ReadActions, Refuse}, Supervised: true},
	Worker:        {Actions: []Action{Connect, Start, Modify, Inspect, TakeJobs, FinishJobs, Journal, Tasks}},
	Channel:       {Actions: []Action{Connect, Start, StartPayments}},
	Administrator: {Actions: append([]Action{Observe, Administer, Simulate, Refuse}, reading...), Supervised: true},
	Connector:     {Actions: []Action{Deliver}},
	Monitor:       {Actions: []Action{Connect, Observe}},
	Hub:           {Actions: append([]Action{PublishDecision, PublishScheme, PublishAudit}, engine...)},
}

// Roles lists all roles, sorted.
func Roles() []Role { return slices.Sorted(maps.Keys(roles)) }

// needs names what grants an action.
func (a Action) needs() string {
	var names []string
	for _, r := range Roles() {
		if slices.Contains(roles[r].Actions, a) {
			names = append(names, string(r))
		}
	}
	text := "the role " + strings.Join(names, " or ")
	if a == PublishDecision {
		return text + "; operators decide through the operations API"
	}
	return text
}

// Assignment is a role with its limits.
type Assignment struct {
	Role     Role     `json:"role"`
	Tenants  []string `json:"tenants,omitempty"`
	JobTypes []string `json:"jobTypes,omitempty"`
	Accounts []string `json:"accounts,omitempty"`
	ReadOnly bool     `json:"readOnly,omitempty"`
	// Messages and Processes are what a worker with JobTypes may also publish and start.
	Messages  []string `json:"messages,omitempty"`
	Processes []string `json:"processes,omitempty"`
}

// Validate rejects an unknown role, and a limit that would leave the role without any use.
func (a Assignment) Validate() error {
	byTenant := slices.Contains([]Role{PaymentClient, Viewer, Operator, Approver}, a.Role)
	switch _, known := roles[a.Role]; {
	case !known:
		return fmt.Errorf("there is no role %q: use one of %v", a.Role, Roles())
	case a.Tenants != nil && len(a.Tenants) == 0 && byTenant:
		return fmt.Errorf("the role %s has an empty list of tenants: name some, or leave the list out to allow all", a.Role)
	case len(a.Tenants) > 0 && !byTenant:
		return fmt.Errorf("the role %s cannot be limited to tenants, because all tenants share the engine", a.Role)
	case len(a.JobTypes) > 0 && a.Role != Worker:
		return fmt.Errorf("the role %s cannot be limited to job types: only a worker can", a.Role)
	case a.ReadOnly && a.Role != PaymentClient:
		return fmt.Errorf("only a %s can be read-only: use the role %s for other reads", PaymentClient, Viewer)
	case slices.Contains(a.Tenants, "") || slices.Contains(a.JobTypes, ""):
		return fmt.Errorf("the role %s has an empty tenant or job type", a.Role)
	case slices.ContainsFunc(a.JobTypes, func(t string) bool { return strings.Contains(t, "\n") }):
		return fmt.Errorf("the role %s has a job type with a line break", a.Role)
	}
	return cmp.Or(a.validateListed(), a.validateAccounts())
}

// NewSubject returns a subject with some roles. A console session is a user's, so it gets no program's role.
func NewSubject(name, via string, assignments ...Assignment) *Subject {
	s := &Subject{Name: name, DisplayName: name, Via: via, Roles: []Role{}}
	for _, a := range assignments {
		g := roles[a.Role]
		if via == "session" && !g.Supervised {
			continue
		}
		g.Tenants, g.JobTypes = a.Tenants, a.JobTypes
		s.Accounts = append(s.Accounts, a.Accounts...)
		s.ReadOnly = s.ReadOnly || a.ReadOnly
		s.Grants, s.Roles = append(s.Grants, g), append(s.Roles, a.Role)
		s.Grants = append(s.Grants, a.listedGrants()...)
	}
	slices.Sort(s.Roles)
	s.Roles = slices.Compact(s.Roles)
	return s
}
