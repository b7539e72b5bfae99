// Package auth is the access model. A subject holds grants, and [Subject.Check] is the one decision: may this subject perform an
// action on a resource? Package guard authenticates callers and applies the check to every listener.
package auth

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// Grant allows some actions. Its limits fail closed: a limited grant does not cover a resource that has no tenant, or no job type.
type Grant struct {
	Actions []Action
	// Tenants and JobTypes limit the grant unless they are empty. A job type that ends in * is a prefix.
	Tenants, JobTypes []string
	// Messages and Processes limit it to publishing or starting those with exactly these names, unless they are empty.
	Messages, Processes []string
	// Supervised marks a user's grant, whose engine commands are audited and subject to maker-checker.
	Supervised bool
}

// Subject is an authenticated caller. It is immutable, because cached tokens share it.
type Subject struct {
	// ID is the issuer and subject of a token or session. Unlike the name, it is unique and does not change.
	ID string
	// Name identifies the caller in the audit stream and in a user task's assignment.
	Name        string
	DisplayName string
	// Owner is the name or the subject of the user who holds an API key.
	Owner string
	// Internal marks the node's own hub and connectors.
	Internal bool
	// Via is the kind of credential: certificate, token, key, session or process.
	Via    string
	Roles  []Role
	Grants []Grant
	// Accounts limit an API key to some customers of its tenant, unless the list is empty.
	Accounts []string
	// ReadOnly limits an API key to the requests that change nothing.
	ReadOnly bool
	// Groups are the values of a token's groups claim. A user task's candidate groups are compared with them.
	Groups []string
}

// Resource is what an action is performed on. The zero value is the whole installation.
type Resource struct {
	Tenant, JobType  string
	Message, Process string
	// AnyTenant and AnyJobType ask whether the action is allowed for at least one. The caller must then narrow the request itself.
	AnyTenant, AnyJobType bool
}

func (g Grant) covers(a Action, r Resource) bool {
	return slices.Contains(g.Actions, a) &&
		(len(g.Tenants) == 0 || r.AnyTenant || slices.Contains(g.Tenants, r.Tenant)) &&
		(len(g.Messages) == 0 || slices.Contains(g.Messages, r.Message)) &&
		(len(g.Processes) == 0 || slices.Contains(g.Processes, r.Process)) &&
		(len(g.JobTypes) == 0 || r.AnyJobType || slices.ContainsFunc(g.JobTypes, func(p string) bool { return matches(p, r.JobType) }))
}

func matches(pattern, jobType string) bool {
	prefix, wildcard := strings.CutSuffix(pattern, "*")
	return jobType != "" && (pattern == jobType || wildcard && strings.HasPrefix(jobType, prefix))
}

// May reports whether the subject may perform an action on a resource.
func (s *Subject) May(a Action, r Resource) bool {
	return a == Identify || slices.ContainsFunc(s.Grants, func(g Grant) bool { return g.covers(a, r) })
}

// Check is May with a reason that can be shown to the caller.
func (s *Subject) Check(a Action, r Resource) error {
	switch {
	case s.May(a, r):
		return nil
	case !s.May(a, Resource{AnyTenant: true, AnyJobType: true}):
		return fmt.Errorf("%q lacks the permission %q, which needs %s", s.Name, a, a.needs())
	case r.JobType != "":
		return fmt.Errorf("%q lacks the permission %q for the job type %.100q", s.Name, a, r.JobType)
	case r.Message != "":
		return fmt.Errorf("%q lacks the permission %q for the message %.100q", s.Name, a, r.Message)
	case r.Process != "":
		return fmt.Errorf("%q lacks the permission %q for the process %.100q", s.Name, a, r.Process)
	case r.Tenant != "":
		return fmt.Errorf("%q lacks the permission %q for the tenant %.100q", s.Name, a, r.Tenant)
	}
	return fmt.Errorf("%q has the permission %q only for some tenants or job types, and this request is not limited to one of them", s.Name, a)
}

// Supervised reports whether only a user's grant, and no program's, allows an action.
func (s *Subject) Supervised(a Action, r Resource) bool {
	return !slices.ContainsFunc(s.Grants, func(g Grant) bool { return !g.Supervised && g.covers(a, r) })
}

// Tenants returns the tenants for which the subject may perform an action. limited is false if it may for all.
func (s *Subject) Tenants(a Action) (tenants []string, limited bool) {
	for _, g := range s.Grants {
		if g.covers(a, Resource{}) {
			return nil, false
		}
		if g.covers(a, Resource{AnyTenant: true}) {
			tenants = append(tenants, g.Tenants...)
		}
	}
	slices.Sort(tenants)
	return slices.Compact(tenants), true
}

// DirectJobTypes returns the job types to which a program's grants limit an action that is not Supervised; nil if there is no limit.
func (s *Subject) DirectJobTypes(a Action) (patterns []string) {
	for _, g := range s.Grants {
		if g.Supervised || !g.covers(a, Resource{AnyJobType: true}) {
			continue
		}
		if len(g.JobTypes) == 0 {
			return nil
		}
		patterns = append(patterns, g.JobTypes...)
	}
	return patterns
}

// Masked reports whether personal data must be masked in the response to an action. One response is masked as a whole, so that is
// the case unless the subject may see the personal data of every tenant that the action covers.
func (s *Subject) Masked(a Action) bool { return !s.mayWherever(Unmask, a) }

// mayWherever reports whether the subject may perform an action for every tenant for which it may perform another.
func (s *Subject) mayWherever(a, other Action) bool {
	tenants, limited := s.Tenants(other)
	if !limited {
		return s.May(a, Resource{})
	}
	return !slices.ContainsFunc(tenants, func(t string) bool { return !s.May(a, Resource{Tenant: t}) })
}

// Access is an admitted request: its caller, and the action that its route needs.
type Access struct {
	*Subject
	Action Action
}

type accessKey struct{}

// NewContext returns a context that carries an admitted request.
func NewContext(ctx context.Context, a Access) context.Context {
	return context.WithValue(ctx, accessKey{}, a)
}

// FromContext returns the admitted request. ok is false on a listener without authentication.
func FromContext(ctx context.Context) (a Access, ok bool) {
	a, ok = ctx.Value(accessKey{}).(Access)
	return a, ok
}

// SubjectID returns the ID of a request's caller, or "".
func SubjectID(ctx context.Context) string {
	if a, ok := FromContext(ctx); ok {
		return a.ID
	}
	return ""
}

// CheckTenant checks the request's action for a tenant; "" stands for none or several. It allows everything on a listener without
// authentication.
func CheckTenant(ctx context.Context, tenant string) error {
	if a, ok := FromContext(ctx); ok {
		return a.Check(a.Action, Resource{Tenant: tenant})
	}
	return nil
}

// Masked reports whether the response to a request must have personal data masked.
func Masked(ctx context.Context) bool {
	a, ok := FromContext(ctx)
	return ok && a.Masked(a.Action)
}

// TaskUser returns the user to whom a user task's assignment applies. It is "" for a program, on a listener without authentication,
// and for an operator who assigns or updates a task.
func TaskUser(ctx context.Context, completes bool) string {
	a, ok := FromContext(ctx)
	if !ok || !a.Supervised(Tasks, Resource{}) || !completes && a.mayWherever(Repair, Tasks) {
		return ""
	}
	return a.Name
}
