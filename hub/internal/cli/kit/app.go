package kit

import (
	"io"
	"strings"

	"golang.org/x/oauth2"
)

// Terminal is what a command reads and writes besides its arguments.
type Terminal struct {
	In       io.Reader
	Out, Err io.Writer
	Environ  []string
}

// Env returns the first of the environment variables that is set, or "".
func (t Terminal) Env(names ...string) string {
	for _, name := range names {
		for _, entry := range t.Environ {
			if value, ok := strings.CutPrefix(entry, name+"="); ok && value != "" {
				return value
			}
		}
	}
	return ""
}

// App holds what all commands share: the terminal and the global flags.
type App struct {
	Terminal             // its writers escape control characters
	Raw         Terminal // for the commands' own escape codes, logs and files
	Version     string   // of payhub in the running binary
	Output      string
	Address     string
	HTTPAddress string
	Files       ClientFiles
	tokens      oauth2.TokenSource // of the environment, once they were needed
	// hasCheckedTenant keeps --watch from repeating the check.
	hasCheckedTenant bool
}

// EnvOr returns the first of the environment variables that is set, or else the default.
func (a *App) EnvOr(standard string, names ...string) string {
	if v := a.Env(names...); v != "" {
		return v
	}
	return standard
}

// NewApp returns an App whose output is escaped. JSON for a file or a pipe is not, because signed records must keep their bytes.
func NewApp(t Terminal, version string) *App {
	a := &App{Terminal: t, Raw: t, Version: version}
	onScreen := IsTerminal(t.Out)
	a.Out = escapingWriter{to: t.Out, verbatim: func() bool { return a.Output == "json" && !onScreen }}
	a.Err = escapingWriter{to: t.Err}
	return a
}
