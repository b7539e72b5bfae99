package doctor

import (
	"fmt"
	"strings"

	"github.com/payhub/payhub/hub/internal/config"
)

// Advice names a setting that payhub init turns on, and that this installation lacks. It is no [Finding], because the installation is as
// safe as it was before its upgrade, and scripts rely on the exit status of payhub doctor.
type Advice struct {
	Setting string
	// Reason describes what happens without the setting.
	Reason string
}

// Advise returns the advice for a node's settings. A test of package install keeps it in step with payhub init.
func Advise(c *config.Config) (advice []Advice) {
	add := func(isMissing bool, setting, reason string) {
		if isMissing {
			advice = append(advice, Advice{Setting: setting, Reason: reason})
		}
	}
	security, hasBackups := c.Gateway.Security, c.HasRole("engine") && c.Backup.Store != ""
	add(security.Mode != "none" && security.PaymentStarts != "hub", "gateway.security.paymentStarts",
		"Any worker can start a process that pays.")
	add(hasBackups && !c.Backup.Incremental, "backup.incremental", "Each scheduled backup uploads the whole state.")
	add(hasBackups && c.Backup.ThinAfter == 0, "backup.thinAfter", "Every backup is kept for the whole of backup.retention.")
	add(c.HasRole("engine") && c.Engine.CommitDelay == 0, "engine.commitDelay", "Concurrent payments share fewer commits, and use more CPU.")
	for _, s := range tenantSettings {
		var lacking []string
		for _, t := range c.Hub.Tenants {
			if !s.isSet(t) {
				lacking = append(lacking, t.ID)
			}
		}
		add(len(lacking) > 0, "hub.tenants."+s.name, fmt.Sprintf("For %s, %s.", strings.Join(lacking, ", "), s.reason))
	}
	return advice
}

var tenantSettings = []struct {
	name, reason string
	isSet        func(config.Tenant) bool
}{
	{
		"partialRefunds", "a payment can have only one refund",
		func(t config.Tenant) bool { return t.PartialRefunds },
	},
	{
		"reconciliation.compareSuspense", "no reconciliation checks the balances of the suspense accounts",
		func(t config.Tenant) bool { return t.Reconciliation.CompareSuspense },
	},
	{
		"reconciliation.maxExplained", "a statement's charge of any size is accepted",
		func(t config.Tenant) bool { return hasLimit(t.Reconciliation.MaxExplained) },
	},
	{
		"reconciliation.maxExplainedPerDay", "the sum of a day's charges has no limit",
		func(t config.Tenant) bool { return hasLimit(t.Reconciliation.MaxExplainedPerDay) },
	},
}

func hasLimit(m config.MaxExplained) bool { return len(m.Charge)+len(m.Interest)+len(m.Sweep) > 0 }
