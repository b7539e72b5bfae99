package cli

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"text/template"

	"github.com/spf13/cobra"
)

//go:embed scaffold/*.tmpl
var scaffoldFiles embed.FS

// scaffold is what the templates of a new connector are filled with.
type scaffold struct {
	Name    string `json:"name"`
	JobType string `json:"jobType"`
	Title   string `json:"title"`
	Module  string `json:"module"`
	Version string `json:"version"`
	Replace string `json:"replace,omitempty"`
	Dir     string `json:"dir"`
}

var connectorName = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)

func (a *app) connectorNewCommand() *cobra.Command {
	var s scaffold
	c := &cobra.Command{
		Use: "new NAME", Short: "generate a connector project", Args: arguments(1, 1, "one name"),
		Long: "Writes a Go module: one file to edit (connector.go), its contract test, a job to try it with and a process to run it in.\n" +
			"--replace names a working tree of payhub to build against, for as long as the version is not published.",
		Example: "  payhub connector new acme-bank\n  payhub connector new acme-bank --dir /tmp/acme --module example.org/acme --type acme.pay",
		RunE: func(c *cobra.Command, args []string) error {
			s.Name = args[0]
			if !connectorName.MatchString(s.Name) {
				return usage("connector new", fmt.Sprintf("%q is no name", s.Name), "use small letters, digits and hyphens, as in acme-bank")
			}
			if err := s.complete(); err != nil {
				return err
			}
			files, err := s.write()
			if err != nil {
				return failed("connector new", err.Error(), "")
			}
			tidied := s.tidy(c.Context())
			return a.print(s, func(w io.Writer) {
				fmt.Fprintf(w, "%s: %s\n", s.Dir, strings.Join(files, ", "))
				if tidied != nil {
					fmt.Fprintf(w, "its dependencies are not complete (%v); run go mod tidy there\n", tidied)
				}
				fmt.Fprintf(w, "edit connector.go; then: payhub connector test %s\n", s.Dir)
			})
		},
	}
	c.Flags().StringVar(&s.Dir, "dir", "", "folder to write to (default ./NAME); it must be empty or absent")
	c.Flags().StringVar(&s.Module, "module", "", "path of the Go module (default NAME)")
	c.Flags().StringVar(&s.JobType, "type", "", "job type (default NAME.pay)")
	c.Flags().StringVar(&s.Replace, "replace", "", "working tree of payhub to build against")
	return c
}

// complete fills in what was not said.
func (s *scaffold) complete() (err error) {
	s.Title = strings.ToUpper(s.Name[:1]) + strings.ReplaceAll(s.Name[1:], "-", " ") + ": pay"
	if s.Dir == "" {
		s.Dir = s.Name
	}
	if s.Module == "" {
		s.Module = s.Name
	}
	if s.JobType == "" {
		s.JobType = s.Name + ".pay"
	}
	s.Version = "v0.0.0"
	if strings.HasPrefix(version, "v") {
		s.Version = strings.TrimSuffix(version, "+dirty")
	}
	if s.Replace != "" {
		if s.Replace, err = filepath.Abs(s.Replace); err != nil {
			return usage("connector new", err.Error(), "")
		}
		if _, err := os.Stat(filepath.Join(s.Replace, "connectors", "sdk")); err != nil {
			return usage("connector new", s.Replace+" is no working tree of payhub", "name the folder that has connectors/sdk")
		}
	}
	if entries, err := os.ReadDir(s.Dir); err == nil && len(entries) > 0 {
		return usage("connector new", s.Dir+" is not empty", "choose another folder with --dir")
	}
	return nil
}

// write fills the templates and gives the names of the files.
func (s *scaffold) write() (names []string, err error) {
	if err := os.MkdirAll(s.Dir, 0o755); err != nil {
		return nil, err
	}
	entries, err := fs.ReadDir(scaffoldFiles, "scaffold")
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		text, err := fs.ReadFile(scaffoldFiles, "scaffold/"+entry.Name())
		if err != nil {
			return nil, err
		}
		t, err := template.New(entry.Name()).Delims("[[", "]]").Parse(string(text))
		if err != nil {
			return nil, err
		}
		var filled bytes.Buffer
		if err := t.Execute(&filled, s); err != nil {
			return nil, err
		}
		name := strings.TrimSuffix(entry.Name(), ".tmpl")
		if name == "gitignore" {
			name = ".gitignore"
		}
		if err := os.WriteFile(filepath.Join(s.Dir, name), filled.Bytes(), 0o644); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// tidy completes go.mod and go.sum. Built against a working tree, its sums are right already and nothing is fetched that
// is there.
func (s *scaffold) tidy(ctx context.Context) error {
	if s.Replace != "" {
		sums, err := os.ReadFile(filepath.Join(s.Replace, "go.sum"))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(s.Dir, "go.sum"), sums, 0o644); err != nil {
			return err
		}
	}
	command := exec.CommandContext(ctx, "go", "mod", "tidy", "-e")
	command.Dir = s.Dir
	if out, err := command.CombinedOutput(); err != nil {
		return errors.Join(err, errors.New(lastLine(string(out))))
	}
	return nil
}

func lastLine(text string) string {
	text = strings.TrimSpace(text)
	return text[strings.LastIndexByte(text, '\n')+1:]
}
