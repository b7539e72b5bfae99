package config

import (
	"slices"
	"testing"
)

func documentWith(t *testing.T, settings string) Document {
	t.Helper()
	d, _, err := ParseDocument("file", []byte("hub.tenants: [{id: t, "+settings+"}]"))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestADiffHasOnlyTheEntriesThatChange(t *testing.T) {
	const a, b, c = "{name: a, process: p}", "{name: b, process: p}", "{name: b, process: q, most: 5}"
	for _, test := range []struct {
		before, after string
		want          []string
	}{
		{
			"grants: [" + a + "," + b + "," + c + "]", "grants: [" + c + "," + b + "]",
			[]string{`- t.grants.a/p.name is "a"`, `- t.grants.a/p.process is "p"`},
		},
		{
			"grants: [" + a + "," + c + "]", "grants: [{name: b, process: q, most: 6}," + a + "]",
			[]string{`- t.grants.b/q.most is "5"`, `+ t.grants.b/q.most is "6"`},
		},
		{
			"grants: [{process: p, payer: x}, {process: p, version: 1}]", "grants: [{process: p}, {process: p, version: 1, payer: x}]",
			[]string{`+ t.grants.p#2.payer is "x"`, `- t.grants.p.payer is "x"`},
		},
		{"routes: [{prefix: 1}, {prefix: 2}, {prefix: 3}]", "routes: [{prefix: 2}, {prefix: 3}]", []string{`- t.routes[0].prefix is "1"`}},
		{"routes: [{rails: [x, y]}]", "routes: [{rails: [w, x, y]}]", []string{`+ t.routes[0].rails[0] is "w"`}},
		{"routes: [{prefix: 1}, {prefix: 2}]", "routes: [{prefix: 2}, {prefix: 1}]", []string{
			`- t.routes[0].prefix is "1"`, `+ t.routes[0].prefix is "2"`, `- t.routes[1].prefix is "2"`, `+ t.routes[1].prefix is "1"`,
		}},
	} {
		before, after := documentWith(t, test.before), documentWith(t, test.after)
		stored := before.String() + after.String()
		if got := before.Diff(after, Kinds{}); !slices.Equal(got, test.want) || before.String()+after.String() != stored {
			t.Errorf("from %s to %s, the diff is %q, want %q", before, after, got, test.want)
		}
	}
}

// Nodes of two releases compare their fingerprints during an upgrade.
func TestAFingerprintKeepsThePathsOfTheRelease(t *testing.T) {
	d := documentWith(t, "grants: [{name: a, payees: [{id: x}]}]")
	want := Fingerprint(map[string]string{"t.id": "t", "t.grants[0].name": "a", "t.grants[0].payees.x.id": "x"})
	if got := d.Fingerprint(Kinds{}); got != want {
		t.Errorf("the fingerprint is %d, want %d", got, want)
	}
}
