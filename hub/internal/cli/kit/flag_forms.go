package kit

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/hub/internal/config"
)

// flagForm validates the text of a flag, and returns it as the API expects it. Its error continues a sentence about the flag.
type flagForm func(typed string) (string, error)

// FlagForms has the forms of flags, by command. Without one, the hub would take a malformed date for a day that has no data.
var FlagForms = map[string]map[string]flagForm{
	"action list":    {"state": stateForm(actionStates)},
	"batch create":   {"at": dateAndTime},
	"batch list":     {"state": stateForm(nil)},
	"batch upload":   {"at": dateAndTime},
	"break list":     {"state": stateForm(nil), "date": calendarDay},
	"day show":       {"date": calendarDay, "from": calendarDay},
	"day sign":       {"date": calendarDay},
	"incident list":  {"state": stateForm(nil)},
	"instance list":  {"state": stateForm(instanceStates)},
	"payment list":   {"state": stateForm(paymentStates)},
	"statement list": {"date": calendarDay},
	"task list":      {"state": stateForm(taskStates)},
}

func calendarDay(typed string) (string, error) {
	if _, err := time.Parse(time.DateOnly, typed); err != nil {
		return "", errors.New("is not a day such as 2026-05-31")
	}
	return typed, nil
}

func dateAndTime(typed string) (string, error) {
	if _, err := time.Parse(time.RFC3339, typed); err != nil {
		return "", errors.New("is not a date and time such as 2030-01-31T06:00:00Z")
	}
	return typed, nil
}

// CommandName returns the path of a command without "payhub", as errors name it.
func CommandName(c *cobra.Command) string { return strings.TrimPrefix(c.CommandPath(), "payhub ") }

// HelpHint returns the hint that refers to a command's --help.
func HelpHint(c *cobra.Command) string { return "see " + c.CommandPath() + " --help" }

// CheckFlags requires a command's required flags, and brings the others into their forms.
func CheckFlags(c *cobra.Command) error {
	var missing []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if slices.Contains(f.Annotations[cobra.BashCompOneRequiredFlag], "true") && !f.Changed {
			missing = append(missing, "--"+f.Name+" is missing")
		}
	})
	if len(missing) > 0 {
		return Usage(CommandName(c), strings.Join(missing, "; "), HelpHint(c))
	}
	forms := FlagForms[CommandName(c)]
	for _, name := range slices.Sorted(maps.Keys(forms)) {
		typed := FlagText(c, name)
		if typed == "" {
			continue
		}
		value, err := forms[name](typed)
		if err := cmp.Or(err, c.Flags().Set(name, value), c.Flags().SetAnnotation(name, typedAnnotation, []string{typed})); err != nil {
			return Usage(CommandName(c), fmt.Sprintf("--%s %q %v", name, typed, err), "")
		}
	}
	return nil
}

// plainValues says what a flag takes, by its type.
var plainValues = map[string]string{
	"bool": "true or false", "float64": "a number", "int": "a number", "int32": "a number", "int64": "a number", "uint64": "a number",
}

// FlagError turns an error of the flag parser into a usage error.
func FlagError(c *cobra.Command, err error) error {
	if c.HasSubCommands() && len(c.Flags().Args()) > 0 { // The flag is that of a mistyped command.
		return NoArguments(c, c.Flags().Args())
	}
	why, hint := err.Error(), HelpHint(c)
	if mistyped, ok := strings.CutPrefix(why, "unknown flag: --"); ok {
		if nearest := config.NearestFlag(c.Flags(), mistyped); nearest != "" {
			hint = "the nearest is --" + nearest + "; " + hint
		}
	}
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		if expected, isPlain := plainValues[invalid.GetFlag().Value.Type()]; isPlain {
			why = fmt.Sprintf("--%s %q is not %s", invalid.GetFlag().Name, invalid.GetValue(), expected)
		}
	}
	return Usage(CommandName(c), why, hint)
}
