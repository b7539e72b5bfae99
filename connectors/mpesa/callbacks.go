package mpesa

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

// Notification is a callback of M-PESA: it is about a push for a payment of a tenant. Code is what its URL ends with, see
// Client.Told. The outcome that it claims is not kept: only a query is believed.
type Notification struct {
	Tenant, TransactionID, Code string
	CheckoutRequestID           string
	// Receipt is the MpesaReceiptNumber, which customers quote and no query returns; empty if the callback has none.
	Receipt string
	// Amount is in shillings, as the callback has it; empty if it has none. No query returns it.
	Amount string
}

// ErrForeign means that a callback is none of ours: nobody but M-PESA is told the URLs, and each is for one payment.
var ErrForeign = errors.New("mpesa: the callback belongs to no push of this payment")

// CallbackURL is where M-PESA calls back about a payment.
func (c *Client) CallbackURL(transactionID string) string {
	return c.config.CallbackURL + "/" + url.PathEscape(c.config.Tenant) + "/" + url.PathEscape(transactionID) + "/" + c.code(transactionID)
}

// code is what nobody can guess who does not know the passkey.
func (c *Client) code(transactionID string) string {
	mac := hmac.New(sha256.New, []byte(c.config.Passkey))
	mac.Write([]byte(c.config.Tenant + "\x00" + transactionID))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:18])
}

// Told says whether the code is the one that M-PESA was told for a payment.
func (c *Client) Told(transactionID, code string) bool {
	return hmac.Equal([]byte(c.code(transactionID)), []byte(code))
}

// Callbacks receives what M-PESA POSTs to the URL that Push named: {prefix}/{tenant}/{transactionId}/{code}. take returns nil when
// what it was about is in the log, and only then M-PESA gets its 200; ErrForeign gives 403, any other error 503.
func Callbacks(prefix string, take func(context.Context, Notification) error) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST "+prefix+"/{tenant}/{transactionId}/{code}", func(w http.ResponseWriter, r *http.Request) {
		var body struct {
			Body struct {
				Callback struct {
					CheckoutRequestID string
					CallbackMetadata  metadata
				} `json:"stkCallback"`
			}
		}
		text, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxAnswer))
		id := ""
		if err == nil && json.Unmarshal(text, &body) == nil {
			id = body.Body.Callback.CheckoutRequestID
		}
		if id == "" || len(id) > 128 {
			answer(w, http.StatusBadRequest, 1, "the callback is about no push")
			return
		}
		items := body.Body.Callback.CallbackMetadata
		n := Notification{r.PathValue("tenant"), r.PathValue("transactionId"), r.PathValue("code"), id, items.receipt(), items.amount()}
		switch err := take(r.Context(), n); {
		case errors.Is(err, ErrForeign):
			answer(w, http.StatusForbidden, 1, "the callback belongs to no push")
		case err != nil:
			answer(w, http.StatusServiceUnavailable, 1, "the callback was not processed; retry")
		default:
			answer(w, http.StatusOK, 0, "Accepted")
		}
	})
	return mux
}

// metadata is what the callback of a paid push says about the payment.
type metadata struct {
	Item []struct {
		Name  string
		Value json.RawMessage
	}
}

var receiptNumber = regexp.MustCompile(`^\w{1,32}$`)

func (m metadata) receipt() string {
	for _, item := range m.Item {
		var number string
		_ = json.Unmarshal(item.Value, &number) // it then is no receipt number
		if item.Name == "MpesaReceiptNumber" && receiptNumber.MatchString(number) {
			return number
		}
	}
	return ""
}

func (m metadata) amount() string {
	for _, item := range m.Item {
		if item.Name == "Amount" && string(item.Value) != "null" {
			return strings.Trim(string(item.Value), `"`)
		}
	}
	return ""
}

func answer(w http.ResponseWriter, status, code int, words string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{"ResultCode": code, "ResultDesc": words}) // the caller is gone when this fails
}
