package doctor

import (
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
)

const (
	certificateNotice = 30 * 24 * time.Hour
	keyNotice         = 14 * 24 * time.Hour
	// peerNotice is shorter, because automatic renewals happen 30 days before the expiry.
	peerNotice = 14 * 24 * time.Hour
)

func (e *examination) access() {
	s := e.Config.Gateway.Security
	if s.Mode == "none" {
		e.find("access", Error, "Set gateway.security.mode to mtls or oidc, and assign gateway.security.roles.",
			"Clients are not authenticated: any local program can move money.")
	}
	if e.Config.Clustered() && !e.Config.Node.Security.On() && !e.Config.Node.EncryptedNetwork {
		e.find("node-tls", Warning, "Set node.security.cert, key and ca on every node, and restart the whole cluster.",
			"Traffic between nodes, which carries payments, is not encrypted.")
	}
}

// authority finds the ways in which money can move that was not meant to.
func (e *examination) authority() {
	if e.HasOtherLog {
		e.find("recovery", Error, "Shut all nodes down and restore, or see \"An engine that was set back\" in docs/guides/operate/backup.md.",
			"The hub is stopped, because its stores have records that its engine lacks. The nodes began empty, or their data was set back.")
	} else if e.AwaitsRecovery {
		e.find("recovery", Error, "Run payhub backup recover, as \"Restore\" in docs/guides/operate/backup.md describes.",
			"The cluster was restored from a backup. Earlier payments, batches and refunds wait for its recovery.")
	}
}

func (e *examination) approvals() {
	listed := e.Config.Operations.FourEyes
	const fix = "Remove operations.fourEyes, so that every action needs an approval."
	if len(listed) == 0 {
		e.find("maker-checker", Error, fix, "One operator can refund, decide and fund without an approval.")
		return
	}
	missing := slices.DeleteFunc(slices.Clone(e.OptionalActions), func(a string) bool { return slices.Contains(listed, a) })
	if len(missing) > 0 {
		e.find("maker-checker", Warning, fix, "These actions are not listed as needing an approval: %s.", strings.Join(missing, ", "))
	}
	approves := func(b config.RoleBinding) bool { return b.Role == "approver" }
	if !slices.ContainsFunc(e.Config.Gateway.Security.Roles, approves) && len(e.Config.Operations.Operators) < 2 {
		e.find("maker-checker", Warning, "Assign the role approver in gateway.security.roles.", "No user can approve an action.")
	}
}

func (e *examination) keys() {
	tenants := e.Config.TenantIDs()
	for _, k := range e.Keys {
		replaces := func(other Key) bool { return other.Name == k.Name && other.Expires.After(k.Expires) }
		if slices.ContainsFunc(e.Keys, replaces) {
			continue
		}
		if k.Expires.Sub(e.Now) < keyNotice {
			e.find("api-keys", Warning, "Run payhub apikey rotate "+k.Name+", or revoke the key.",
				"The API key of %s is valid only until %s.", k.Name, k.Expires.Format(time.DateOnly))
		}
		if k.Owner == "" && (k.Role == "deployer" || k.Role == "administrator") {
			e.find("api-keys", Warning, "Revoke the key, and create it again with --owner.",
				"The %s key of %s has no owner, so its holder can approve what it requests.", k.Role, k.Name)
		}
		for _, id := range k.Tenants {
			if len(tenants) > 0 && !slices.Contains(tenants, id) {
				e.find("api-keys", Warning, "Revoke the key, and create it again with a tenant of hub.tenants.",
					"The API key of %s names the unknown tenant %q, and is rejected.", k.Name, id)
			}
		}
	}
}

func (e *examination) certificates() {
	for _, c := range e.Certificates {
		level := Warning
		if !c.Expires.After(e.Now) {
			level = Error
		}
		if c.Expires.Sub(e.Now) < certificateNotice {
			e.find("certificates", level, "Run payhub rotate certificates, or overwrite the file with a new certificate; payhub reloads it.",
				"A certificate in %s is valid only until %s.", c.Setting, c.Expires.Format(time.DateOnly))
		}
	}
}

func (e *examination) masking() {
	m := e.Config.Mask
	if m.Mode == "off" {
		e.find("masking", Warning, "Set mask.mode to on, and mask: false only on the exporters that need clear data.",
			"Exporters write personal data in clear by default.")
	}
}

// retention finds personal data that is kept for ever.
func (e *examination) retention() {
	if o := e.Config.Operations; o.Store != "none" && o.Retention == 0 {
		e.find("retention", Warning, "Set operations.retention to the period that your law requires, such as 87600h.",
			"The operations store keeps payments, events and statements with their personal data for ever.")
	}
	if b := e.Config.Backup; e.Config.HasRole("engine") && b.Store != "" && b.Retention == 0 {
		e.find("retention", Warning, "Set backup.retention, for example to 168h.", "Backups hold personal data and are kept for ever.")
	}
	if b := e.Config.Backup; e.Config.HasRole("engine") && b.ArchivesLog() && b.ArchiveRetention == 0 {
		e.find("retention", Warning, "Set backup.archiveRetention, for example to that of the operations store.",
			"The log's archive holds personal data and is kept for ever.")
	}
}

func (e *examination) outbound() {
	if e.Config.HasRole("connectors") && slices.Contains(e.Config.Connectors.HTTP.Hosts, "*") {
		e.find("outbound", Warning, "List the allowed hosts in connectors.http.hosts.", "A deployed model may call any host.")
	}
}
