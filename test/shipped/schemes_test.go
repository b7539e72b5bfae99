//go:build integration || slow

package shipped

import (
	"context"
	"encoding/json"
	"net/http"
	"path"
	"strings"
	"sync"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/dfsp"
	pheegsma "github.com/payhub/payhub/internal/phee/gsma"
	pheempesa "github.com/payhub/payhub/internal/phee/mpesa"
)

// schemes are the connectors that send money to other institutions.
func schemes() []connector { return []connector{mojaloopTransfer(), gsmaTransfer(), mpesaPush()} }

func mojaloopTransfer() connector {
	return connector{sdktest.Subject{
		JobType: contract.JobTransferPrepare,
		Variables: `{"request":{"tenant":"green","transferId":"t{work}","payeeFsp":"blue","amount":{"amount":"10.50","currency":"USD"},` +
			`"ilpPacket":"AQ","condition":"c","expiration":"2126-11-22T12:00:30Z"}}`,
		Secret: "HUB", Repeats: true,
		Start: start(contract.JobTransferPrepare, func(s sdktest.Setup) []sdk.Handler {
			p, err := mojaloop.NewParticipant(mojaloop.Options{
				Tenant: "green", Hub: s.Target.URL(), Secret: []byte(strings.Repeat("s", 32)), Timeout: s.CallTimeout,
				Fallback: dfsp.Fallback{},
				OAuth:    mojaloop.OAuth{TokenURL: s.Target.URL() + "/token", ClientID: "green", ClientSecret: s.Secrets["HUB"]},
			})
			if err != nil {
				panic(err)
			}
			return dfsp.Handlers(mojaloop.Participants{"green": p}, nil)
		}),
		Target: target(sdktest.API{
			Send: func(r *http.Request, body []byte) (string, bool) {
				var transfer struct{ TransferID string }
				_ = json.Unmarshal(body, &transfer)
				return transfer.TransferID, r.Method == http.MethodPost && r.URL.Path == "/transfers"
			},
			Ask:     tokenRequest,
			Done:    func(w http.ResponseWriter, _ string) { w.WriteHeader(http.StatusAccepted) },
			Unknown: giveToken,
		}),
		Except: map[string]string{"wrong answer": "the result comes as a callback, which `adapters/mojaloop` validates"},
	}, "all `mojaloop.…` jobs that send a message"}
}

// tokenRequest takes a request for an OAuth token for a question about the client's secret, which giveToken answers as the token:
// so that the secret is what the connector shows its target.
func tokenRequest(r *http.Request, body []byte) (string, bool) {
	_, secret, _ := r.BasicAuth()
	if secret == "" {
		_, after, _ := strings.Cut(string(body), "client_secret=")
		secret, _, _ = strings.Cut(after, "&")
	}
	return secret, r.URL.Path == "/token" || r.URL.Path == "/oauth/v1/generate"
}

func giveToken(w http.ResponseWriter, secret string) {
	answer(w, http.StatusOK, map[string]any{"access_token": secret, "token_type": "Bearer", "expires_in": 3599})
}

func gsmaTransfer() connector {
	var mu sync.Mutex
	payments := map[string]string{} // by correlation id
	made := func(w http.ResponseWriter, key string) {
		mu.Lock()
		defer mu.Unlock()
		payment, known := payments[key]
		if !known {
			payment = key
		}
		// One answer to both questions: where the transaction is, and the transaction.
		answer(w, http.StatusCreated, map[string]string{
			"link": "/transactions/" + key, "requestingOrganisationTransactionReference": payment, "transactionStatus": gsma.Completed,
		})
	}
	return connector{sdktest.Subject{
		JobType: "initiateTransfer", Secret: "TOKEN",
		Variables: `{"transactionId":"t{work}","tenantId":"green","channelRequest":{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"1"}},` +
			`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"2"}},"amount":{"amount":"10.50","currency":"USD"}}}`,
		Start: start("initiateTransfer", func(s sdktest.Setup) []sdk.Handler {
			client, err := gsma.New(gsma.Config{
				BaseURL: s.Target.URL(), Tenant: "green", Timeout: s.CallTimeout,
				Token: func(context.Context) (string, error) { return s.Secrets["TOKEN"], nil },
			})
			if err != nil {
				panic(err)
			}
			c := pheegsma.Connector{
				Providers: func(string) (pheegsma.Provider, bool) { return client, true }, Engine: s.Target.(remembering).keys, Inbox: nowhere{},
			}
			return []sdk.Handler{pheegsma.InitiateTransfer(c)}
		}),
		Target: rememberingTarget(sdktest.API{
			Send: func(r *http.Request, body []byte) (string, bool) {
				key := r.Header.Get("X-CorrelationID")
				var t gsma.Transaction
				if json.Unmarshal(body, &t) == nil {
					mu.Lock()
					payments[key] = t.Requesting
					mu.Unlock()
				}
				return key, r.Method == http.MethodPost
			},
			Ask: func(r *http.Request, _ []byte) (string, bool) {
				return path.Base(r.URL.Path), r.Method == http.MethodGet
			},
			Done: made,
		}),
		Except: map[string]string{"malformed variables": "as for `block-funds`"},
	}, "`initiatePayeeDeposit`, `initiateIntTransfer`"}
}

// nowhere is an inbox that takes everything.
type nowhere struct{}

func (nowhere) Receive(context.Context, contract.Inbound) (contract.Receipt, error) {
	return contract.Receipt{}, nil
}

func mpesaPush() connector {
	return connector{sdktest.Subject{
		JobType: "init-transfer", Secret: "MPESA", Unknown: asked,
		Variables: `{"transactionId":"t{work}","tenantId":"green","channelRequest":{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"254708374149"}},` +
			`"payee":{"partyIdInfo":{"partyIdType":"ACCOUNT_ID","partyIdentifier":"2"}},"amount":{"amount":"10.00","currency":"KES"}}}`,
		Start: start("init-transfer", func(s sdktest.Setup) []sdk.Handler {
			client, err := mpesa.New(mpesa.Config{
				BaseURL: s.Target.URL(), CallbackURL: "https://hub.test", Tenant: "green", Shortcode: "174379", Passkey: "p", ConsumerKey: "k",
				ConsumerSecret: s.Secrets["MPESA"], Timeout: s.CallTimeout,
			})
			if err != nil {
				panic(err)
			}
			c := pheempesa.Connector{
				Providers: func(string) (pheempesa.Provider, bool) { return client, true }, Engine: s.Target.(remembering).keys, Inbox: nowhere{},
			}
			return []sdk.Handler{pheempesa.InitTransfer(c)}
		}),
		Target: rememberingTarget(sdktest.API{
			Send: func(r *http.Request, body []byte) (string, bool) {
				var push struct{ CallBackURL string }
				_ = json.Unmarshal(body, &push)
				return path.Base(push.CallBackURL), strings.HasSuffix(r.URL.Path, "/processrequest")
			},
			Ask: tokenRequest,
			Done: func(w http.ResponseWriter, key string) {
				answer(w, 200, map[string]string{"CheckoutRequestID": "ws_" + key, "ResponseCode": "0"})
			},
			Unknown: giveToken,
		}),
		Except: map[string]string{
			"duplicate delivery":    "M-PESA has no idempotency keys, so a second delivery sends nothing and waits for the result",
			"crash before the call": "nothing is resent after a crash, and the flow times out",
			"rejected repeat":       "a push with an unknown outcome is never repeated",
			"wrong answer":          "only the callback identifies the payment, and it is validated",
			"malformed variables":   "as for `block-funds`",
		},
	}, ""}
}

// remembering is a target with the engine that all workers of a row share.
type remembering struct {
	sdktest.Target
	keys *sdktest.Keys
}

// rememberingTarget makes such targets.
func rememberingTarget(api sdktest.API) func() (sdktest.Target, error) {
	return func() (sdktest.Target, error) {
		t, err := sdktest.NewTarget(api)
		return remembering{t, &sdktest.Keys{}}, err
	}
}
