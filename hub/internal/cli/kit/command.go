package kit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// Group makes a command that only holds others; without one of them it shows its help.
func Group(name, short, example string, children ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{
		Use: name, Short: short, Example: example, Args: NoArguments,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(children...)
	return c
}

// NoArguments rejects any argument, and suggests the nearest command.
func NoArguments(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	cure := "see " + c.CommandPath() + " --help"
	if meant := suggestions(c, args[0]); len(meant) > 0 {
		cure = "did you mean " + strings.Join(meant, " or ") + "?"
	}
	if c.HasSubCommands() {
		return Usage("", fmt.Sprintf("there is no command %q", args[0]), cure)
	}
	return Usage(c.CommandPath(), fmt.Sprintf("accepts no argument, and got %q", args[0]), cure)
}

// suggestions prefers the few commands of a group that have a word as their name, or in SuggestFor, to one that is spelt like it.
func suggestions(c *cobra.Command, word string) (paths []string) {
	const most = 4
	for _, group := range c.Commands() {
		for _, command := range group.Commands() {
			isMeant := command.Name() == word || slices.Contains(command.SuggestFor, word)
			if isMeant && group.IsAvailableCommand() && command.IsAvailableCommand() {
				paths = append(paths, command.CommandPath())
			}
		}
	}
	if len(paths) > 0 && len(paths) <= most {
		return paths
	}
	c.SuggestionsMinimumDistance = 2
	if near := c.SuggestionsFor(word); len(near) > 0 {
		return []string{c.CommandPath() + " " + near[0]}
	}
	return nil
}

// Arguments validates the number of arguments, which names describes in the error. A negative most means no upper limit.
func Arguments(least, most int, names string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) < least || most >= 0 && len(args) > most {
			return Usage(strings.TrimPrefix(c.CommandPath(), "payhub "), fmt.Sprintf("takes %s, and got %d", names, len(args)),
				"see "+c.CommandPath()+" --help")
		}
		if len(args) > 0 && args[0] == "" { // In a path, an empty id would select the list.
			return Usage(CommandName(c), "takes "+names+", and got an empty argument", HelpHint(c))
		}
		return nil
	}
}

// RequireFlag adds a string flag that must be given.
func RequireFlag(c *cobra.Command, name, description string) *cobra.Command {
	c.Flags().String(name, "", description+" (required)")
	_ = c.MarkFlagRequired(name) // the flag exists
	return c
}

// FlagText returns the value of a flag that the command has.
func FlagText(c *cobra.Command, name string) string { return c.Flags().Lookup(name).Value.String() }
