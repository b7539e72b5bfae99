package cli

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/backups"
	"github.com/payhub/payhub/hub/internal/cli/chores"
	"github.com/payhub/payhub/hub/internal/cli/develop"
	"github.com/payhub/payhub/hub/internal/cli/instances"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/cli/nodes"
	"github.com/payhub/payhub/hub/internal/cli/payments"
	"github.com/payhub/payhub/hub/internal/cli/phee"
)

// execute runs one command line and gives the exit code: 0 done, 1 failed, 2 wrong usage, 3 not
// reachable. What is wrong goes to standard error as `payhub: what: why (what to do)`.
func execute(ctx context.Context, args []string, t kit.Terminal) int {
	a := kit.NewApp(t, version)
	root := rootCommand(a)
	root.SetArgs(joinBooleans(root, args))
	showOwnFlags(root)
	root.SetIn(t.In)
	root.SetOut(t.Out)
	root.SetErr(t.Err)
	c, err := root.ExecuteContextC(ctx)
	if err == nil {
		return 0
	}
	failed := kit.AsTyped(c, *kit.AsFailure(err))
	if kit.MayBeOfUnknownTenant(err) {
		a.WarnOfUnknownTenant(c)
	}
	fmt.Fprintln(a.Err, "payhub: "+failed.Error())
	return failed.Code
}

// rootCommand builds the command tree.
func rootCommand(a *kit.App) *cobra.Command {
	root := &cobra.Command{
		Use:   "payhub",
		Short: "payhub runs payments: a workflow engine, a payment API and connectors in one program",
		Example: `  payhub dev                              # everything in one process, on loopback
  payhub payment create --payer 27710101999 --payee 27713803912 --amount 10.50 --currency USD
  payhub payment list -o json`,
		Version:       version,
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          kit.NoArguments,
		RunE:          func(c *cobra.Command, _ []string) error { return c.Help() },
		PersistentPreRunE: func(c *cobra.Command, _ []string) error {
			if !slices.Contains([]string{"text", "json"}, a.Output) {
				return kit.Usage("--output", fmt.Sprintf("%q is not an output format", a.Output), "use text or json")
			}
			if warning := a.Files.ExpiryWarning(time.Now()); warning != "" {
				a.Warn(warning)
			}
			return kit.CheckFlags(c)
		},
	}
	root.SetFlagErrorFunc(kit.FlagError)
	flags := root.PersistentFlags()
	flags.StringVarP(&a.Output, "output", "o", "text", "output format: text or json")
	_ = root.RegisterFlagCompletionFunc("output", cobra.FixedCompletions([]string{"text", "json"}, cobra.ShellCompDirectiveNoFileComp)) // the flag is there
	flags.StringVar(&a.Address, "address", a.EnvOr("127.0.0.1:26500", "PAYHUB_ADDRESS", "ZEEBE_ADDRESS"),
		"address of the gRPC gateway (PAYHUB_ADDRESS, ZEEBE_ADDRESS)")
	flags.StringVar(&a.HTTPAddress, "http-address", a.EnvOr("127.0.0.1:8080", "PAYHUB_HTTP_ADDRESS"),
		"address of the HTTP API (PAYHUB_HTTP_ADDRESS)")
	(&nodes.ManagementClient{App: a}).AddFlag(root) // a script can pass all three addresses to every command
	flags.StringVar(&a.Files.Cert, "cert", a.Env("PAYHUB_CERT"), "client certificate file (PAYHUB_CERT)")
	flags.StringVar(&a.Files.Key, "key", a.Env("PAYHUB_KEY"), "client key file (PAYHUB_KEY)")
	flags.StringVar(&a.Files.CA, "ca", a.EnvOr("", "PAYHUB_CA", "ZEEBE_CA_CERTIFICATE_PATH"),
		"file of the server's CA; any of --cert, --key and --ca enables TLS (PAYHUB_CA, ZEEBE_CA_CERTIFICATE_PATH)")
	addCommands(root, a)
	groupCommands(root)
	addFlagSynonyms(root)
	addCompletions(root, a)
	splitHelp(root)
	return root
}

// addCommands adds every top-level command.
func addCommands(root *cobra.Command, a *kit.App) {
	root.AddCommand(versionCommand(a), manCommand(), idleCommand())
	root.AddCommand(
		payments.AccountCommand(a), payments.ActionCommand(a), payments.BatchCommand(a), payments.BreakCommand(a), payments.DayCommand(a),
		payments.InboxCommand(a), payments.PaymentCommand(a), payments.PlaceCommand(a), payments.ReconcileCommand(a),
		payments.StatementCommand(a), payments.SubmissionCommand(a), payments.WebhookCommand(a), payments.WorkCommand(a),
	)
	root.AddCommand(
		instances.DecisionCommand(a), instances.IncidentCommand(a), instances.InstanceCommand(a), instances.JobCommand(a),
		instances.MessageCommand(a), instances.ResourceCommand(a), instances.SignalCommand(a), instances.TaskCommand(a),
		instances.TimerCommand(a),
	)
	root.AddCommand(
		develop.AMSCommand(a), develop.ChaosCommand(a), develop.ConnectorCommand(a), develop.ConvertCommand(a), develop.DeployCommand(a),
		develop.DMNCommand(a), develop.FEELCommand(a), develop.FlowCommand(a), develop.LintCommand(a), develop.RailCommand(a),
		develop.SimCommand(a),
	)
	root.AddCommand(
		nodes.APIKeyCommand(a), nodes.ConfigCommand(a), nodes.DevCommand(a), nodes.DoctorCommand(a),
		nodes.ExporterCommand(a), nodes.HealthCommand(a), nodes.InitCommand(a), nodes.LoginCommand(a), nodes.LogoutCommand(a),
		nodes.MojaloopCommand(a), nodes.RebalanceCommand(a), nodes.RotateCommand(a), nodes.ServerCommand(a), nodes.TopologyCommand(a),
	)
	root.AddCommand(
		backups.AuditCommand(a), backups.BackupCommand(a), backups.OperationsCommand(a), nodes.ClusterCommand(a, chores.Commands(a)...),
		phee.Command(a),
	)
}
