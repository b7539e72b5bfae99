package cli

import (
	"cmp"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/platform/libcrypto"
)

// linkedVersion overrides the build information: -ldflags '-X github.com/payhub/payhub/hub/internal/cli.linkedVersion=v1.2.3'.
var linkedVersion string

// version is the version of payhub in the running binary.
var version = cmp.Or(linkedVersion, builtVersion(debug.ReadBuildInfo()))

// builtVersion returns the version of the payhub module, which is a dependency in a custom binary.
func builtVersion(info *debug.BuildInfo, ok bool) string {
	if !ok {
		return "devel"
	}
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
		if m.Path == "github.com/payhub/payhub" {
			if v := cmp.Or(m.Replace, m).Version; strings.HasPrefix(v, "v") {
				return v
			}
		}
	}
	return "devel"
}

func versionCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "print the version", Args: kit.NoArguments,
		Example: "  payhub version -o json",
		RunE: func(*cobra.Command, []string) error {
			answer := map[string]string{
				"version": version, "go": runtime.Version(), "platform": runtime.GOOS + "/" + runtime.GOARCH,
				"rsa": cmp.Or(libcrypto.Version(), "crypto/rsa (slower; OpenSSL 3 is not installed)"),
			}
			return a.Print(answer, func(w io.Writer) {
				fmt.Fprintf(w, "payhub %s (%s, %s)\nRSA signatures: %s\n", version, answer["go"], answer["platform"], answer["rsa"])
			})
		},
	}
}
