//go:build integration || slow

package payments_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestOneOperatorCannotRemoveAStatementWithABreak(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--operations.fourEyes", "settle",
			"--hub.tenants", `[{id: greenbank, reconciliation: {maxExplained: {charge: {USD: "50.00"}}}}, bluebank]`)
		// run returns the first UUID that the command prints.
		run := func(want string, args ...string) string {
			t.Helper()
			_, out, errs := p.Command(args...)
			if !strings.Contains(out+errs, want) {
				t.Fatalf("%v prints %s%s, want %q", args, out, errs, want)
			}
			return regexp.MustCompile(`\w{8}(-\w{4}){3}-\w{12}`).FindString(out + errs)
		}
		send := func(want, account, commission string, flags ...string) string {
			t.Helper()
			file := filepath.Join(t.TempDir(), "bank.csv")
			content := "Account:," + account + "\nReference,Type,Amount,Direction,Currency\nC1,Commission," + commission + ",S,USD\n"
			if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
			day := time.Now().UTC().Format(time.DateOnly)
			return run(want, append([]string{"reconcile", "--tenant", "greenbank", "--date", day, "--statement", file, "--direction", "S=out"},
				flags...)...)
		}
		send("maxExplained does not allow", "1", "90000.00")
		held := send("payhub statement accept", "1", "9.00", "--replace")
		action := run("WAITING", "statement", "accept", held, "--reason", "corrected")
		run("90000.00", "break", "list", "--state", "OPEN")
		run("missing-in-hub 90000.00 USD", "action", "show", action)
		run("the statement is accepted", "action", "approve", action, "--reason", "agreed", "--by", "grace")
		run("CLEARED", "break", "list")

		send("to add the account 2", "2", "30.00", "--known-accounts-only")
		foreign := send("NEW ACCOUNT", "2", "30.00")
		for range 2 { // the id makes the second request a repeat
			run("the statement is withdrawn", "statement", "withdraw", foreign, "--reason", "not ours", "--by", "amina", "--id", "once")
		}
		run("withdrawn or replaced already", "statement", "withdraw", foreign, "--dry-run")
		run("withdrawn", "statement", "list")
	})
}
