package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestConnectorCommandLines(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	job, typeless := write("job.json", `{"type":"x","variables":{}}`), write("typeless.json", `{}`)
	half := filepath.Dir(write("half/connector.json", `{"jobType":"x"}`))
	mute := filepath.Dir(write("mute/connector.json", `{"jobType":"x","variables":{},"command":["true"]}`))
	keyless := filepath.Dir(write("keyless/connector.json", `{"jobType":"x","variables":{},"command":["true"],"target":{"send":{"method":"POST","path":"/a"}}}`))
	reading := filepath.Dir(write("reading/connector.json", `{"jobType":"x","variables":{},"command":["true"],"target":{"read":{"method":"GET","path":"/a"},"done":{}}}`))
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"connector test " + keyless, 2, "target: a protocol needs send and ask"},
		{"connector new Acme", 2, `"Acme" is not a valid name`},
		{"connector new acme --dir " + dir, 2, "is not empty"},
		{"connector new acme --dir " + dir + "/new --replace " + dir, 2, "is not a checkout of payhub"},
		{"connector new acme --language cobol", 2, "use one of go, java, python, typescript"},
		{"connector new acme --language java --module acme", 2, "for Go only"},
		{"connector new acme --type a<b", 2, "invalid job type"},
		{"connector new acme --language python --dir " + dir + "/python", 0, "edit connector.py"},
		{"connector test " + reading, 2, "readOnly needs a target with read"},
		{"connector new", 2, "takes one name"},
		{"connector test " + dir + "/none", 2, "payhub connector new makes one"},
		{"connector test " + half, 2, "jobType, variables and command are needed"},
		{"connector test " + half + " --row x", 2, "the rows are: duplicate delivery, "},
		{"connector test " + mute, 1, "the connector could not be started"},
		{"connector try", 2, "--job is missing"},
		{"connector try --job " + dir + "/none.json", 2, "none.json"},
		{"connector try --job " + typeless, 2, "type is missing"},
		{"connector try --job " + job + " --dir " + mute, 1, "ended before it was ready"},
		{"connector try --job " + job + " --handler nobody", 2, "the connectors are: "},
		{"connector describe", 2, "takes a folder and names of connectors"},
		{"connector describe " + dir + " nobody", 2, `there is no connector "nobody"`},
		{"connector run", 2, "takes names of connectors"},
		{"connector run nobody", 2, `there is no connector "nobody"`},
	} {
		r := payhub(nil, strings.Fields(c.args)...)
		if r.code != c.code || !strings.Contains(r.out+r.err, c.want) {
			t.Errorf("payhub %s: exit code %d, want %d; output:\n%s%s\nwant in it: %s", c.args, r.code, c.code, r.out, r.err, c.want)
		}
	}
}
