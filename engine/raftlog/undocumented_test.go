package raftlog

import (
	"os"
	"strings"
	"testing"
)

func TestRaftVersionIsTheReviewedOne(t *testing.T) {
	const reviewed = "github.com/hashicorp/raft v1.8.0\n"
	module, err := os.ReadFile("../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(module), reviewed) {
		t.Errorf("go.mod no longer requires %q: check undocumented.go against the new source, run make slow, then update this test", reviewed)
	}
}
