package nodes

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/hub/internal/cli/install"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// InitCommand builds `payhub init`.
func InitCommand(a *kit.App) *cobra.Command {
	var o install.Options
	var addNode bool
	var update updateRequest
	var s3SecretFile string
	c := &cobra.Command{
		Use: "init DIR", Short: "write a production installation: configuration, certificates, keys and start files",
		Args: kit.Arguments(1, 1, "one folder"),
		Long: "init writes everything that the nodes of a cluster need, with roles, maker-checker, audit streams, backups and daily\n" +
			"reconciliation turned on. It starts nothing. Without --tenants it asks for the main options.",
		Example: "  payhub init hub\n  payhub init hub --tenants greenbank,bluebank --postgres postgres://payhub@127.0.0.1/payhub\n" +
			"  payhub init hub --target systemd --hosts a.example,b.example,c.example --tenants greenbank --postgres postgres://payhub@db/payhub",
		RunE: func(c *cobra.Command, args []string) error {
			if update.isGiven(c) {
				return update.run(a, c, args[0])
			}
			if addNode {
				return writeFurtherNode(a, c, args[0], o.Hosts)
			}
			if !c.Flags().Changed("tenants") && a.In != nil {
				if err := askInitOptions(a, c, &o); err != nil {
					return err
				}
			}
			if c.Flags().Changed("nodes") && len(o.Hosts) > 0 && o.Nodes != len(o.Hosts) {
				return kit.Usage("init", fmt.Sprintf("--nodes is %d, and --hosts names %d machines", o.Nodes, len(o.Hosts)), "leave --nodes out")
			}
			if err := readKafkaFiles(c.Flags(), &o.Kafka); err != nil {
				return kit.Usage("init", err.Error(), "")
			}
			if err := readS3Secret(s3SecretFile, &o.S3); err != nil {
				return kit.Usage("init", "--s3-secret-file: "+err.Error(), "")
			}
			return writeInstallation(a, args[0], o)
		},
	}
	f := c.Flags()
	f.StringVar(&o.Target, "target", install.Local, "where the nodes run: "+strings.Join(install.Targets(), ", "))
	f.StringSliceVar(&o.Tenants, "tenants", nil, "ids of the institutions that the hub serves")
	f.StringToStringVar(&o.AccountSystems.URLs, "account-systems", nil, "HTTP adapters of further account systems, each as TENANT/ID=URL")
	f.StringSliceVar(&o.AccountSystems.CreditOnly, "credit-only", nil, "those of --account-systems that take only credits, each as TENANT/ID")
	f.IntVar(&o.Nodes, "nodes", 3, "number of nodes")
	f.StringSliceVar(&o.Hosts, "hosts", nil, "machine of each node, for systemd")
	f.StringVar(&o.Postgres, "postgres", "", "URL of the database for the operations store and the ledgers")
	f.BoolVar(&o.WaiveLedgerBackup, "waive-ledger-backup", false,
		"in place of --postgres, for compose or one node: keep the ledgers on this machine, where you back them up yourself")
	f.StringVar(&o.Backups, "backups", "", "folder that all nodes share, or s3://…; default: DIR/backups, and /mnt/backups for systemd")
	f.StringVar(&o.S3.KeyID, "s3-key-id", "", "access key id for --backups s3://…; default: the nodes use AWS's credential chain")
	f.StringVar(&s3SecretFile, "s3-secret-file", "", "file with the secret access key of --s3-key-id")
	f.StringVar(&o.Streams, "streams", "",
		"folder of the audit streams; default: DIR/streams, /mnt/streams for systemd, a pod's volume for helm")
	addKafkaFlags(f, &o.Kafka)
	f.StringSliceVar(&o.Users.Operators, "operators", []string{"operator"}, "users who request actions")
	f.StringSliceVar(&o.Users.Approvers, "approvers", []string{"approver"}, "users who approve actions")
	f.StringSliceVar(&o.Users.Administrators, "administrators", []string{"admin"}, "users who manage the cluster and deploy flows")
	f.IntVar(&o.FirstPort, "first-port", 0, "first of five consecutive ports for each node, for local and compose; default: the usual ports")
	f.BoolVar(&addNode, "add-node", false, "write the folder of a further node into the installation in DIR; for systemd, with --hosts")
	f.StringVar(&o.Image, "image", "", "payhub's image with its tag or digest, for compose and helm")
	f.StringVar(&o.Namespace, "namespace", "payments", "namespace in Kubernetes, for helm")
	update.addFlags(f)
	return c
}

func readS3Secret(file string, s3 *install.S3) error {
	if file == "" {
		return nil
	}
	secret, err := os.ReadFile(file)
	s3.Secret = strings.TrimSpace(string(secret))
	return err
}

// askInitOptions asks for the flags that were not given and that the target needs. An empty reply keeps the default.
func askInitOptions(a *kit.App, c *cobra.Command, o *install.Options) error {
	replies := bufio.NewScanner(a.In)
	for _, name := range []string{"target", "tenants", "hosts", "image", "postgres", "backups", "operators", "approvers", "administrators"} {
		flag := c.Flags().Lookup(name)
		inContainers := o.Target == install.Compose || o.Target == install.Helm
		unused := name == "hosts" && o.Target != install.Systemd || name == "image" && !inContainers
		if flag.Changed || unused {
			continue
		}
		fmt.Fprintf(a.Err, "%s\n  --%s [%s]: ", flag.Usage, name, strings.Trim(flag.DefValue, "[]"))
		if !replies.Scan() {
			fmt.Fprintln(a.Err)
			return replies.Err()
		}
		reply := strings.ReplaceAll(strings.TrimSpace(replies.Text()), ", ", ",")
		if reply == "" {
			continue
		}
		if err := c.Flags().Set(name, reply); err != nil {
			return kit.Usage("init", err.Error(), "")
		}
	}
	return nil
}

func writeInstallation(a *kit.App, dir string, o install.Options) (err error) {
	if o.Dir, err = filepath.Abs(dir); err != nil {
		return kit.Failed("init", err.Error(), "")
	}
	o.Now, o.Owner = time.Now(), fmt.Sprintf("%d:%d", os.Getuid(), os.Getgid())
	made, err := install.Plan(o)
	if err != nil {
		return kit.Usage("init", err.Error(), "see payhub init --help")
	}
	if err := install.Write(o.Dir, made.Files); err != nil {
		return kit.Failed("init", err.Error(), "name a new folder")
	}
	return a.Print(map[string]any{"dir": o.Dir, "files": slices.Sorted(maps.Keys(made.Files))}, func(w io.Writer) {
		fmt.Fprint(w, string(made.Files["README.md"]))
	})
}

func writeFurtherNode(a *kit.App, c *cobra.Command, dir string, hosts []string) error {
	if hasOtherFlags(c, "add-node", "hosts") || len(hosts) > 1 {
		return kit.Usage("init", "--add-node takes only --hosts, with one machine", "the node gets the settings of the last one")
	}
	folder, files, err := install.FurtherNode(dir, strings.Join(hosts, ""), time.Now())
	if err == nil {
		err = install.Write(filepath.Join(dir, folder), files)
	}
	if err != nil {
		return kit.Failed("init", err.Error(), "")
	}
	return a.Print(map[string]any{"dir": filepath.Join(dir, folder), "files": slices.Sorted(maps.Keys(files))}, func(w io.Writer) {
		id := strings.TrimPrefix(folder, "node-")
		fmt.Fprintf(w, "%s is written. Start it like the other nodes, and then run: payhub cluster scale --add %s\n", folder, id)
	})
}

// hasOtherFlags reports whether a flag of the command itself was given that is not among the allowed ones.
func hasOtherFlags(c *cobra.Command, allowed ...string) (found bool) {
	c.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) { found = found || f.Changed && !slices.Contains(allowed, f.Name) })
	return found
}
