package cli

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/flows/contract"
)

// The console's words for the states whose names in the APIs differ.
var (
	paymentStates = map[string]string{"PAID": "COMMITTED", "FAILED": "ABORTED", "FUNDS_RESERVED": "RESERVED"}
	actionStates  = map[string]string{
		"PENDING_APPROVAL": "WAITING", "IN_PROGRESS": "RUNNING", "COMPLETED": "DONE", "PARTIALLY_COMPLETED": "PARTLY", "REJECTED": "REFUSED",
	}
	instanceStates = map[string]string{"CANCELLED": "TERMINATED"}
	taskStates     = map[string]string{"OPEN": "CREATED", "CANCELLED": "CANCELED", "CANCELLING": "CANCELING"}
)

var wordSeparators = strings.NewReplacer(" ", "_", "-", "_")

// stateForm accepts the name of a state, or the console's word for it, in any letter case. The hub rejects an unknown one.
func stateForm(words map[string]string) flagForm {
	return func(typed string) (string, error) {
		name := wordSeparators.Replace(strings.ToUpper(typed))
		return cmp.Or(words[name], name), nil
	}
}

// decisionNames has the console's words for the decisions about an operation.
var decisionNames = map[string]string{"succeeded": string(contract.DecideDone), "failed": string(contract.DecideRejected)}

// offerIDs has the console's words for the offers whose ids differ.
var offerIDs = map[string]string{"reject": "refuse", "decide:succeeded": "decide:done", "decide:failed": "decide:rejected"}

// flagSynonyms has the console's names for released flags, by command.
var flagSynonyms = []struct {
	synonym, flag string
	commands      []string
}{
	{"flow", "process", []string{"incident list", "incident resolve-all", "instance list", "task list"}},
	{"idempotency-key", "id", []string{"payment create", "batch create", "batch upload", "batch retry"}},
}

func addFlagSynonyms(root *cobra.Command) {
	for _, s := range flagSynonyms {
		for _, path := range s.commands {
			c, _, _ := root.Find(strings.Fields(path)) // a test checks the paths
			addSynonym(c, s.flag, s.synonym)
		}
	}
}

// addSynonym lets a flag be typed under a second name.
func addSynonym(c *cobra.Command, flag, synonym string) {
	c.Flags().Lookup(flag).Usage += "; also --" + synonym
	normalize := c.Flags().GetNormalizeFunc()
	c.Flags().SetNormalizeFunc(func(flags *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == synonym {
			name = flag
		}
		return normalize(flags, name)
	})
}
