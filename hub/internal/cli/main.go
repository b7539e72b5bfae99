package cli

import (
	"context"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/server"
)

// Main runs the command line of the process and exits.
func Main() {
	server.OwnProcess()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	code := execute(ctx, os.Args[1:], kit.Terminal{In: os.Stdin, Out: os.Stdout, Err: os.Stderr, Environ: os.Environ()})
	stop()
	os.Exit(code)
}

// Run runs one command line in this process, with empty input, and returns its exit code. Cancelling ctx acts as SIGTERM.
func Run(ctx context.Context, args, environ []string, stdout, stderr io.Writer) int {
	return execute(ctx, args, kit.Terminal{In: strings.NewReader(""), Out: stdout, Err: stderr, Environ: environ})
}
