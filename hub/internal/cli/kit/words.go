package kit

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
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

// AddSynonym lets a flag be typed under a second name.
func AddSynonym(c *cobra.Command, flag, synonym string) {
	c.Flags().Lookup(flag).Usage += "; also --" + synonym
	normalize := c.Flags().GetNormalizeFunc()
	c.Flags().SetNormalizeFunc(func(flags *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == synonym {
			name = flag
		}
		return normalize(flags, name)
	})
}
