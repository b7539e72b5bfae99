package mpesa

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/providertext"
)

const (
	maxBody = 64 << 10
	// validationTimeout leaves time to respond within M-PESA's 8 seconds.
	validationTimeout = 5 * time.Second
)

// Listen implements rail.Listener.
func (r *Rail) Listen(hub rail.Hub) http.Handler {
	r.hub = hub
	mux := http.NewServeMux()
	if r.settings.C2B {
		mux.HandleFunc("POST /validation", r.validate)
		mux.HandleFunc("POST /confirmation", r.confirm)
	}
	mux.HandleFunc("POST /balance", r.takeBalance)
	mux.HandleFunc("POST /"+timeoutPath, func(w http.ResponseWriter, _ *http.Request) { respond(w, http.StatusOK, "0", "Accepted") })
	return http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if !r.sources.admit(request) {
			respond(w, http.StatusForbidden, "C2B00016", "the request came from outside the rail's sources")
			return
		}
		request.Body = http.MaxBytesReader(w, request.Body, maxBody)
		mux.ServeHTTP(w, request)
	})
}

func respond(w http.ResponseWriter, status int, code, description string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]string{"ResultCode": code, "ResultDesc": description}) // the caller is gone if this fails
}

func incoming(receipt, phone, account, amount scalar.Text) (rail.Incoming, error) {
	arrived, err := shillings(string(amount))
	if err != nil || !arrived.IsPositive() || receipt == "" {
		return rail.Incoming{}, fmt.Errorf("the payment %.32q has no receipt number or no valid amount", receipt)
	}
	payer := contract.Party{Type: "MSISDN", ID: string(phone)}
	return rail.Incoming{ProviderReference: string(receipt), Payer: payer, Account: string(account), Amount: arrived}, nil
}

func readIncoming(request *http.Request) (rail.Incoming, error) {
	var m struct{ TransID, MSISDN, BillRefNumber, TransAmount, TransTime, FirstName, MiddleName, LastName scalar.Text }
	if err := json.NewDecoder(request.Body).Decode(&m); err != nil {
		return rail.Incoming{}, errors.New("the body is not a payment in JSON")
	}
	payment, err := incoming(m.TransID, m.MSISDN, m.BillRefNumber, m.TransAmount)
	payment.PaidAt = inNairobi("20060102150405", string(m.TransTime))
	payment.PayerName = strings.Join(strings.Fields(string(m.FirstName+" "+m.MiddleName+" "+m.LastName)), " ")
	return payment, err
}

// validate responds before the money moves. The payment may never be confirmed, so nothing is stored.
func (r *Rail) validate(w http.ResponseWriter, request *http.Request) {
	ctx, cancel := context.WithTimeout(request.Context(), validationTimeout)
	defer cancel()
	payment, err := readIncoming(request)
	switch {
	case err != nil:
		respond(w, http.StatusOK, "C2B00016", "Rejected")
	case !r.hub.Accepts(ctx, payment):
		respond(w, http.StatusOK, "C2B00012", "Rejected")
	default:
		respond(w, http.StatusOK, "0", "Accepted")
	}
}

// confirm stores a payment whose money has moved. It may come without a validation, and more than once.
func (r *Rail) confirm(w http.ResponseWriter, request *http.Request) {
	payment, err := readIncoming(request)
	if err != nil {
		respond(w, http.StatusBadRequest, "C2B00016", err.Error())
		return
	}
	payment.Unverified = !r.settings.trustsConfirmations()
	if r.hub.Receive(request.Context(), payment) != nil {
		respond(w, http.StatusServiceUnavailable, "C2B00016", "the payment was not stored")
		return
	}
	respond(w, http.StatusOK, "0", "Success")
}

var forbiddenInURL = regexp.MustCompile(`(?i)m-?pesa|safaricom|exe|cmd|sql|query`)

// Register implements rail.Registrar. In production M-PESA takes one registration of a shortcode.
func (r *Rail) Register(ctx context.Context) error {
	if !r.settings.C2B || r.hub == nil || r.hub.URL() == "" {
		return errors.New("the rail needs c2b and incomingKeys, and the hub needs callbacks.url")
	}
	address := r.hub.URL()
	if word := forbiddenInURL.FindString(address); word != "" {
		return fmt.Errorf("M-PESA rejects an address that contains %q: change callbacks.url or the first of incomingKeys", word)
	}
	var errs []error
	var response struct{ ResponseCode, ResponseDescription scalar.Text }
	err := r.client.Post(ctx, "/mpesa/c2b/"+r.settings.C2BVersion+"/registerurl", map[string]string{
		"ShortCode": r.settings.Shortcode, "ResponseType": r.settings.ResponseType,
		"ValidationURL": address + "/validation", "ConfirmationURL": address + "/confirmation",
	}, &response)
	accepted := response.ResponseCode != "" && strings.Trim(string(response.ResponseCode), "0") == "" ||
		strings.EqualFold(string(response.ResponseDescription), "success") // some responses have no code
	if err != nil {
		errs = append(errs, fmt.Errorf("registration: %s", failure(err).Reason))
	} else if !accepted {
		errs = append(errs, fmt.Errorf("registration: %w", unlistedResponse(response.ResponseCode, response.ResponseDescription)))
	}
	if r.settings.NominatedNumber == "" {
		return errors.Join(errs...)
	}
	err = r.client.Post(ctx, "/pulltransactions/v1/register", map[string]string{
		"ShortCode": r.settings.Shortcode, "RequestType": "Pull", "NominatedNumber": r.settings.NominatedNumber,
		"CallBackURL": address + "/" + timeoutPath,
	}, &response)
	if err != nil {
		errs = append(errs, fmt.Errorf("registration for pulls: %s", failure(err).Reason))
	}
	return errors.Join(errs...)
}

func unlistedResponse(code, description scalar.Text) error {
	return providertext.Wrap(fmt.Errorf("M-PESA returned the response code %.32q", code), string(description))
}

var nairobi = time.FixedZone("EAT", 3*60*60)

// inNairobi returns the zero time if it cannot read a text.
func inNairobi(layout, text string) time.Time {
	at, _ := time.ParseInLocation(layout, text, nairobi)
	return at
}

// Balance implements rail.BalanceReader.
func (r *Rail) Balance(ctx context.Context) (money.Amount, rail.Result) {
	if r.settings.Initiator == "" || r.hub == nil || r.hub.URL() == "" || r.credentialRejected.Load() {
		return money.Amount{}, rail.Result{State: rail.None}
	}
	body := r.command("AccountBalance", r.hub.URL(), "balance")
	body["PartyA"], body["IdentifierType"] = r.settings.Shortcode, "4"
	if _, err := r.request(limit.Patient(ctx), "/mpesa/accountbalance/v1/query", body); err != nil {
		return money.Amount{}, rail.Result{Reason: failure(err).Reason}
	}
	return money.Amount{}, rail.Result{State: rail.Pending}
}

// takeBalance reads accounts in the form name|currency|current|available|…, joined by &. Payouts draw on the utility account.
func (r *Rail) takeBalance(w http.ResponseWriter, request *http.Request) {
	var message result
	_ = json.NewDecoder(request.Body).Decode(&message) // it then has no account
	if code := string(message.Result.ResultCode); isCredentialFailure(code) {
		r.credentialRejected.Store(true)
		r.hub.Halt(request.Context(), message.explain(payoutResults[code].Reason))
	}
	for account := range strings.SplitSeq(message.parameter("AccountBalance"), "&") {
		fields := strings.Split(account, "|")
		if len(fields) < 4 || fields[0] != "Utility Account" {
			continue
		}
		if available, err := shillings(fields[3]); err == nil {
			r.hub.SetBalance(available)
			respond(w, http.StatusOK, "0", "Accepted")
			return
		}
	}
	respond(w, http.StatusBadRequest, "1", "the result has no balance of the utility account")
}
