package config_test

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/payhub/payhub/internal/config"
)

var update = flag.Bool("update", false, "write docs/reference/configuration.md and deploy/payhub.example.yaml anew")

// The reference and the example are made from the table of settings and the comments of the code.
func TestReferenceAndExampleAreCurrent(t *testing.T) {
	defaults := standardValues(t)
	for file, want := range map[string]string{
		"../../docs/reference/configuration.md": reference(t, defaults), "../../deploy/payhub.example.yaml": example(defaults),
	} {
		if *update {
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if have, err := os.ReadFile(file); err != nil || string(have) != want {
			t.Errorf("%s is not what the settings say (cure: go test ./internal/config -run Reference -update): %v", file, err)
		}
	}
}

func TestTheExampleIsTheDefault(t *testing.T) {
	loaded, err := config.Load(config.Sources{File: "../../deploy/payhub.example.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	standard, err := config.Load(config.Sources{})
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(loaded.Config, standard.Config) {
		t.Errorf("the example gives\n%+v\nthe defaults are\n%+v", loaded.Config, standard.Config)
	}
}

// standardValues are the defaults by key, as they can be written.
func standardValues(t *testing.T) map[string]string {
	t.Helper()
	loaded, err := config.Load(config.Sources{})
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]string{}
	for _, s := range loaded.Show() {
		text, err := yaml.MarshalWithOptions(s.Value, yaml.Flow(true))
		if err != nil {
			t.Fatal(err)
		}
		values[s.Key] = strings.TrimSpace(string(text))
	}
	return values
}

const referenceHead = `# Configuration

Every setting of payhub. A test keeps this page equal to the code; [payhub.example.yaml](../../deploy/payhub.example.yaml) has
the same as a file to begin with.

A setting stands in ` + "`payhub.yaml`" + ` (` + "`--config FILE` or `PAYHUB_CONFIG`" + `), in the environment, or on the command line: a flag wins over
the environment, that over the file, that over the default. Its flag is its key (` + "`--engine.nodeId 1`" + `), for addresses also
` + "`--grpc-listen`" + ` and alike. Lists and objects in a variable or flag are YAML text; a list of texts may also be a,b. An unknown key is an error that names the
nearest one. ` + "`payhub config show`" + ` prints what is in force and where each value came from.
`

func reference(t *testing.T, defaults map[string]string) string {
	t.Helper()
	var out strings.Builder
	out.WriteString(referenceHead)
	group := ""
	for _, s := range config.Settings() {
		if top, _, _ := strings.Cut(s.Key, "."); top != group {
			group = top
			fmt.Fprintf(&out, "\n## %s\n\n| Key | Default | What it is | Variable |\n|---|---|---|---|\n", group)
		}
		fmt.Fprintf(&out, "| `%s` | %s | %s | `%s` |\n", s.Key, code(defaults[s.Key]), cell(s.Usage), s.Env())
	}
	out.WriteString("\n## A tenant\n\nAn entry of `hub.tenants` is a name, or an object with these fields. Only `id` is needed.\n\n| Field | What it is |\n|---|---|\n")
	fields(t, &out, structs(t), "Tenant", "")
	return out.String()
}

func code(text string) string {
	if text == `""` {
		return "empty"
	}
	return "`" + cell(text) + "`"
}

func cell(text string) string { return strings.ReplaceAll(text, "|", "\\|") }

// structs are the package's types with the comments of their fields.
func structs(t *testing.T) map[string]*ast.StructType {
	t.Helper()
	found := map[string]*ast.StructType{}
	for _, file := range []string{"config.go", "tenants.go"} {
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(parsed, func(n ast.Node) bool {
			if spec, ok := n.(*ast.TypeSpec); ok {
				if s, ok := spec.Type.(*ast.StructType); ok {
					found[spec.Name.Name] = s
				}
			}
			return true
		})
	}
	return found
}

// fields writes a row per field, with those of objects below them. A field without a comment of its own belongs to the one
// before.
func fields(t *testing.T, out *strings.Builder, all map[string]*ast.StructType, name, prefix string) {
	t.Helper()
	for _, f := range all[name].Fields.List {
		key := prefix + strings.TrimSuffix(strings.TrimPrefix(f.Tag.Value, "`koanf:\""), "\"`")
		comment := "see above"
		if f.Doc != nil {
			comment = strings.Join(strings.Fields(f.Doc.Text()), " ")
		}
		fmt.Fprintf(out, "| `%s` | %s |\n", key, cell(comment))
		if of, ok := f.Type.(*ast.Ident); ok && all[of.Name] != nil {
			fields(t, out, all, of.Name, key+".")
		}
	}
}

// example is payhub.yaml with every default.
func example(defaults map[string]string) string {
	var out strings.Builder
	out.WriteString("# payhub.yaml with every setting at its default: keep what you change, and delete the rest.\n" +
		"# docs/reference/configuration.md has the same as a table. Check a file: payhub config show --config payhub.yaml\n")
	var open []string
	for _, s := range config.Settings() {
		path := strings.Split(s.Key, ".")
		same := 0
		for same < len(open) && same < len(path)-1 && open[same] == path[same] {
			same++
		}
		if same == 0 {
			out.WriteString("\n")
		}
		for i := same; i < len(path)-1; i++ {
			fmt.Fprintf(&out, "%s%s:\n", strings.Repeat("  ", i), path[i])
		}
		open = path[:len(path)-1]
		indent := strings.Repeat("  ", len(path)-1)
		fmt.Fprintf(&out, "%s# %s\n%s%s: %s\n", indent, s.Usage, indent, path[len(path)-1], defaults[s.Key])
	}
	return out.String()
}
