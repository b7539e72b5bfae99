package rollout

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/hub/internal/authoring/deployment"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// hookCheckTimeout keeps a slow operations store from blocking the reload of a configuration file.
const hookCheckTimeout = 10 * time.Second

// Rebinder keeps a hub's bindings in step with its configuration file.
type Rebinder struct {
	deployment.Bindings
	// Rebind reads the file again, and uses its bindings if they pass a check. It returns the tenants that have changed.
	Rebind func(check func(next *tenant.Directory) error) (changed []string, err error)
	Audit  func(by, what string, changes []string)
	File   string
	Logger *slog.Logger

	// failure is why the file's bindings are not in use; nil if they are.
	failure atomic.Pointer[string]
}

// Announce records the bindings that a hub starts with, because a restart can change them too.
func (r *Rebinder) Announce() {
	for _, t := range r.Tenants.All() {
		r.audit(t, "at start")
	}
	r.logFlows()
}

// LogObstacles logs why a tenant cannot pay.
func (r *Rebinder) LogObstacles(ctx context.Context) {
	for _, t := range r.Tenants.All() {
		for _, reason := range r.Obstacles(ctx, t) {
			r.Logger.Error("a tenant's new payments are rejected", "tenant", t.ID, "cause", reason)
		}
	}
}

// Reload uses the file's bindings, unless they are invalid or a new hook is faulty.
func (r *Rebinder) Reload() {
	changed, err := r.Rebind(func(next *tenant.Directory) error {
		ctx, cancel := context.WithTimeout(context.Background(), hookCheckTimeout)
		defer cancel()
		return deployment.CheckNewHooks(ctx, r.Store, r.Tenants, next)
	})
	if err != nil {
		text := "the tenants' bindings were not reloaded, and the previous ones stay in use: " + err.Error()
		r.failure.Store(&text)
		r.Logger.Error(text, "file", r.File)
		return
	}
	r.failure.Store(nil)
	if len(changed) > 0 {
		r.Logger.Info("bindings reloaded", "file", r.File, "tenants", changed)
		r.logFlows()
	}
	for _, id := range changed {
		t, _ := r.Tenants.Get(id)
		r.audit(t, "changed")
	}
}

// Warnings lists a failed reload, and the bindings that payments cannot use.
func (r *Rebinder) Warnings() (list []string) {
	if failure := r.failure.Load(); failure != nil {
		list = append(list, *failure)
	}
	return append(list, r.Bindings.Warnings()...)
}

// logFlows shows the flow that each tenant pays with, which the configuration does not name for a tenant that binds none.
func (r *Rebinder) logFlows() {
	for _, t := range r.Tenants.All() {
		r.Logger.Info("payment flow", "tenant", t.ID, "flow", t.Flow())
	}
}

// audit records a tenant's hooks and payment flow in the audit stream.
func (r *Rebinder) audit(t tenant.Tenant, when string) {
	var bound []string
	for _, call := range t.AllHooks() {
		bound = append(bound, call.Role+"."+call.Hook+"="+call.Process+call.Decision)
	}
	pins := t.Pins()
	for _, id := range slices.Sorted(maps.Keys(pins)) {
		bound = append(bound, "pin="+id+":"+pins[id])
	}
	r.Audit("", "bindings of "+t.ID+" "+when, append(bound, "flow="+t.Flow()))
}
