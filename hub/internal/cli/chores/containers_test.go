//go:build integration || slow

package chores

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/cli/install"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// installed writes an installation. Each program that would leave this machine prints its arguments, unless its mock exits first.
func installed(t *testing.T, target string, mocks map[string]string) (shell, install.Site, *strings.Builder) {
	o := install.Options{
		Target: target, Dir: t.TempDir(), Nodes: 3, Tenants: []string{"a"}, Postgres: "postgres://payhub@db.invalid/payhub", Image: "payhub:1",
		Namespace: "payments", Backups: "s3://backups?region=eu-west-1", Now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), Owner: "1:1",
		Users: install.Users{Operators: []string{"operator"}, Approvers: []string{"approver"}, Administrators: []string{"admin"}},
	}
	if target == install.Systemd {
		o.Hosts = []string{"a.invalid", "b.invalid", "c.invalid"}
	}
	made, err := install.Plan(o)
	must(t, err)
	must(t, install.Write(o.Dir, made.Files))
	folder, err := install.Open(o.Dir)
	must(t, err)
	site, err := folder.Site()
	must(t, err)
	bin, out := t.TempDir(), &strings.Builder{}
	for _, name := range []string{"chgrp", "docker", "helm", "kubectl", "runuser", "ssh"} {
		must(t, os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+mocks[name]+"\necho "+name+` "$@" >&2`), 0o700))
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	return shell{kit.Terminal{Err: out, Environ: os.Environ()}, o.Dir}, site, out
}

func expectMatch(t *testing.T, out *strings.Builder, want string) {
	t.Helper()
	if !regexp.MustCompile(want).MatchString(out.String()) {
		t.Errorf("got\n%swant %s", out, want)
	}
	out.Reset()
}

// test/production runs the targets local and systemd against real nodes.
func TestTheCommandsForCompose(t *testing.T) {
	sh, site, out := installed(t, install.Compose, nil)
	h, ctx := hosts{shell: sh, site: site}, t.Context()
	if m := site.Nodes[2]; m.Management != "127.0.0.1:9602" || m.HTTP != "127.0.0.1:8082" {
		t.Errorf("node 2 is %+v", m)
	}
	must(t, h.prepare(ctx, 1))
	must(t, h.control(ctx, verbRestart, 1))
	must(t, h.control(ctx, verbStop, 1))
	expectMatch(t, out, `^docker compose run .* node-1 config show --config /etc/payhub/payhub.yaml\n`+
		`docker compose up .*--force-recreate node-1\ndocker compose stop node-1\n$`)

	must(t, os.RemoveAll(sh.dir+"/data"))
	must(t, h.backup(ctx, 2, io.Discard, "replay", "--accept-loss=true"))
	expectMatch(t, out, `^docker compose run .*:/run/payhub-restore/audit.pub:ro node-2 backup replay --accept-loss=true `+
		`--identity /run/payhub-restore/offline/backup-key.txt --public-key /run/payhub-restore/audit.pub --config /etc/payhub/\S+\n$`)
	if !exists(sh.dir + "/data/node-2") {
		t.Error("Docker would create the data folder for root")
	}
}

func TestTheCommandsForHelm(t *testing.T) {
	sh, _, out := installed(t, install.Helm, map[string]string{
		"kubectl": `case "$3 $4" in
			"get pods") echo pod/job; exit ;;
			"get secrets") echo secret/revision; exit ;;
			"port-forward payhub-1") echo "Forwarding from 127.0.0.1:1 -> ${5#:}"; exec sleep 600 ;;
			port-forward*) echo "the pod is not found" >&2; exit 1 ;;
			esac`,
		"helm": `case $* in *" get "*) echo "replicas: 5"; exit ;; *--backup=8*) echo failed; exit 1 ;; esac; cat`,
	})
	k, ctx := &kubernetes{shell: sh, namespace: "payments", chart: "chart"}, t.Context()
	if ids, err := k.readNodes(ctx); err != nil || len(ids) != 5 {
		t.Errorf("the release has the nodes %v: %v", ids, err)
	}
	address, stop, err := k.connect(ctx, 1, apiListener)
	must(t, err)
	stop()
	if _, _, err := k.connect(ctx, 2, apiListener); address != "127.0.0.1:1" || err == nil || !strings.Contains(err.Error(), "not found") {
		t.Errorf("node 1 is at %s, and node 2: %v", address, err)
	}

	restore := func(ctx context.Context, flag string) error {
		return runner{out: io.Discard}.carryOut(ctx, k.planRestore([]string{flag}))
	}
	const cleanUp = `.* logs pod/job .*\n.* delete jobs .*\n.* delete secret .*\n`
	must(t, restore(ctx, "--backup=7"))
	expectMatch(t, out, `^`+cleanUp+`.* create secret .*\nreplicas: 5\nhelm .*restore.enabled=true .*replayFlags=\["--backup=7"\].*\n`+
		cleanUp+`replicas: 5\nhelm .*restore.enabled=false .*\n$`)
	if restore(ctx, "--backup=8") == nil {
		t.Error("a failed Job is not reported")
	}
	expectMatch(t, out, `create secret .*\nfailed\n`+cleanUp+`$`)
}
