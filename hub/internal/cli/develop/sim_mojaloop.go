package develop

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/goccy/go-yaml"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/sim/simhub"
)

// SimMojaloop holds the flags of a simulated Mojaloop scheme, for `payhub sim mojaloop` and `payhub dev`.
type SimMojaloop struct {
	Command, Prefix   string // that runs it, and what its flags begin with there
	Listen, file, key string
	lists             [4]string // participants, peers, parties, faults
	seed              uint64
	unsigned, iso     bool
}

func simMojaloopCommand(a *kit.App) *cobra.Command {
	s := SimMojaloop{Command: "sim mojaloop"}
	var addressesFile string
	c := &cobra.Command{
		Use: "mojaloop", Short: "a Mojaloop scheme: a switch, an oracle and simulated DFSPs", Args: kit.NoArguments,
		Long: "Serves FSPIOP 1.0, 1.1 and 2.0 as a switch does, to the configured participants, and DFSPs that it simulates itself " +
			"(without --peers: payerpeer and payeepeer). It signs its messages and verifies those of participants whose public key " +
			"it has. Under /sim/mojaloop it shows participants and their public keys, parties, transfers, positions, faults and a trace, " +
			"injects faults, and lets its DFSPs pay and request to pay. State is kept in memory only. For staging and tests, on loopback.",
		Example: "  payhub sim mojaloop --listen 127.0.0.1:4100 \\\n" +
			"    --participants '[{fspId: greenbank, url: \"http://127.0.0.1:4000\"}]' \\\n" +
			"    --parties '[{partyIdType: MSISDN, partyIdentifier: \"27710101999\", fspId: greenbank}]' \\\n" +
			"    --faults '[{kind: lost, method: PUT, resource: transfers, share: 0.1}]' --seed 7",
		RunE: func(c *cobra.Command, _ []string) error { return s.run(c.Context(), a, addressesFile) },
	}
	s.AddFlags(c.Flags(), "127.0.0.1:4100")
	c.Flags().StringVar(&addressesFile, "addresses-file", "", "file to write the bound address to, once it serves")
	return c
}

// AddFlags adds the scheme's flags to a command.
func (s *SimMojaloop) AddFlags(flags *pflag.FlagSet, listen string) {
	flags.StringVar(&s.Listen, s.Prefix+"listen", listen, "address to serve the simulated scheme at; port 0 picks a free one")
	flags.StringVar(&s.file, s.Prefix+"file", "", "YAML file with participants, peers, parties and faults")
	flags.StringVar(&s.lists[0], s.Prefix+"participants", "", "external DFSPs, YAML: [{fspId, url, publicKey}]")
	flags.StringVar(&s.lists[1], s.Prefix+"peers", "", "simulated DFSPs, YAML: [{fspId, accounts, reserve, fee, think, rejects}]; [] is none")
	flags.StringVar(&s.lists[2], s.Prefix+"parties", "", "registered parties, YAML: [{partyIdType, partyIdentifier, fspId}]")
	flags.StringVar(&s.lists[3], s.Prefix+"faults", "", "faults to inject, YAML: [{kind, method, resource, share or count, delay}]")
	flags.Uint64Var(&s.seed, s.Prefix+"seed", 0, "seed that selects the faults")
	flags.BoolVar(&s.unsigned, s.Prefix+"unsigned", false, "sign nothing and check no signatures")
	flags.BoolVar(&s.iso, s.Prefix+"iso20022", false, "use ISO 20022 messages instead of FSPIOP")
	flags.StringVar(&s.key, s.Prefix+"key", "", "PEM file of the private key to sign with (default: a new one)")
}

// run serves until the context ends.
func (s *SimMojaloop) run(ctx context.Context, a *kit.App, addressesFile string) error {
	hub, err := s.Hub(simhub.Setup{})
	if err != nil {
		return err
	}
	server := simServer{command: s.Command, name: "scheme", listen: s.Listen, addressesFile: addressesFile}
	return server.serve(ctx, a, hub.Handler(), hub.Run, func(address string) string {
		return fmt.Sprintf("Mojaloop scheme at http://%s, its state at http://%s/sim/mojaloop\n", address, address)
	})
}

// Hub builds the scheme from the built-in participants and those of the flags.
func (s *SimMojaloop) Hub(anyway simhub.Setup) (*simhub.Hub, error) {
	help := "see payhub " + s.Command + " --help"
	told, err := s.setup()
	if err != nil {
		return nil, kit.Usage(s.Command, err.Error(), help)
	}
	options := simhub.Options{Seed: s.seed, Unsigned: s.unsigned, ISO20022: s.iso}
	if s.key != "" {
		text, err := os.ReadFile(s.key)
		if err != nil {
			return nil, kit.Usage(s.Command, err.Error(), "name a PEM file with --"+s.Prefix+"key")
		}
		if options.Key, err = jws.ParsePrivateKey(text); err != nil {
			return nil, kit.Usage(s.Command, s.key+": "+err.Error(), "")
		}
	}
	hub, err := simhub.New(options)
	if err != nil {
		return nil, kit.Failed(s.Command, err.Error(), "")
	}
	for _, setup := range []simhub.Setup{anyway, told} {
		if err := hub.Apply(setup); err != nil {
			return nil, kit.Usage(s.Command, err.Error(), help)
		}
	}
	return hub, nil
}

// setup reads the file, and the flags over it.
func (s *SimMojaloop) setup() (simhub.Setup, error) {
	var setup simhub.Setup
	if s.file != "" {
		text, err := os.ReadFile(s.file)
		if err != nil {
			return setup, err
		}
		if err := fromYAML(string(text), &setup); err != nil {
			return setup, fmt.Errorf("%s: %w", s.file, err)
		}
	}
	for i, into := range []any{&setup.Participants, &setup.Peers, &setup.Parties, &setup.Faults} {
		if s.lists[i] == "" {
			continue
		}
		if err := fromYAML(s.lists[i], into); err != nil {
			return setup, fmt.Errorf("--%s%s: %w", s.Prefix, []string{"participants", "peers", "parties", "faults"}[i], err)
		}
	}
	if setup.Peers == nil {
		setup.Peers = simhub.DemoPeers()
	}
	return setup, nil
}

// fromYAML reads YAML by the names that the value has in JSON, and refuses other ones.
func fromYAML(text string, into any) error {
	if _, err := config.ParseYAML([]byte(text)); err != nil { // for its limits
		return err
	}
	raw, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		return errors.New(yaml.FormatError(err, false, false))
	}
	return strictJSON(raw, into)
}

// strictJSON reads JSON and refuses unknown names.
func strictJSON(raw []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.DisallowUnknownFields()
	return decoder.Decode(into)
}
