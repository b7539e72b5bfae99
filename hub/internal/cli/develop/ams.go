package develop

import (
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/cli/scaffold"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/internal/platform/faultproxy"
	"github.com/payhub/payhub/internal/sim/amskit"
	"github.com/spf13/cobra"
)

// AMSCommand builds `payhub ams`.
func AMSCommand(a *kit.App) *cobra.Command {
	return kit.Group("ams", "check an account system, or scaffold and test an adapter for one",
		"  payhub ams check greenbank --config payhub.yaml\n  payhub ams new acme --language python\n  payhub ams test http://127.0.0.1:9100",
		amsCheckCommand(a), amsNewCommand(a), amsTestCommand(a))
}

func amsNewCommand(a *kit.App) *cobra.Command {
	var name, dir string
	known := strings.Join(slices.Sorted(maps.Keys(scaffold.AccountSystem.Languages)), ", ")
	c := &cobra.Command{
		Use: "new NAME", Short: "write an adapter that passes the conformance kit", Args: kit.Arguments(1, 1, "one name"),
		Example: "  payhub ams new acme --language python",
		RunE: func(_ *cobra.Command, args []string) error {
			language, ok := scaffold.AccountSystem.Languages[name]
			switch {
			case !ok:
				return kit.Usage("ams new", fmt.Sprintf("unknown language %q", name), "use one of "+known)
			case !connectorName.MatchString(args[0]):
				return kit.Usage("ams new", fmt.Sprintf("invalid name %q", args[0]), "use lower-case letters, digits and hyphens, as in acme-bank")
			case dir == "":
				dir = args[0]
			}
			files, err := scaffold.AccountSystem.Write(args[0], name, dir)
			if err != nil {
				return kit.Failed("ams new", err.Error(), "choose another folder with --dir")
			}
			return a.Print(map[string]any{"dir": dir, "files": files, "run": language.Run()}, func(w io.Writer) {
				fmt.Fprintf(w, "%s: %s\nstart:  cd %s && %s\ntest:   payhub ams test http://127.0.0.1:9100\nedit:   %s\n",
					dir, strings.Join(files, ", "), dir, language.Run(), language.Edit)
			})
		},
	}
	c.Flags().StringVar(&name, "language", "go", "one of "+known)
	c.Flags().StringVar(&dir, "dir", "", "folder to write to (default ./NAME); it must be empty or absent")
	return c
}

func amsTestCommand(a *kit.App) *cobra.Command {
	var holds, only, account string
	var creditOnly, stateless, validates, sendInstruction, stall bool
	var proxy kitProxy
	var timeout time.Duration
	c := &cobra.Command{
		Use: "test URL", Short: "run the conformance kit against an adapter", Args: kit.Arguments(1, 1, "the URL of one adapter"),
		Long: "Opens accounts through the adapter's /sandbox routes, moves money on them and injects network faults. Run it against a test system only.\n" +
			"--cert, --key and --ca set up TLS with the adapter. AMS_TOKEN in the environment is sent as a bearer token.",
		Example: "  payhub ams test http://127.0.0.1:9100\n  payhub ams test http://127.0.0.1:9100 --holds debit --run repeated",
		RunE: func(c *cobra.Command, args []string) (err error) {
			address, err := url.Parse(args[0])
			checks := amskit.Checks()
			if creditOnly {
				checks = amskit.CreditChecks(account, validates)
			} else if validates {
				checks = append(checks, amskit.ValidationCheck())
			}
			checks = slices.DeleteFunc(checks, func(check amskit.Check) bool { return !strings.Contains(check.Name, only) })
			switch {
			case err != nil || address.Host == "":
				return kit.Usage("ams test", "the argument is not a URL", "write it as http://127.0.0.1:9100")
			case holds != "native" && holds != "debit":
				return kit.Usage("ams test", fmt.Sprintf("--holds is %q", holds), "use native or debit")
			case creditOnly != (account != ""):
				return kit.Usage("ams test", "--credit-only and --account go together", "name an account that may be credited")
			case len(checks) == 0:
				return kit.Usage("ams test", fmt.Sprintf("no check has %q in its name", only), "-o json lists all checks")
			}
			transport := connect.PooledTransport(nil)
			defer transport.CloseIdleConnections()
			if a.Files.UsesTLS() {
				if transport.TLSClientConfig, err = a.Files.Open(address.Hostname()); err != nil {
					return err
				}
			}
			target := amskit.Target{
				URL: args[0], Transport: transport, Token: a.Env("AMS_TOKEN"), DebitHolds: holds == "debit", Timeout: timeout,
				SendInstruction: sendInstruction, Stateless: stateless, Unit: faultproxy.Unit(proxy.unit), Stall: stall,
			}
			var stopProxy func()
			if target.Provider, stopProxy, err = proxy.start("ams test"); err != nil {
				return err
			}
			defer stopProxy()
			if err := target.Ready(c.Context(), !creditOnly); err != nil {
				return notReady("ams test", err)
			}
			return testAdapter(a, c, target, checks)
		},
	}
	c.Flags().StringVar(&holds, "holds", "native", "native, or debit for a core without holds, as in accountSystem.holds")
	c.Flags().BoolVar(&creditOnly, "credit-only", false, "test a credit-only adapter, which needs no /sandbox routes")
	c.Flags().StringVar(&account, "account", "", "the account that --credit-only credits with one unit of its currency")
	c.Flags().BoolVar(&stateless, "stateless", false, "test an adapter that stores no references, as for accountSystem.stateless")
	proxy.flags(c)
	c.Flags().BoolVar(&stall, "stall", false, "withhold a response of the core until the adapter gives up, for at most --timeout")
	c.Flags().BoolVar(&validates, "validate", false, "test POST /validations, as for accountSystem.validate")
	c.Flags().BoolVar(&sendInstruction, "send-instruction", false, "test what accountSystem.sendInstruction needs")
	c.Flags().DurationVar(&timeout, "timeout", 8*time.Second, "timeout of one request; a hub allows accountSystem.timeout")
	c.Flags().StringVar(&only, "run", "", "run only the checks with this text in their name")
	return c
}

func testAdapter(a *kit.App, c *cobra.Command, target amskit.Target, checks []amskit.Check) error {
	runs := make([]func() amskit.Result, len(checks))
	for i, check := range checks {
		runs[i] = func() amskit.Result { return check.Run(target) }
	}
	return runChecks(a, c, "ams test", runs)
}

func notReady(command string, cause error) error {
	const hint = "start it; with TLS, use https:// and --ca, and for a client certificate --cert and --key"
	return kit.Unreachable(command, "the adapter is not ready: "+cause.Error(), hint)
}

// runChecks runs the checks of a conformance kit, and prints each failure as it is found.
func runChecks(a *kit.App, c *cobra.Command, command string, checks []func() amskit.Result) error {
	var results []amskit.Result
	count := map[string]int{}
	for _, check := range checks {
		if c.Context().Err() != nil {
			return kit.Failed(command, "interrupted", "")
		}
		r := check()
		results = append(results, r)
		count[r.State]++
		if a.Output == "text" && r.State == amskit.Failed {
			fmt.Fprintf(a.Out, "FAIL  %s\n      found: %s\n      hint:  %s\n", r.Check, strings.ReplaceAll(r.Found, "\n", "\n             "), r.Hint)
		}
	}
	if err := a.Print(results, func(w io.Writer) {
		printSent(w, results)
		printSkipped(w, results)
		printUnproven(w, results)
		fmt.Fprintf(w, "%d passed, %d failed, %d skipped\n", count[amskit.Passed], count[amskit.Failed], count[amskit.Skipped])
	}); err != nil || count[amskit.Failed] == 0 {
		return err
	}
	return kit.Failed(command, fmt.Sprintf("%d of %d checks failed", count[amskit.Failed], len(results)),
		"fix the first one first; --run TEXT repeats it")
}

// printSent shows the requests that the kit's proxy has seen, for the author to compare with the provider's documentation.
func printSent(w io.Writer, results []amskit.Result) {
	for _, r := range results {
		if r.State == amskit.Passed && r.Found != "" {
			fmt.Fprintf(w, "SENT  %s\n", r.Found)
		}
	}
}

// printSkipped prints each cause of a skip once. A cause may name a weakness of the adapter.
func printSkipped(w io.Writer, results []amskit.Result) {
	var causes []string
	byCause := map[string][]string{}
	for _, r := range results {
		if r.State != amskit.Skipped {
			continue
		}
		if byCause[r.Found] == nil {
			causes = append(causes, r.Found)
		}
		byCause[r.Found] = append(byCause[r.Found], r.Check)
	}
	for _, cause := range causes {
		checks := byCause[cause][0]
		if further := len(byCause[cause]) - 1; further > 0 {
			checks += fmt.Sprintf(" (and %d more)", further)
		}
		fmt.Fprintf(w, "SKIP  %s: %s\n", checks, cause)
	}
}

// printUnproven lists the skipped checks that guard money, by what would enable them.
func printUnproven(w io.Writer, results []amskit.Result) {
	byRemedy := map[string][]string{}
	for _, r := range results {
		if r.State == amskit.Skipped && r.Hint != "" {
			byRemedy[r.Hint] = append(byRemedy[r.Hint], r.Check)
		}
	}
	for _, remedy := range slices.Sorted(maps.Keys(byRemedy)) {
		fmt.Fprintf(w, "UNPROVEN  %s\n          to check: %s\n", strings.Join(byRemedy[remedy], "\nUNPROVEN  "), remedy)
	}
}
