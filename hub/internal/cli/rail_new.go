package cli

import (
	"embed"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/spf13/cobra"

	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/internal/sim/amskit"
)

//go:embed all:railscaffold
var railScaffold embed.FS

// railLanguages has the command that starts each scaffold, and the file to edit.
var railLanguages = map[string]struct{ run, edit string }{
	"go":         {"go run .", "adapter.go"},
	"java":       {"mvn -q -B package && java -jar target/adapter.jar", "src/main/java/adapter/Adapter.java"},
	"python":     {"python3 server.py", "adapter.py"},
	"typescript": {"npm install && npm start", "adapter.ts"},
}

const maxRailID = 31

func railNewCommand(a *app) *cobra.Command {
	var language, dir string
	c := &cobra.Command{
		Use: "new NAME", Short: "write an adapter with a fake provider, which passes the conformance kit", Args: arguments(1, 1, "one name"),
		Example: "  payhub rail new acme --language python",
		RunE: func(_ *cobra.Command, args []string) error {
			name := args[0]
			l, known := railLanguages[language]
			switch {
			case !known:
				return usage("rail new", fmt.Sprintf("unknown language %q", language), "use go, java, python or typescript")
			case !connectorName.MatchString(name) || len(name) > maxRailID:
				return usage("rail new", fmt.Sprintf("invalid name %q", name), "use up to 31 lower-case letters, digits and hyphens")
			case dir == "":
				dir = name
			}
			files, err := scaffoldRail(language, name, dir)
			if err != nil {
				return failed("rail new", err.Error(), "choose another folder with --dir")
			}
			return a.print(map[string]any{"dir": dir, "files": files, "run": l.run}, func(w io.Writer) {
				fmt.Fprintf(w, "%s: %s\nstart:  cd %s && %s\ntest:   payhub rail test http://127.0.0.1:9200\nedit:   %s\n",
					dir, strings.Join(files, ", "), dir, l.run, l.edit)
			})
		},
	}
	c.Flags().StringVar(&language, "language", "python", "the adapter's language: go, java, python or typescript")
	c.Flags().StringVar(&dir, "dir", "", "folder to write to (default ./NAME); it must be empty or absent")
	return c
}

// scaffoldRail writes the templates of a language, and those at the top that all languages share.
func scaffoldRail(language, name, dir string) ([]string, error) {
	l := railLanguages[language]
	fill := strings.NewReplacer("RAIL_NAME", name, "RUN_COMMAND", l.run, "EDIT_FILE", l.edit)
	files := map[string]string{"openapi.yaml": railhttp.OpenAPI}
	err := fs.WalkDir(railScaffold, "railscaffold", func(path string, _ fs.DirEntry, err error) error {
		file, isTemplate := strings.CutSuffix(strings.TrimPrefix(path, "railscaffold/"), ".tmpl")
		file, isOwn := strings.CutPrefix(file, language+"/")
		if err != nil || !isTemplate || !isOwn && strings.Contains(file, "/") {
			return err
		}
		text, err := railScaffold.ReadFile(path)
		files[file] = fill.Replace(string(text))
		return err
	})
	if err != nil {
		return nil, err
	}
	return amskit.Write(dir, files)
}
