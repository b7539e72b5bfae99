package cli

import (
	"cmp"
	"fmt"
	"io"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/internal/libcrypto"
)

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "print the version", Args: noArguments,
		Example: "  payhub version -o json",
		RunE: func(*cobra.Command, []string) error {
			answer := map[string]string{
				"version": version, "go": runtime.Version(), "platform": runtime.GOOS + "/" + runtime.GOARCH,
				"rsa": cmp.Or(libcrypto.Version(), "crypto/rsa (slower; OpenSSL 3 is not installed)"),
			}
			return a.print(answer, func(w io.Writer) {
				fmt.Fprintf(w, "payhub %s (%s, %s)\nRSA signatures: %s\n", version, answer["go"], answer["platform"], answer["rsa"])
			})
		},
	}
}
