package cli

import (
	"runtime/debug"
	"strings"
	"testing"
)

func TestHelpListsOnlyOwnFlags(t *testing.T) {
	for _, c := range []struct{ line, has, lacks string }{
		{"lint --help", "--dfsp", "--cert"},
		{"dev --help", "--temporary", "--engine.partitions"},
		{"config show --help", "--engine.partitions", "--cert "},
		{"--help", "payhub help all", "rebalance"},
		{"help", "payhub help all", "rebalance"},
		{"help all", "--cert", "Global flags"},
		{"help all", "rebalance", "Everyday"},
		{"help batch list", "--state", "Everyday"},
		{"--version", "payhub version " + version, "unknown"},
		{"flow list", "payment-between-accounts", "Usage"},
	} {
		if r := payhub(nil, strings.Fields(c.line)...); r.code != 0 || !strings.Contains(r.out, c.has) || strings.Contains(r.out, c.lacks) {
			t.Errorf("%s: want %q without %q, got %+v", c.line, c.has, c.lacks, r)
		}
	}
}

func TestVersionComesFromThePayhubModule(t *testing.T) {
	const module = "github.com/payhub/payhub"
	custom := debug.Module{Path: "example.org/hub", Version: "v9.0.0"}
	for _, c := range []struct {
		info debug.BuildInfo
		want string
	}{
		{debug.BuildInfo{Main: debug.Module{Path: module, Version: "v1.2.3"}}, "v1.2.3"},
		{debug.BuildInfo{Main: debug.Module{Path: module, Version: "(devel)"}}, "devel"},
		{debug.BuildInfo{Main: custom, Deps: []*debug.Module{{Path: module, Version: "v1.1.0"}}}, "v1.1.0"},
		{debug.BuildInfo{Main: custom, Deps: []*debug.Module{{Path: module, Version: "v0.0.0", Replace: &debug.Module{Path: "../payhub"}}}}, "devel"},
	} {
		if got := builtVersion(&c.info, true); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
