//go:build integration || slow

package scenarios_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// A person works on an orphan with commands.
func TestCommands(t *testing.T) { hubtest.Test(t, testCommands) }

func testCommands(t *testing.T) {
	s := one(t)
	m := s.pay("PT1M", "release").callback("COMMITTED")
	m.Aliases, m.Key, m.PatienceSeconds = nil, "nobody", 0
	orphan := s.becomes(s.deliver(m).Instance, contract.InboxOrphaned)
	s.listed(orphan.Key)
	run := func(code int, want string, args ...string) {
		t.Helper()
		got := dev.Run(t, nil, append(args, "--http-address", s.Addresses.HTTP)...)
		if got.Code != code || !strings.Contains(got.Out+got.Err, want) {
			t.Errorf("%v: exit code %d, want %d with %q\n%s%s", args, got.Code, code, want, got.Out, got.Err)
		}
	}
	run(0, orphan.Key, "inbox", "list", "--open", "true")
	run(0, `"outcome": "orphaned"`, "inbox", "list", "--outcome", "orphaned", "-o", "json")
	run(1, "one of", "inbox", "list", "--outcome", "lost")
	run(0, "no hub has a payment that matches it", "inbox", "show", orphan.Key)
	run(1, "was not found", "inbox", "show", "unknown")
	run(2, "--reason is missing", "inbox", "dismiss", orphan.Key)
	run(1, "no subscription matches", "inbox", "attach", orphan.Key, "--target", "elsewhere", "--by", "grace", "--reason", "perhaps")
	run(0, "dismissed", "inbox", "dismiss", orphan.Key, "--by", "grace", "--reason", "a test of the switch")
	run(1, "is not in the exception queue", "inbox", "dismiss", orphan.Key, "--by", "grace", "--reason", "again")
	s.eventually("what was done is shown", func() (string, bool) {
		got := dev.Run(t, nil, "inbox", "show", orphan.Key, "--http-address", s.Addresses.HTTP)
		return got.Out, strings.Contains(got.Out, "a test of the switch") && strings.Contains(got.Out, "grace")
	})
	key := dev.Run(t, nil, "inbox", "key", "--data", s.data)
	if !strings.Contains(s.peer("x"), strings.TrimSpace(key.Out)) || key.Code != 0 {
		t.Errorf("%+v is not in %s", key, s.peer("x"))
	}
}
