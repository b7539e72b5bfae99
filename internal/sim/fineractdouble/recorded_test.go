//go:build integration || slow

package fineractdouble_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// Each script is a sequence of commands on one account, with the errors that Fineract 1.10.1 was recorded to respond with. A line
// is a command of the savings API, or action, role, transfer code, amount and the error code without its prefix "error.msg.".
var recorded = map[string]string{
	"repeats under new keys": `
		PREPARE PAYER r 1.00
		PREPARE PAYER r 1.00 interop.transfer.already.committed
		CREATE PAYER r 2.00 interop.onhold.transfer.missing
		RELEASE PAYER r 1.00
		RELEASE PAYER r 1.00 interop.onhold.transfer.missing
		CREATE PAYER r 1.00
		CREATE PAYER r 1.00 interop.transfer.already.on.hold
		RELEASE PAYER r 1.00 interop.onhold.transfer.missing
		CREATE PAYER none 1.00 interop.onhold.transfer.missing
		PREPARE PAYER big 1000.00 savingsaccount.transaction.insufficient.account.balance`,
	"blocked": `
		block
		PREPARE PAYER h 1.00
		CREATE PAYER h 1.00 saving.account.blocked.transaction.not.allowed
		RELEASE PAYER h 1.00
		CREATE PAYEE c 1.00 saving.account.blocked.transaction.not.allowed`,
	"blocked for debits": `
		blockDebit
		PREPARE PAYER h 1.00
		CREATE PAYER h 1.00 savings.account.debit.transaction.not.allowed
		RELEASE PAYER h 1.00
		CREATE PAYEE c 1.00`,
	"blocked for credits": `
		blockCredit
		PREPARE PAYER h 1.00
		CREATE PAYER h 1.00
		CREATE PAYEE c 1.00 savings.account.credit.transaction.not.allowed`,
}

func TestTransfersRespondAsRecorded(t *testing.T) {
	for name, script := range recorded {
		t.Run(name, func(t *testing.T) {
			b := newBank(t, fineractdouble.Options{SwappedCodes: true})
			for line := range strings.Lines(strings.TrimSpace(script)) {
				words := strings.Fields(line)
				if len(words) == 1 {
					b.send("POST", "/savingsaccounts/1?command="+words[0], "", map[string]any{})
					continue
				}
				status, code := b.transfer(words[0], words[1], "alice", words[2], words[3])
				if want := strings.Join(words[4:], ""); (status == 200) != (want == "") || want != "" && code != "error.msg."+want {
					t.Errorf("%s: got %d %s", words, status, code)
				}
			}
		})
	}
}
