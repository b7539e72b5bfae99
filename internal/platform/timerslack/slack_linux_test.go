package timerslack

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestTheSlackIsNotTheDefault(t *testing.T) {
	slack, err := os.ReadFile(fmt.Sprintf("/proc/%d/timerslack_ns", os.Getpid()))
	if err != nil || strings.TrimSpace(string(slack)) == "50000" {
		t.Errorf("the slack is %q ns, %v", slack, err)
	}
}
