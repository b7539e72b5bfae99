package develop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/cli/scaffold"
)

var (
	connectorName = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)
	// needsEscaping matches what would end a string or an attribute in one of the generated files.
	needsEscaping = regexp.MustCompile(`["'\\<&[:cntrl:]]`)
)

func connectorNewCommand(a *kit.App) *cobra.Command {
	var p scaffold.Project
	c := &cobra.Command{
		Use: "new NAME", Short: "generate a connector project", Args: kit.Arguments(1, 1, "one name"),
		Long: "Writes a project that passes payhub connector test: one file to edit, a job to try it with, a process to run it in,\n" +
			"and a copy of the SDK in sdk/.",
		Example: "  payhub connector new acme-bank --language java\n  payhub connector new acme-bank --dir /tmp/acme --module example.org/acme --type acme.pay",
		RunE: func(c *cobra.Command, args []string) error {
			p.Name = args[0]
			if err := completeProject(&p, a.Version); err != nil {
				return err
			}
			files, err := p.Write()
			if err != nil {
				return kit.Failed("connector new", err.Error(), "")
			}
			if p.Language == "go" {
				if err := tidyModule(c.Context(), p.Dir); err != nil {
					fmt.Fprintf(a.Err, "the dependencies are incomplete (%v); run go mod tidy -e in %s\n", err, p.Dir)
				}
			}
			return a.Print(p, func(w io.Writer) {
				fmt.Fprintf(w, "%s: %s\n", p.Dir, strings.Join(files, ", "))
				fmt.Fprintf(w, "edit %s; then: payhub connector test %s\n", scaffold.Toolchains(p.Name)[p.Language].Edit, p.Dir)
			})
		},
	}
	c.Flags().StringVar(&p.Language, "language", "go", "one of "+connectorLanguages())
	c.Flags().StringVar(&p.Dir, "dir", "", "folder to write to (default ./NAME); it must be empty or absent")
	c.Flags().StringVar(&p.Module, "module", "", "path of the Go module (default NAME)")
	c.Flags().StringVar(&p.JobType, "type", "", "job type (default NAME.pay)")
	c.Flags().StringVar(&p.Replace, "replace", "", "checkout of payhub that a Go project uses in place of a copy of the SDK")
	return c
}

func connectorLanguages() string {
	return strings.Join(slices.Sorted(maps.Keys(scaffold.Toolchains(""))), ", ")
}

// completeProject validates the flags and fills in the defaults.
func completeProject(p *scaffold.Project, version string) (err error) {
	_, known := scaffold.Toolchains(p.Name)[p.Language]
	switch {
	case !connectorName.MatchString(p.Name):
		return kit.Usage("connector new", fmt.Sprintf("%q is not a valid name", p.Name), "use small letters, digits and hyphens, as in acme-bank")
	case !known:
		return kit.Usage("connector new", fmt.Sprintf("unknown language %q", p.Language), "use one of "+connectorLanguages())
	case p.Language != "go" && p.Module+p.Replace != "":
		return kit.Usage("connector new", "--module and --replace are for Go only", "")
	case needsEscaping.MatchString(p.JobType):
		return kit.Usage("connector new", fmt.Sprintf("invalid job type %q", p.JobType), `leave out quotes, \, < and &`)
	}
	p.Title = strings.ToUpper(p.Name[:1]) + strings.ReplaceAll(p.Name[1:], "-", " ") + ": pay"
	p.Dir, p.Module, p.JobType = cmp.Or(p.Dir, p.Name), cmp.Or(p.Module, p.Name), cmp.Or(p.JobType, p.Name+".pay")
	p.Version = "v0.0.0"
	if strings.HasPrefix(version, "v") {
		p.Version = strings.TrimSuffix(version, "+dirty")
	}
	if p.Replace != "" {
		if p.Replace, err = filepath.Abs(p.Replace); err != nil {
			return kit.Usage("connector new", err.Error(), "")
		}
		if _, err := os.Stat(filepath.Join(p.Replace, "connectors", "sdk")); err != nil {
			return kit.Usage("connector new", p.Replace+" is not a checkout of payhub", "name the folder that has connectors/sdk")
		}
	}
	if entries, err := os.ReadDir(p.Dir); err == nil && len(entries) > 0 {
		return kit.Usage("connector new", p.Dir+" is not empty", "choose another folder with --dir")
	}
	return nil
}

// tidyModule completes go.mod and go.sum.
func tidyModule(ctx context.Context, dir string) error {
	command := exec.CommandContext(ctx, "go", "mod", "tidy", "-e")
	command.Dir = dir
	if out, err := command.CombinedOutput(); err != nil {
		return errors.Join(err, errors.New(lastLine(string(out))))
	}
	return nil
}

func lastLine(text string) string {
	text = strings.TrimSpace(text)
	return text[strings.LastIndexByte(text, '\n')+1:]
}
