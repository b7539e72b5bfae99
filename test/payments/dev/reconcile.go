package dev

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/ops"
)

// Report is the output of payhub reconcile.
type Report struct {
	ops.Reconciliation
	Breaks []ops.Break
}

// Command runs a payhub command against the process's HTTP API.
func (p *Process) Command(args ...string) (code int, stdout, stderr string) {
	var out, errs bytes.Buffer
	code = hub.Run(context.Background(), append(args, "--http-address", p.Addresses.HTTP), nil, &out, &errs)
	return code, out.String(), errs.String()
}

// Reconcile reconciles a tenant's current UTC day, with a statement unless that is empty, and checks the exit code.
func (p *Process) Reconcile(tenant, statement string, flags ...string) (r Report) {
	p.t.Helper()
	if statement != "" {
		file := filepath.Join(p.t.TempDir(), "statement.csv")
		if err := os.WriteFile(file, []byte(statement), 0o600); err != nil {
			p.t.Fatal(err)
		}
		flags = append(flags, "--statement", file)
	}
	code, out, errs := p.Command(append([]string{"reconcile", "--tenant", tenant, "--date", time.Now().UTC().Format(time.DateOnly), "-o", "json"}, flags...)...)
	if err := json.Unmarshal([]byte(out), &r); err != nil || code != min(len(r.Breaks), 1)*4 {
		p.t.Fatalf("reconcile %s: exit code %d\n%s%s", tenant, code, out, errs)
	}
	return r
}

// ExpectReconciled fails the test unless the tenant's day has payments, all of them final, and no break.
func (p *Process) ExpectReconciled(tenant, statement string, flags ...string) Report {
	p.t.Helper()
	r := p.Reconcile(tenant, statement, flags...)
	if r.State != ops.ReconciliationClean || r.Result.Payments == 0 || r.Result.InFlight > 0 || len(r.Result.Warnings) > 0 {
		p.t.Errorf("%s is not reconciled: %+v\n%+v", tenant, *r.Result, r.Breaks)
	}
	for _, t := range r.Result.Totals {
		if t.HubDebits != t.BooksDebits || t.HubCredits != t.BooksCredits {
			p.t.Errorf("the totals of %s differ: %+v", tenant, t)
		}
	}
	return r
}
