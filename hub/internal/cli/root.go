package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/oauth2"
)

// terminal is what a command reads and writes besides its arguments.
type terminal struct {
	In       io.Reader
	Out, Err io.Writer
	Environ  []string
}

// env gives a variable of the environment, the first of the names that is set.
func (t terminal) env(names ...string) string {
	for _, name := range names {
		for _, entry := range t.Environ {
			if value, ok := strings.CutPrefix(entry, name+"="); ok && value != "" {
				return value
			}
		}
	}
	return ""
}

// app is what all commands share: the terminal and the flags that every command has.
type app struct {
	terminal             // its writers escape control characters
	raw         terminal // for the commands' own escape codes, logs and files
	output      string
	address     string
	httpAddress string
	files       clientFiles
	tokens      oauth2.TokenSource // of the environment, once they were needed
	// hasCheckedTenant keeps --watch from repeating the check.
	hasCheckedTenant bool
}

// execute runs one command line and gives the exit code: 0 done, 1 failed, 2 wrong usage, 3 not
// reachable. What is wrong goes to standard error as `payhub: what: why (what to do)`.
func execute(ctx context.Context, args []string, t terminal) int {
	a := newApp(t)
	root := a.root()
	root.SetArgs(joinBooleans(root, args))
	showOwnFlags(root)
	root.SetIn(t.In)
	root.SetOut(t.Out)
	root.SetErr(t.Err)
	c, err := root.ExecuteContextC(ctx)
	if err == nil {
		return 0
	}
	failed := asTyped(c, *asFailure(err))
	if mayBeOfUnknownTenant(err) {
		a.warnOfUnknownTenant(c)
	}
	fmt.Fprintln(a.Err, "payhub: "+failed.Error())
	return failed.code
}

// root builds the command tree.
func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "payhub",
		Short: "payhub runs payments: a workflow engine, a payment API and connectors in one program",
		Example: `  payhub dev                              # everything in one process, on loopback
  payhub payment create --payer 27710101999 --payee 27713803912 --amount 10.50 --currency USD
  payhub payment list -o json`,
		Version:       version,
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          noArguments,
		RunE:          func(c *cobra.Command, _ []string) error { return c.Help() },
		PersistentPreRunE: func(c *cobra.Command, _ []string) error {
			if !slices.Contains([]string{"text", "json"}, a.output) {
				return usage("--output", fmt.Sprintf("%q is not an output format", a.output), "use text or json")
			}
			if warning := a.files.expiryWarning(time.Now()); warning != "" {
				a.warn(warning)
			}
			return checkFlags(c)
		},
	}
	root.SetFlagErrorFunc(flagError)
	flags := root.PersistentFlags()
	flags.StringVarP(&a.output, "output", "o", "text", "output format: text or json")
	_ = root.RegisterFlagCompletionFunc("output", cobra.FixedCompletions([]string{"text", "json"}, cobra.ShellCompDirectiveNoFileComp)) // the flag is there
	flags.StringVar(&a.address, "address", a.or("127.0.0.1:26500", "PAYHUB_ADDRESS", "ZEEBE_ADDRESS"), "address of the gRPC gateway (PAYHUB_ADDRESS, ZEEBE_ADDRESS)")
	flags.StringVar(&a.httpAddress, "http-address", a.or("127.0.0.1:8080", "PAYHUB_HTTP_ADDRESS"), "address of the HTTP API (PAYHUB_HTTP_ADDRESS)")
	(&managementClient{a: a}).addFlag(root) // a script can pass all three addresses to every command
	flags.StringVar(&a.files.cert, "cert", a.env("PAYHUB_CERT"), "client certificate file (PAYHUB_CERT)")
	flags.StringVar(&a.files.key, "key", a.env("PAYHUB_KEY"), "client key file (PAYHUB_KEY)")
	flags.StringVar(&a.files.ca, "ca", a.or("", "PAYHUB_CA", "ZEEBE_CA_CERTIFICATE_PATH"), "file of the server's CA; any of --cert, --key and --ca enables TLS (PAYHUB_CA, ZEEBE_CA_CERTIFICATE_PATH)")
	root.AddCommand(
		versionCommand(a), configCommand(a), devCommand(a), serverCommand(a),
		feelCommand(a), dmnCommand(a), lintCommand(a), convertCommand(a), deployCommand(a), decisionCommand(a), resourceCommand(a),
		transferCommand(a), topologyCommand(a), instanceCommand(a), jobCommand(a), taskCommand(a), incidentCommand(a),
		messageCommand(a), inboxCommand(a), actionCommand(a), workCommand(a), timerCommand(a),
		connectorCommand(a), chaosCommand(a), simCommand(a), backupCommand(a), auditCommand(a), clusterCommand(a), rebalanceCommand(a),
		exporterCommand(a),
		operationsCommand(a), reconcileCommand(a), statementCommand(a), breakCommand(a), dayCommand(a),
	)
	root.AddCommand(loginCommand(a), logoutCommand(a), apiKeyCommand(a), webhookCommand(a), submissionCommand(a))
	root.AddCommand(healthCommand(a), manCommand())
	root.AddCommand(amsCommand(a), railCommand(a), placeCommand(a), accountCommand(a), batchCommand(a), flowCommand(a))
	root.AddCommand(signalCommand(a), mojaloopCommand(a))
	root.AddCommand(initCommand(a), rotateCommand(a), doctorCommand(a))
	groupCommands(root)
	addFlagSynonyms(root)
	splitHelp(root)
	return root
}

// or gives the first variable that is set, else the standard value.
func (a *app) or(standard string, names ...string) string {
	if v := a.env(names...); v != "" {
		return v
	}
	return standard
}

// group makes a command that only holds others; without one of them it shows its help.
func group(name, short, example string, children ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{
		Use: name, Short: short, Example: example, Args: noArguments,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(children...)
	return c
}

// noArguments refuses what is not a flag, and names the nearest command.
func noArguments(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	cure := "see " + c.CommandPath() + " --help"
	c.SuggestionsMinimumDistance = 2
	if near := c.SuggestionsFor(args[0]); len(near) > 0 {
		cure = "did you mean " + c.CommandPath() + " " + near[0] + "?"
	}
	if c.HasSubCommands() {
		return usage("", fmt.Sprintf("there is no command %q", args[0]), cure)
	}
	return usage(c.CommandPath(), fmt.Sprintf("accepts no argument, and got %q", args[0]), cure)
}

// arguments demands a number of arguments, named in the error; the last may repeat when most is
// less than 0.
func arguments(least, most int, names string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) < least || most >= 0 && len(args) > most {
			return usage(strings.TrimPrefix(c.CommandPath(), "payhub "), fmt.Sprintf("takes %s, and got %d", names, len(args)), "see "+c.CommandPath()+" --help")
		}
		if len(args) > 0 && args[0] == "" { // In a path, an empty id would select the list.
			return usage(commandName(c), "takes "+names+", and got an empty argument", helpHint(c))
		}
		return nil
	}
}
