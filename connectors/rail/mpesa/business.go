package mpesa

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/plaintext"
)

// partyBusiness is the type of a till, and of a paybill, whose account number is the party's SubID.
const partyBusiness = "BUSINESS"

var businessForm = rail.PartyForm{Type: partyBusiness, Pattern: `[0-9]{5,8}`, Hint: "a till or paybill number of 5 to 8 digits"}

var (
	businessNumber = regexp.MustCompile(`^` + businessForm.Pattern + `$`)
	// An account number that was cut or cleaned would pay another customer's bill.
	billAccount = regexp.MustCompile(`^[ -~]{0,13}$`)
)

func paysBusiness(op rail.Operation) bool { return op.Party.Type == partyBusiness && !isReversal(op) }

// payBusiness pays from the shortcode's working account. The request has no idempotency key, so it is never repeated.
func (r *Rail) payBusiness(ctx context.Context, op rail.Operation) rail.Result {
	switch {
	case !r.settings.B2B:
		return rejected(contract.CodeUnsupported, "the rail pays tills and paybills only with b2b: true")
	case !businessNumber.MatchString(op.Party.ID):
		return rejected(contract.CodePartyNotFound, "the payee is not "+businessForm.Hint)
	case !billAccount.MatchString(op.Party.SubID):
		return rejected(contract.CodeInvalidRequest, "a paybill's account number has at most 13 ASCII characters")
	}
	body := r.command("BusinessBuyGoods", op.CallbackURL, resultPath)
	if op.Party.SubID != "" {
		body["CommandID"] = "BusinessPayBill"
	}
	body["AccountReference"] = cmp.Or(op.Party.SubID, rail.ShortReference(op.Reference)[:13])
	body["PartyA"], body["PartyB"] = r.settings.Shortcode, op.Party.ID
	body["SenderIdentifierType"], body["RecieverIdentifierType"] = "4", "4"
	body["Amount"] = strconv.FormatInt(op.Amount.Minor/100, 10)
	body["Remarks"] = cmp.Or(plaintext.Of(op.Description, maxRemarks), "Payment")
	ack, err := r.request(ctx, "/mpesa/b2b/v1/paymentrequest", body)
	return acknowledged(ack.OriginatorConversationID, err)
}

// ofBusiness adapts the result of a failed payout to a till or a paybill. Those draw on another account and need other roles than
// payouts to phones, and some codes may concern the payee's shortcode. So a failure holds back no other payout.
func ofBusiness(op rail.Operation, failed rail.Result) rail.Result {
	switch failed.Scope {
	case rail.ScopeAmount:
		const reason = "the shortcode's working account has insufficient funds"
		if op.Halts < maxDeclines {
			return halted(rail.ScopeOperation, reason)
		}
		return rejected(contract.CodeOther, reason)
	case rail.ScopeKind:
		return rejected(contract.CodeOther, failed.Reason+", or the payee's shortcode does not take this payment")
	}
	return failed
}

// withCharge adds the charge of a payment to a business, which is a bare amount or has the form name|KES|amount. A till has none.
// An invalid charge holds up no outcome, because charges are posted to no account.
func withCharge(op rail.Operation, message result, done rail.Result) rail.Result {
	text := message.parameter("DebitPartyCharges")
	if text == "" || !paysBusiness(op) {
		return done
	}
	amount := text
	if fields := strings.Split(text, "|"); len(fields) == 3 && fields[1] == "KES" {
		amount = fields[2]
	}
	charge, err := shillings(amount)
	if err != nil || charge.Minor < 0 {
		done.Reason = cmp.Or(done.Reason, fmt.Sprintf("the charge %.64q is left out, because it is not one amount of KES", text))
		return done
	}
	done.Charge = charge
	return done
}
