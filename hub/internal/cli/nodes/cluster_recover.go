package nodes

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func (m *ManagementClient) recoverCommand() *cobra.Command {
	var request actuator.RecoverRequest
	var dryRun, sure bool
	c := &cobra.Command{
		Use: "recover", Short: "restore quorum after losing a zone or nodes permanently", Args: kit.NoArguments,
		Long: "Removes permanently lost nodes from partitions that have lost their quorum. Data that only they held is lost.\n" +
			"Fails if a lost node is reachable, a survivor is down, or every partition still has a quorum. A lost node that returns\n" +
			"sets its data aside and starts empty. Read docs/guides/operate/backup.md first.",
		Example: "  payhub cluster recover --lost-zone north --dry-run\n  payhub cluster recover --lost-nodes 2,3",
		RunE: func(c *cobra.Command, _ []string) error {
			if (request.LostZone == "") == (len(request.LostBrokers) == 0) {
				return kit.Usage("cluster recover", "either --lost-zone or --lost-nodes is needed", "see payhub cluster recover --help")
			}
			return m.recover(c.Context(), request, dryRun, sure)
		},
	}
	c.Flags().StringVar(&request.LostZone, "lost-zone", "", "zone whose nodes are all lost")
	c.Flags().Int32SliceVar(&request.LostBrokers, "lost-nodes", nil, "nodes that are lost")
	c.Flags().BoolVar(&dryRun, "dry-run", false, "print what would be done and change nothing")
	c.Flags().BoolVar(&sure, "yes-i-am-sure-they-are-down", false, "skip the confirmation")
	return c
}

// recover shows what would be done, has it confirmed, and has it done.
func (m *ManagementClient) recover(ctx context.Context, request actuator.RecoverRequest, dryRun, sure bool) error {
	const what, path = "cluster recover", "/cluster/recover"
	var plan, done actuator.Recovered
	if err := m.Call(ctx, what, http.MethodPost, path+"?dryRun=true", request, &plan); err != nil {
		return err
	}
	if dryRun {
		return m.App.Print(plan, func(w io.Writer) { recoveryText(w, plan) })
	}
	if !sure {
		recoveryText(m.App.Err, plan)
		if err := m.confirm(what, request); err != nil {
			return err
		}
	}
	if err := m.Call(ctx, what, http.MethodPost, path, request, &done); err != nil {
		return err
	}
	return m.App.Print(done, func(w io.Writer) {
		recoveryText(w, done)
		fmt.Fprintln(w, "the cluster continues without them; check it with payhub cluster status")
	})
}

// confirm has the zone, or the nodes, typed in.
func (m *ManagementClient) confirm(what string, request actuator.RecoverRequest) error {
	name := request.LostZone
	if name == "" {
		name = strings.Trim(strings.ReplaceAll(fmt.Sprint(request.LostBrokers), " ", ","), "[]")
	}
	fmt.Fprintf(m.App.Err,
		"\nData that only these nodes hold is lost permanently. If they still run somewhere, payments are made twice.\nType %s to continue: ",
		name)
	typed, _ := bufio.NewReader(m.App.In).ReadString('\n') // nothing typed is no confirmation
	if strings.TrimSpace(typed) != name {
		return kit.Failed(what, "it was not confirmed", "type "+name+" at the prompt, or pass --yes-i-am-sure-they-are-down; nothing was changed")
	}
	return nil
}

func recoveryText(w io.Writer, r actuator.Recovered) {
	fmt.Fprintln(w, "permanently removed: "+strings.Join(r.Abandoned, ", "))
	for _, id := range slices.Sorted(maps.Keys(r.Alone)) {
		fmt.Fprintf(w, "partition %s has lost its quorum; it continues with the replica of %s\n", id, r.Alone[id])
	}
	fmt.Fprintln(w, "afterwards:")
	brokersText(w, r.Expected)
}
