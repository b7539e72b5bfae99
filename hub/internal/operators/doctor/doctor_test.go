package doctor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/platform/periodic"
)

var now = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func healthy() Facts {
	daily := tenant.Reconciliation{Daily: "02:00"}
	c := &config.Config{
		Roles: []string{"engine", "gateway", "hub", "connectors"}, Engine: config.Engine{ClusterSize: 3},
		Node:       config.Peer{Security: netconf.Certificates{Cert: "node.crt"}},
		Gateway:    config.Gateway{Security: config.Security{Mode: "mtls", Roles: []config.RoleBinding{{Role: "approver"}}}},
		Operations: config.Operations{Store: "postgres://db", FourEyes: []string{"refund", "engine"}, Retention: time.Hour},
		Backup:     config.Backup{Store: "/backups", Interval: time.Hour, Retention: time.Hour, Recipients: []string{"age1"}},
		Mask:       config.Mask{Mode: "on"},
		Connectors: config.Connectors{HTTP: config.REST{Hosts: []string{"api.example"}}},
		Hub: config.Hub{
			Tenants: []tenant.Tenant{
				{ID: "a", DefaultPayee: "b", Reconciliation: daily},
				{ID: "b", DefaultPayee: "a", Reconciliation: daily},
			},
		},
	}
	return Facts{
		Config: c, Now: now, Replicas: 3, DataFormat: 3, NewestFormat: 3,
		OptionalActions: []string{"refund"},
		Exporters:       []Exporter{{ID: "audit", Status: "ENABLED", Audits: true, Rebuilds: true}},
		Certificates:    []Certificate{{"node.security.cert", now.AddDate(0, 2, 0)}},
		Keys:            []Key{{Name: "shop", Tenants: []string{"a"}, Expires: now.AddDate(0, 1, 0)}, {Name: "shop", Expires: now}},
		Ledgers:         []Ledger{{Tenant: "a", Fsync: "on", SynchronousCommit: "on", SynchronousStandby: "*", Standbys: 1}},
		Backup:          &Backup{Newest: now.Add(-time.Hour)},
		Reconciliations: []Reconciliation{{Tenant: "a", Last: now.Add(-25 * time.Hour)}, {Tenant: "b"}},
	}
}

func archived(since, until time.Time) func(*Facts) {
	return func(f *Facts) {
		f.Config.Backup.Archive, f.Config.Backup.ArchiveRetention = "log", time.Hour
		f.Backup.ArchivedSince, f.Backup.ArchivedUntil = since, until
	}
}

func TestEachFaultGivesOneFindingWithAFix(t *testing.T) {
	if found := Examine(healthy()); len(found) > 0 {
		t.Fatalf("a healthy installation: %v", found)
	}
	for want, harm := range map[string]func(*Facts){
		"error access: Clients are not":                              func(f *Facts) { f.Config.Gateway.Security.Mode = "none" },
		"warning retention: The operations":                          func(f *Facts) { f.Config.Operations.Retention = 0 },
		"warning retention: Backups":                                 func(f *Facts) { f.Config.Backup.Retention = 0 },
		"error recovery":                                             func(f *Facts) { f.AwaitsRecovery = true },
		"warning node-tls":                                           func(f *Facts) { f.Config.Node = config.Peer{} },
		"error maker-checker":                                        func(f *Facts) { f.Config.Operations.FourEyes = nil },
		"warning maker-checker: These":                               func(f *Facts) { f.Config.Operations.FourEyes = []string{"engine"} },
		"warning maker-checker: No user":                             func(f *Facts) { f.Config.Gateway.Security.Roles[0].Role = "operator" },
		"warning api-keys: The API key of shop is":                   func(f *Facts) { f.Keys = f.Keys[1:] },
		"warning api-keys: The API key of shop na":                   func(f *Facts) { f.Keys[0].Tenants = []string{"typo"} },
		"warning api-keys: The deployer key":                         func(f *Facts) { f.Keys[0].Role = "deployer" },
		"warning certificates":                                       func(f *Facts) { f.Certificates[0].Expires = now.AddDate(0, 0, 29) },
		"error certificates":                                         func(f *Facts) { f.Certificates[0].Expires = now },
		"warning masking: Exporters":                                 func(f *Facts) { f.Config.Mask.Mode = "off" },
		"warning outbound: A deployed":                               func(f *Facts) { f.Config.Connectors.HTTP.Hosts = []string{"*"} },
		"error replication":                                          func(f *Facts) { f.Replicas = 2 },
		"warning data-format":                                        func(f *Facts) { f.DataFormat = 2 },
		"error operations-store":                                     func(f *Facts) { f.Config.Operations.Store = "none" },
		"warning exporters":                                          func(f *Facts) { f.Exporters[0].Status = "PAUSED" },
		"error exporters":                                            func(f *Facts) { f.Exporters[0].Status = "DISABLED" },
		"error audit":                                                func(f *Facts) { f.Exporters[0].Audits = false },
		"warning recovery":                                           func(f *Facts) { f.Exporters[0].Rebuilds = false },
		"error backup: No backups":                                   func(f *Facts) { f.Config.Backup = config.Backup{} },
		"warning backup: Backups are not":                            func(f *Facts) { f.Config.Backup.Interval = 0 },
		"warning backup: Backups hold":                               func(f *Facts) { f.Config.Backup.Recipients = nil },
		"error backup: There is no":                                  func(f *Facts) { f.Backup = &Backup{} },
		"error backup: The newest":                                   func(f *Facts) { f.Backup.Newest = now.Add(-3 * time.Hour) },
		`error ledger: The database of the ledger of "a" confirms`:   func(f *Facts) { f.Ledgers[0].Fsync = "off" },
		`error ledger: The database of the ledger of "a" replicates`: func(f *Facts) { f.Ledgers[0].SynchronousStandby = "" },
		`warning reconciliation: The tenant "a" was last`:            func(f *Facts) { f.Reconciliations[0].Last = now.AddDate(0, 0, -3) },
		"warning reconciliation: The last":                           func(f *Facts) { f.Reconciliations[0].Failure = "down" },
		"error reconciliation":                                       func(f *Facts) { f.Reconciliations[0].OpenBreaks = 2 },
		"warning hub-key":                                            func(f *Facts) { f.Config.Hub.Peers = []map[string]any{{}} },
		`error ledger: The tenant "a" uses the ledger of "b"`: func(f *Facts) {
			f.Ledgers[0].Owner, f.Ledgers[0].StoredOwner = "a", "b"
		},
		`error ledger: The ledgers of "a" and "c" are copies`: func(f *Facts) {
			f.Ledgers[0].Identity, f.Ledgers[0].Owner = "id", "a"
			f.Ledgers = append(f.Ledgers, f.Ledgers[0], f.Ledgers[0])
			f.Ledgers[1].Tenant = "b" // it declares that it shares the ledger
			f.Ledgers[2].Tenant, f.Ledgers[2].Owner = "c", "c"
		},
		"warning connections: Under load, payhub opens up to 321 connections": func(f *Facts) {
			f.Nodes, f.Databases = 3, []Database{{PerNode: 107, Available: 97}, {PerNode: 32, Available: 97}}
		},
		"warning periodic-jobs: The job archive-packing is overdue: full": func(f *Facts) {
			f.Reported = OverdueJobs([]periodic.Status{
				{Job: periodic.BackupExpiry}, {Job: periodic.ArchivePacking, IsOverdue: true, Failure: "full"},
			})
		},

		"error archive: The log's archive is empty":       archived(time.Time{}, time.Time{}),
		"error archive: The log's archive is 2m0s behind": archived(time.Time{}, now.Add(-2*time.Minute)),
		"error archive: The log's archive has a gap":      archived(now.Add(-time.Minute), now),
	} {
		f := healthy()
		harm(&f)
		found := Examine(f)
		if len(found) != 1 || found[0].Fix == "" ||
			!strings.HasPrefix(fmt.Sprintf("%s %s: %s", found[0].Level, found[0].Check, found[0].Problem), want) {
			t.Errorf("want %q, got %v", want, found)
		}
	}
}

func TestErrorsComeFirst(t *testing.T) {
	f := healthy()
	f.Reported, f.Replicas = []Finding{{Check: "cluster", Level: Warning}}, 1
	if found := Examine(f); len(found) != 2 || found[0].Check != "replication" {
		t.Errorf("got %v", found)
	}
}
