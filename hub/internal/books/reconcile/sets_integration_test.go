//go:build integration || slow

package reconcile

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/payhub/payhub/internal/testkit/bankmodel"
)

func TestGeneratedBanksThatCorrectAndSettleAreCleanOnlyIfTheyAreRight(t *testing.T) {
	for bank := range *generatedBanks / 2 {
		for _, fault := range []string{"", faults[bank%len(faults)]} {
			random := rand.New(rand.NewPCG(2, uint64(bank)))
			payments, manners := bankmodel.DrawPayments(random), bankmodel.DrawManners(random)
			withRail(t, fmt.Sprint(bank, " ", fault), monday, func(p *payday) {
				for _, payment := range payments {
					p.move(payment.Receipt, payment.Cents)
				}
			}, func(t *testing.T, p *payday) {
				t.Logf("%+v", manners)
				format := bankmodel.Pick(random, "csv", "csv", "camt", "mt940")
				if p.tariff = usd(bankmodel.SettlementFee).Decimal(); format == "csv" {
					p.template = manners.Template()
				}
				p.giveAll(paginate(manners.Book(payments, random), fault, random), format, random)
				p.approveSuggestions()
				if found := p.findings(); (found == "") != (fault == "") {
					t.Fatalf("the findings are %q", found)
				}
				if fault == "" {
					p.expectCleanDays()
				}
			})
		}
	}
}
