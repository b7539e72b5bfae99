package mojaloop

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// The hub's idempotency APIs whose keys a scheme uses as ids.
const (
	apiTransfer           = "transfer"           // of payments
	apiTransactionRequest = "transactionRequest" // of requests to pay that we send
)

// CallbackTTL is how long, in seconds, a callback is buffered, because its flow may not have subscribed yet.
const CallbackTTL = 60

// keptHeaders are those of a callback that people may need; signatures and credentials are not.
var keptHeaders = []string{"Content-Type", "Date", fspiop.HeaderSource, fspiop.HeaderDestination, fspiop.HeaderProxy, "Traceparent", "Tracestate"}

// callback is what a callback says.
type callback struct {
	key     string // below the resource's name
	unique  bool   // the same again is a duplicate; else each one counts, as for answers to reads
	secret  bool   // the body has a secret: it is not kept, and nobody can find it out by what is
	answer  contract.SchemeAnswer
	charges contract.QuoteCharges
	facts   contract.Facts
}

// receive puts a callback into the inbox, if its sender may say it.
func (s *Server) receive(r *request, c callback) *fspiop.Error {
	if expiredUnseen(s, r, c) {
		s.Log.Info("a bulk that never arrived has expired", "id", c.key)
		return nil
	}
	c.answer.Source = r.Source
	if c.answer.Outcome == "" {
		c.answer.Outcome = contract.Done
	}
	variables, err := json.Marshal(map[string]any{contract.VarAnswer: struct {
		contract.SchemeCallback
		echoed
	}{contract.SchemeCallback{SchemeAnswer: c.answer, QuoteCharges: c.charges}, echoed{r.echo}}})
	if err != nil {
		return s.failed(string(r.Resource), err)
	}
	in := contract.Inbound{
		Tenant: s.Tenant, Channel: contract.ChannelMojaloop, Source: r.Source, PatienceSeconds: CallbackTTL,
		Name: "mojaloop." + string(r.Resource), Key: contract.SchemeKey(s.Tenant, c.key), Variables: variables, Facts: c.facts,
		Raw: contract.RawMessage{
			Method: r.Method, Path: r.URL.EscapedPath(), Headers: map[string]string{}, Body: string(r.original), ReceivedAt: s.Now().UTC(),
		},
	}
	if r.Resource == fspiop.Parties {
		in.PatienceSeconds = int(contract.UnclaimedPartyTTL / time.Second)
	}
	if c.secret {
		in.Raw.Body = ""
	}
	for _, name := range keptHeaders {
		if value := r.Header.Get(name); value != "" {
			in.Raw.Headers[name] = value
		}
	}
	if c.unique {
		// The date is part of it: the same body with a later date is the answer to a later GET, which must not be taken for the answer
		// that came when nobody waited. A repeat by the network, or a replay of what was signed, has the date of the first.
		sum := sha256.Sum256(r.content)
		if c.secret {
			sum = s.keyed(r.content)
		}
		in.ID = strings.Join([]string{
			r.Method, string(r.Resource), c.key, errorPart(r), r.Source, r.Date.UTC().Format(time.RFC3339), hex.EncodeToString(sum[:16]),
		}, " ")
	}
	in.Aliases = aliasesOf(r.Resource, c.key)
	may, err := MayDecide(r.Context(), s.engine, s.HubIDs, in)
	if err != nil {
		return s.failed(string(r.Resource), err)
	}
	if !may {
		s.Log.Warn("callback rejected: its sender is not a party to the request",
			"source", r.Source, "method", r.Method, "resource", r.Resource, "key", c.key)
		return fspiop.NewError(fspiop.CodeValidation, "the header fspiop-source names neither the switch nor the DFSP that received the request")
	}
	if _, err := s.inbox.Receive(r.Context(), in); err != nil {
		return s.failed(string(r.Resource), err)
	}
	return nil
}

// aliasesOf returns the idempotency keys under which the owner of a callback may have been started.
func aliasesOf(resource fspiop.Resource, key string) []contract.Alias {
	switch resource {
	case fspiop.Transfers:
		return []contract.Alias{{API: apiTransfer, Key: key}, {API: contract.APISchemeTransfers, Key: key}}
	case fspiop.Quotes, fspiop.FXQuotes, fspiop.FXTransfers, fspiop.Transactions:
		return []contract.Alias{{API: contract.APISchemeQuotesSent, Key: key}}
	case fspiop.BulkTransfers:
		return []contract.Alias{{API: contract.APISchemeBulkTransfers, Key: key}}
	case fspiop.Authorizations:
		return []contract.Alias{{API: contract.APISchemeTransactionRequests, Key: key}}
	case fspiop.TransactionRequests:
		return []contract.Alias{{API: apiTransactionRequest, Key: key}}
	}
	return nil
}

// expiredUnseen reports whether a callback is the expiry of a whole bulk that never arrived, which needs no operator. The switch offers a
// bulk only once, and notifies also a payee that was unreachable then.
func expiredUnseen(s *Server, r *request, c callback) bool {
	committed := func(t contract.BulkTransferState) bool { return t.State == fspiop.StateCommitted }
	if !isBulkExpiry(s, r.Request, r.Path) || slices.ContainsFunc(c.answer.Transfers, committed) {
		return false
	}
	_, err := s.engine.Lookup(r.Context(), sdk.OnceKey{Tenant: s.Tenant, API: contract.APISchemeBulkTransfers, Key: c.key})
	return errors.Is(err, sdk.ErrNotFound)
}

// keyed is a hash of what nobody may guess by trying.
func (s *Server) keyed(body []byte) (sum [sha256.Size]byte) {
	mac := hmac.New(sha256.New, s.Secret)
	mac.Write(body)
	return [sha256.Size]byte(mac.Sum(nil))
}

func errorPart(r *request) string {
	if r.IsError {
		return "error"
	}
	return ""
}

// putError serves PUT …/error of every resource. "Not found" may be the answer to any number of questions, and only counts after the
// transfer's expiry: each one is its own.
func (s *Server) putError(r *request) *fspiop.Error {
	body, problem := fspiop.DecodeError(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	code := body.ErrorInformation.ErrorCode
	if unverifiable(s, r.Request, r.Path) {
		s.Log.Warn("unsigned error about a request to pay; the flow will query the payer's DFSP", "id", r.ids[0], "code", code)
		return nil
	}
	why := s.rejectionIn(r.Resource, r.Source, code)
	read := r.Resource == fspiop.Parties || len(r.ids) > 1
	notFound := code == fspiop.CodeTransferNotFound || code == fspiop.CodeBulkTransferNotFound
	return s.receive(r, callback{
		key: strings.Join(r.ids, "/"), unique: !read && !notFound,
		answer: contract.SchemeAnswer{
			Outcome: contract.Rejected, Code: why.Code, SchemeCode: code, Reason: why.Reason,
			Final: final(code), NotFound: notFound,
		},
		facts: contract.Facts{State: "ERROR " + code},
	})
}
