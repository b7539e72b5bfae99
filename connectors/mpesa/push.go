package mpesa

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/providertext"
)

// PushRequest asks a customer to pay.
type PushRequest struct {
	TransactionID string // the payment's id; it stands in the callback URL
	Phone         string // digits with the country's code, such as 254708374149
	Amount        contract.Amount
	Reference     string // the account that is paid for, as the customer sees it; 12 characters count
	Note          string // 13 characters count
	CallbackURL   string // replaces the client's address for this push
}

// pushBody is the body of processrequest.
type pushBody struct {
	Shortcode   string `json:"BusinessShortCode"`
	Password    string
	Timestamp   string
	Type        string `json:"TransactionType"`
	Amount      string
	PartyA      string
	PartyB      string
	PhoneNumber string
	CallBackURL string
	Reference   string `json:"AccountReference"`
	Note        string `json:"TransactionDesc"`
}

var phone = regexp.MustCompile(`^[1-9][0-9]{9,14}$`)

// Push asks a customer's phone to pay. It must not be repeated unless the error is ErrNotSent or *sdk.Busy: then nothing was sent. Any
// other doubt is an Unknown answer without Accepted, and only the callback can tell what became of it.
func (c *Client) Push(ctx context.Context, r PushRequest) (Answer, error) {
	whole, refusal := shillings(r.Amount)
	number := strings.TrimPrefix(r.Phone, "+")
	switch {
	case refusal != nil:
		return *refusal, nil
	case !phone.MatchString(number):
		return refused(contract.CodeInvalidRequest, "the payer is not a phone number with a country code"), nil
	}
	timestamp, password := c.signed()
	body := pushBody{
		Shortcode: c.config.Shortcode, Password: password, Timestamp: timestamp, Type: "CustomerPayBillOnline", Amount: whole,
		PartyA: number, PartyB: c.config.Shortcode, PhoneNumber: number, CallBackURL: cmp.Or(r.CallbackURL, c.CallbackURL(r.TransactionID)),
		Reference: cut(r.Reference, 12), Note: cut(r.Note, 13),
	}
	if c.config.Till != "" {
		body.Type, body.PartyB = "CustomerBuyGoodsOnline", c.config.Till
	}
	if body.Reference == "" {
		body.Reference = cut(r.TransactionID, 12)
	}
	if body.Note == "" {
		body.Note = "Payment"
	}
	var said struct {
		CheckoutRequestID, ResponseDescription string
		ResponseCode                           digits
	}
	err := c.post(ctx, "/mpesa/stkpush/v1/processrequest", body, &said)
	fault, busy := (*Fault)(nil), (*sdk.Busy)(nil)
	switch {
	case errors.Is(err, ErrNotSent) || errors.As(err, &busy):
		return Answer{}, err
	case errors.As(err, &fault):
		if d, _ := fault.declined(); d.code != "" {
			reason := "M-PESA rejected the push with error code " + fault.Code + ": " + d.reason
			return refused(d.code, providertext.Append(reason, fault.Message)), nil
		}
		return doubtOf(err), nil
	case err != nil:
		return doubt(err.Error()), nil
	case said.ResponseCode != "0" || said.CheckoutRequestID == "":
		return doubtOf(&Fault{Status: http.StatusOK, Code: string(said.ResponseCode), Message: said.ResponseDescription}), nil
	}
	return Answer{Result: pending, Accepted: true, CheckoutRequestID: said.CheckoutRequestID}, nil
}

// shillings is an amount as Daraja takes it: whole Kenyan shillings. Cents are refused, never rounded.
func shillings(a contract.Amount) (whole string, refusal *Answer) {
	amount, err := money.Parse(a.Value, a.Currency)
	answer := refused(contract.CodeInvalidRequest, "M-PESA accepts only whole shillings, at least one")
	switch {
	case a.Currency != "KES":
		answer = refused(contract.CodeCurrencyMismatch, "M-PESA accepts Kenyan shillings (KES) only")
		return "", &answer
	case err != nil || amount.Minor <= 0 || amount.Minor%100 != 0:
		return "", &answer
	}
	return strconv.FormatInt(amount.Minor/100, 10), nil
}

// cut is the first n characters of a text.
func cut(text string, n int) string {
	if runes := []rune(text); len(runes) > n {
		return string(runes[:n])
	}
	return text
}
