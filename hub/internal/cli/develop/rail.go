package develop

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/connectors/rail/railtest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/cli/payments"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/internal/sim/amskit"
	"github.com/spf13/cobra"
)

// RailCommand builds `payhub rail`.
func RailCommand(a *kit.App) *cobra.Command {
	return kit.Group("rail", "write, test and operate payment rails",
		"  payhub rail new acme --language python\n  payhub rail test http://127.0.0.1:9200\n  payhub rail list",
		railNewCommand(a), railTestCommand(a), railSimulateCommand(a), payments.RailListCommand(a),
		payments.RailAction(a, "pause", "stop sending on a rail; its payouts wait or take their next rail"),
		payments.RailAction(a, "resume", "send on a paused rail again"),
		payments.RailAction(a, "register", "give a rail's provider the hub's addresses for incoming payments"))
}

func railTestCommand(a *kit.App) *cobra.Command {
	subject := railtest.Subject{Remote: true}
	var hub kitHub
	var proxy kitProxy
	var partyType, amount, currency, only string
	parties := []*contract.Party{&subject.Paid, &subject.Rejected, &subject.Pending, &subject.Lost, &subject.Unlisted, &subject.Returned}
	c := &cobra.Command{
		Use: "test URL", Short: "run the conformance kit against an adapter", Args: kit.Arguments(1, 1, "the URL of one adapter"),
		Long: "Sends payouts and collections through the adapter. Run it only against a fake provider or a sandbox.\n" +
			"The default parties are those of payhub sim rail sample. An empty party skips its checks.\n" +
			"--cert, --key and --ca set up TLS with the adapter. RAIL_TOKEN in the environment is sent as a bearer token.",
		Example: "  payhub rail test http://127.0.0.1:9200\n" +
			"  payhub rail test http://127.0.0.1:9200 --party 46733123454 --amount 10 --currency EUR --run repeated",
		RunE: func(c *cobra.Command, args []string) (err error) {
			address, err := url.Parse(args[0])
			if err != nil || address.Host == "" {
				return kit.Usage("rail test", "the argument is not a URL", "write it as http://127.0.0.1:9200")
			}
			if subject.Amount, err = money.Parse(amount, currency); err != nil {
				return kit.Usage("rail test", "--amount and --currency: "+err.Error(), "write them as --amount 1.50 --currency USD")
			}
			for _, party := range parties {
				party.Type = partyType
			}
			transport := connect.PooledTransport(nil)
			defer transport.CloseIdleConnections()
			if a.Files.UsesTLS() {
				if transport.TLSClientConfig, err = a.Files.Open(address.Hostname()); err != nil {
					return err
				}
			}
			client := &http.Client{Transport: withBearer{transport, a.Env("RAIL_TOKEN")}, Timeout: subject.Timeout}
			if subject.Rail, err = railhttp.New(railhttp.Options{URL: args[0], HTTP: client}); err != nil {
				return kit.Usage("rail test", err.Error(), "")
			}
			stop, err := hub.start(&subject, &http.Client{Transport: transport, Timeout: subject.Timeout})
			if err != nil {
				return err
			}
			defer stop()
			provider, stopProxy, err := proxy.start("rail test")
			if err != nil {
				return err
			}
			defer stopProxy()
			proxies := railtest.Proxies{Provider: provider, Unit: proxy.unit, Webhooks: hub.webhooks, WebhookSecret: hub.secret}
			return testRail(a, c, subject, proxies, only, func() error {
				response, err := client.Get(address.JoinPath("capabilities").String())
				if err != nil {
					return err
				}
				return response.Body.Close()
			})
		},
	}
	partyFlags(c, &subject)
	c.Flags().StringVar(&partyType, "party-type", "MSISDN", "the type of the parties' identifiers")
	c.Flags().StringVar(&amount, "amount", "1", "the amount of each operation")
	c.Flags().StringVar(&currency, "currency", "USD", "the currency of each operation")
	c.Flags().BoolVar(&subject.WithoutAmounts, "without-amounts", false, "the provider never reports the amount that it has moved")
	c.Flags().DurationVar(&subject.Timeout, "timeout", railtest.DefaultTimeout, "timeout of one check, with all its polling")
	c.Flags().StringVar(&only, "run", "", "run only the checks with this text in their name")
	optionalCheckFlags(c, &subject)
	hub.flags(c)
	proxy.flags(c)
	return c
}

func partyFlags(c *cobra.Command, subject *railtest.Subject) {
	// No country has the code 999, so a live provider pays none of these.
	c.Flags().StringVar(&subject.Paid.ID, "party", "99900000000", "a party that can be paid and charged")
	c.Flags().StringVar(&subject.Rejected.ID, "rejected-party", "99900000002", "a party whose operations the provider rejects")
	c.Flags().StringVar(&subject.Pending.ID, "pending-party", "99900000003", "a party whose operations the provider finishes later")
	c.Flags().StringVar(&subject.Lost.ID, "lost-party", "99900000004", "a party whose operations the provider executes without a response")
	c.Flags().StringVar(&subject.Unlisted.ID, "unlisted-party", "99900000005", "a party whose operations get a code that the adapter lacks")
}

// optionalCheckFlags adds the flags for what only some providers have.
func optionalCheckFlags(c *cobra.Command, subject *railtest.Subject) {
	c.Flags().StringVar(&subject.Returned.ID, "returned-party", "", "a party whose operations the provider executes and soon returns")
	c.Flags().StringVar(&subject.Name, "name", "", "the name of the parties, if the provider checks it")
	c.Flags().StringVar(&subject.BankCode, "bank-code", "", "the bank code of the parties")
	c.Flags().StringVar(&subject.OtherBankCode, "other-bank-code", "", "the code of a bank at which --party has no account")
	c.Flags().StringToStringVar(&subject.Attributes, "attribute", nil, "an attribute of each payment, as KEY=VALUE")
	c.Flags().StringVar(&subject.OTP, "otp", "", "the one-time password that the provider accepts")
	c.Flags().BoolVar(&subject.Pushes, "pushes", false, "the adapter pushes its results to --listen")
}

// visitWith plays a payer who opens a provider's page.
func visitWith(client *http.Client) func(context.Context, string) error {
	return func(ctx context.Context, page string) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, page, nil)
		if err != nil {
			return err
		}
		response, err := client.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode >= http.StatusBadRequest {
			return fmt.Errorf("the payer's page returned HTTP %d", response.StatusCode)
		}
		return nil
	}
}

// kitHub has the flags by which the kit stands in for payhub.
type kitHub struct {
	listen, publicURL, notify, notification, webhook, secret string
	// webhooks is set by start.
	webhooks *railtest.Proxy
	visit    bool
	portals  []string
}

func (k *kitHub) flags(c *cobra.Command) {
	c.Flags().StringVar(&k.listen, "listen", "127.0.0.1:0",
		"address on which the kit takes callbacks and incoming payments; empty skips their checks")
	c.Flags().StringVar(&k.publicURL, "callback-url", "", "URL at which the provider reaches --listen (default http://ADDRESS)")
	c.Flags().StringVar(&k.notify, "notify", "", "the adapter's URL for the provider's notification of an incoming payment")
	c.Flags().StringVar(&k.notification, "notification", "", "file with such a notification in JSON; the adapter must report it to --listen")
	c.Flags().StringVar(&k.webhook, "webhook", "", "the adapter's URL to which the kit forwards the same path of --listen, and /webhook")
	c.Flags().StringVar(&k.secret, "webhook-secret", "", "the test secret in the webhooks of a provider that signs nothing")
	c.Flags().BoolVar(&k.visit, "visit", false, "play the payer by a GET of each redirectUrl, which a fake provider takes as the payment")
	c.Flags().StringArrayVar(&k.portals, "portal", nil,
		"a fake provider's URL that responds to a POST of a submission's file with its results or its statement; may be repeated")
	c.MarkFlagsRequiredTogether("notify", "notification")
}

func (k *kitHub) start(subject *railtest.Subject, client *http.Client) (stop func(), err error) {
	if k.visit {
		subject.Visit = visitWith(client)
	}
	if k.listen == "" {
		return func() {}, nil
	}
	subject.Hub = &railtest.Hub{}
	routes, webhooks := http.Handler(subject.Hub), &railtest.Proxy{Transport: client.Transport}
	if k.webhook != "" {
		adapter, err := webAddress("rail test", "--webhook", k.webhook)
		if err != nil {
			return nil, err
		}
		routes = webhookRoutes(webhooks, adapter, routes)
	}
	// Without either flag, the kit cannot know whether a changed copy still has a valid secret.
	if k.webhook != "" || k.secret != "" {
		k.webhooks = webhooks
	}
	if k.notify != "" {
		notification, err := os.ReadFile(k.notification)
		if err != nil {
			return nil, kit.Usage("rail test", "--notification: "+err.Error(), "")
		}
		subject.Notify = func(context.Context) (bool, error) {
			provider := &http.Client{Transport: webhooks, Timeout: client.Timeout}
			response, err := provider.Post(k.notify, "application/json", bytes.NewReader(notification))
			if err != nil {
				return false, err
			}
			return response.StatusCode/100 == 2, response.Body.Close()
		}
	}
	listener, err := net.Listen("tcp", k.listen)
	if err != nil {
		return nil, kit.Failed("rail test", err.Error(), "choose another address with --listen")
	}
	subject.Hub.Address = strings.TrimSuffix(cmp.Or(k.publicURL, "http://"+listener.Addr().String()), "/")
	if len(k.portals) > 0 {
		subject.Hub.Carry = railtest.CarryTo(client, k.portals...)
	}
	return serveUntilStopped(listener, routes), nil
}

// webhookRoutes forwards the provider's webhooks to the adapter. They keep their host, path and query, which a signature may cover.
// Only the path /webhook is replaced by the adapter's.
func webhookRoutes(webhooks *railtest.Proxy, adapter *url.URL, hub http.Handler) http.Handler {
	unchanged := webhooks.To(&url.URL{Scheme: adapter.Scheme, Host: adapter.Host}, true)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/rails/") && r.URL.Path != adapter.Path {
			hub.ServeHTTP(w, r)
			return
		}
		if r.URL.Path == "/webhook" {
			r.URL.Path, r.URL.RawQuery = adapter.Path, cmp.Or(r.URL.RawQuery, adapter.RawQuery)
		}
		unchanged.ServeHTTP(w, r)
	})
}

// testRail calls connect for the cause of a failed connection, which the errors of a rail leave out.
func testRail(a *kit.App, c *cobra.Command, subject railtest.Subject, proxies railtest.Proxies, only string, connect func() error) error {
	checks := slices.DeleteFunc(railtest.Checks(), func(check railtest.Check) bool { return !strings.Contains(check.Name, only) })
	if len(checks) == 0 {
		return kit.Usage("rail test", fmt.Sprintf("no check has %q in its name", only), "-o json lists all checks")
	}
	if _, err := subject.Rail.Capabilities(c.Context()); err != nil {
		return notReady("rail test", cmp.Or(connect(), err))
	}
	var runs []func() amskit.Result
	for _, check := range checks {
		run := check.Start(c.Context(), subject, proxies)
		runs = append(runs, func() amskit.Result { return amskit.Result(run()) })
	}
	return runChecks(a, c, "rail test", runs)
}

// withBearer adds a bearer token, unless it is empty, to each request.
type withBearer struct {
	base  http.RoundTripper
	token string
}

// RoundTrip implements http.RoundTripper.
func (t withBearer) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.token != "" {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+t.token)
	}
	return t.base.RoundTrip(r)
}
