package payments

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/payment/public"
)

// transferOrder is what transfer create was asked for.
type transferOrder struct {
	tenant, payeeTenant, payeeFSP, payer, payee, partyType, amount, currency, id string
	watch                                                                        bool
	wait                                                                         time.Duration
}

func transferCreateCommand(a *kit.App) *cobra.Command {
	var o transferOrder
	c := &cobra.Command{
		Use: "create", Short: "make a payment", Args: kit.NoArguments,
		Example: `  payhub payment create --payer 27710101999 --payee 27713803912 --amount 10.50 --currency USD
  payhub payment create --payer 27710101999 --payee 27713803912 --amount 10.50 --currency USD --watch   # follows it
  payhub payment create --payer 27710101999 --payee 27710100001 --payee-fsp greenbank --amount 5 --currency USD   # within greenbank`,
		RunE: func(c *cobra.Command, _ []string) error {
			for _, flag := range []string{"payer", "payee", "amount", "currency"} {
				if kit.FlagText(c, flag) == "" {
					return kit.Usage("payment create", "--"+flag+" is missing", kit.HelpHint(c))
				}
			}
			if o.id == "" {
				o.id = uuid.Must(uuid.NewV7()).String()
			}
			return createTransfer(c.Context(), a, o)
		},
	}
	f := c.Flags()
	f.StringVar(&o.tenant, "tenant", "greenbank", "the payer's tenant")
	f.StringVar(&o.payeeFSP, "payee-fsp", "", "the payee's tenant, rail or DFSP; default: the payer tenant's route or defaultPayee")
	f.StringVar(&o.payeeTenant, "payee-tenant", "", "the tenant whose ledger --watch shows for the payee; only --payee-fsp routes the payment")
	f.StringVar(&o.payer, "payer", "", "the payer's identifier")
	f.StringVar(&o.payee, "payee", "", "the payee's identifier")
	f.StringVar(&o.partyType, "party-type", "MSISDN", "identifier type of both parties: MSISDN, EMAIL, ACCOUNT_ID …")
	f.StringVar(&o.amount, "amount", "", "amount, such as 10.50")
	f.StringVar(&o.currency, "currency", "", "currency, such as USD")
	f.StringVar(&o.id, "id", "", "idempotency key of the payment; generated if empty")
	f.BoolVar(&o.watch, "watch", false, "follow the payment to its end and show its steps, and in dev both ledgers")
	f.DurationVar(&o.wait, "wait", 30*time.Second, "longest time to follow it")
	kit.SentAs(c, "payer", "from", "from.id")
	kit.SentAs(c, "payee", "to", "to.id")
	kit.SentAs(c, "payee-fsp", "to.institution")
	kit.SentAs(c, "party-type", "from.type", "to.type")
	return c
}

func createTransfer(ctx context.Context, a *kit.App, o transferOrder) error {
	o.payeeTenant = cmp.Or(o.payeeTenant, o.payeeFSP)
	watch := transferWatch{app: a, order: o}
	if o.watch {
		watch.ledgers(ctx, "before")
	}
	id, err := submitTransfer(ctx, a, o)
	if err != nil {
		return err
	}
	if o.watch {
		return watch.follow(ctx, id)
	}
	return a.Print(map[string]string{"transactionId": id, "correlationId": o.id}, func(w io.Writer) {
		fmt.Fprintf(w, "payment %s accepted (idempotency key %s)\n", id, o.id)
	})
}

// submitTransfer orders the payment at /v1, and returns its id.
func submitTransfer(ctx context.Context, a *kit.App, o transferOrder) (string, error) {
	var created public.Payment
	err := a.CallHTTP(ctx, "payment create", kit.HTTPCall{
		Method: http.MethodPost, Path: "/v1/payments",
		Header: map[string]string{"Platform-TenantId": o.tenant, "Idempotency-Key": o.id},
		Body: public.Order{
			From:   public.Party{Type: o.partyType, ID: o.payer},
			To:     public.Party{Type: o.partyType, ID: o.payee, Institution: o.payeeFSP},
			Amount: o.amount, Currency: o.currency,
		},
	}, &created)
	return created.ID, err
}
