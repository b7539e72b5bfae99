package nodes

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// ManagementClient calls the management listener of a node.
type ManagementClient struct {
	App     *kit.App
	Address string
}

// ClusterCommand builds `payhub cluster`, with further subcommands from the packages above this one.
func ClusterCommand(a *kit.App, further ...*cobra.Command) *cobra.Command {
	m := &ManagementClient{App: a}
	c := kit.Group("cluster", "upgrade, restart, scale, repair and restore the cluster",
		"  payhub cluster status\n  payhub cluster scale --add 3 --dry-run\n  payhub cluster recover --lost-zone north",
		a.Watchable(m.statusCommand()), m.scaleCommand("plan"), m.scaleCommand("scale"), m.replaceCommand(), m.moveCommand(), m.repairCommand(),
		m.raiseFormatCommand(), m.cancelCommand(), m.recoverCommand(), m.gossipKeysCommand())
	c.AddCommand(further...)
	m.AddFlag(c)
	return c
}

// AddFlag adds --management-address to a command and its subcommands.
func (m *ManagementClient) AddFlag(c *cobra.Command) {
	c.PersistentFlags().StringVar(&m.Address, "management-address", m.App.EnvOr("127.0.0.1:9600", "PAYHUB_MANAGEMENT_ADDRESS"),
		"address of a node's management listener (PAYHUB_MANAGEMENT_ADDRESS)")
}

// Call sends a request and decodes the JSON response into answer. Both request and answer may be nil.
func (m *ManagementClient) Call(ctx context.Context, what, method, path string, request, answer any) error {
	var body io.Reader
	if request != nil {
		text, err := json.Marshal(request)
		if err != nil {
			return kit.Failed(what, err.Error(), "")
		}
		body = bytes.NewReader(text)
	}
	at := *m.App
	at.HTTPAddress = m.Address
	client, base, err := at.HTTPClient()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, kit.CallTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, base+"/actuator"+path, body)
	if err != nil {
		return kit.Usage(what, "the address "+m.Address+" is wrong: "+err.Error(), "write host:port")
	}
	response, err := client.Do(r)
	if err != nil {
		return kit.Unreachable(what, fmt.Sprintf("the management listener at %s is not reachable: %s", m.Address, kit.Innermost(err)),
			"start payhub, or name the management address of a node that is up with --management-address")
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, kit.MaxResponseBytes))
	if err != nil {
		return kit.Failed(what, err.Error(), "")
	}
	if response.StatusCode/100 != 2 {
		var problem struct{ Detail, Message string } // Zeebe's endpoints of backups say message
		if json.Unmarshal(text, &problem) != nil || problem.Detail+problem.Message == "" {
			return kit.Rejected(what, response.StatusCode, text)
		}
		return kit.Failed(what, problem.Detail+problem.Message, "")
	}
	if answer == nil {
		return nil
	}
	if err := json.Unmarshal(text, answer); err != nil {
		return kit.Failed(what, "the response is not the expected JSON: "+err.Error(),
			"is --management-address that of a payhub of this version?")
	}
	return nil
}
