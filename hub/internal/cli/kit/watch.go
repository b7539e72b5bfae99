package kit

import (
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
)

// watchInterval is how often a list is read again.
const watchInterval = 2 * time.Second

// Watchable gives a command that shows something the flag --watch: it shows it again and again, until the user ends it.
func (a *App) Watchable(c *cobra.Command) *cobra.Command {
	show := c.RunE
	watch := c.Flags().BoolP("watch", "w", false, "refresh every 2 seconds, until Ctrl-C")
	c.RunE = func(c *cobra.Command, args []string) error {
		for {
			if *watch && a.Output == "text" && IsTerminal(a.Raw.Out) {
				fmt.Fprint(a.Raw.Out, "\x1b[H\x1b[2J") // from the top of an empty screen
			}
			if err := show(c, args); err != nil || !*watch {
				return err
			}
			select {
			case <-c.Context().Done():
				return nil
			case <-time.After(watchInterval):
			}
		}
	}
	return c
}

// IsTerminal reports whether a writer is a terminal.
func IsTerminal(out any) bool {
	file, ok := out.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
