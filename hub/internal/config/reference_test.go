package config_test

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/payhub/payhub/hub/internal/config"
)

var update = flag.Bool("update", false, "write docs/reference/configuration.md and deploy/payhub.example.yaml anew")

// The reference and the example are made from the table of settings and the comments of the code.
func TestReferenceAndExampleAreCurrent(t *testing.T) {
	defaults := standardValues(t)
	for file, want := range map[string]string{
		"../../../docs/reference/configuration.md": reference(t, defaults), "../../../deploy/payhub.example.yaml": example(defaults),
	} {
		if *update {
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if have, err := os.ReadFile(file); err != nil || string(have) != want {
			t.Errorf("%s is not what the settings say (cure: go test ./hub/internal/config -run Reference -update): %v", file, err)
		}
	}
}

func TestTheExampleIsTheDefault(t *testing.T) {
	loaded, err := config.Load(config.Sources{File: "../../../deploy/payhub.example.yaml"})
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

Generated from the code, like [payhub.example.yaml](../../deploy/payhub.example.yaml). A blank default is empty.

Flags override environment variables, which override the file (` + "`--config`" + ` or ` + "`PAYHUB_CONFIG`" + `). A flag has the name of its key (` + "`--engine.nodeId 1`" + `),
except for addresses (` + "`--grpc-listen`" + `). In flags and variables, write lists and objects as YAML; lists of strings may also be comma-separated.
Zeebe's ` + "`ZEEBE_BROKER_*`" + ` cluster variables are accepted as aliases. Unknown keys are errors. ` + "`payhub config show`" + ` prints each value and its source.
`

func reference(t *testing.T, defaults map[string]string) string {
	t.Helper()
	var out strings.Builder
	out.WriteString(referenceHead)
	const sample = "engine.disk.minFreeMiB"
	fmt.Fprintf(&out, "\nA key's environment variable has `_` for each dot and before each capital: `%s` is `%s`.\n",
		sample, config.Setting{Key: sample}.Env())
	group := ""
	for _, s := range config.Settings() {
		if top, _, _ := strings.Cut(s.Key, "."); top != group {
			group = top
			fmt.Fprintf(&out, "\n## %s\n\nKey | Default | Description\n|---|---|---|\n", group)
		}
		fmt.Fprintf(&out, "`%s` | %s | %s\n", s.Key, code(defaults[s.Key]), cell(s.Usage))
	}
	out.WriteString("\n## Tenants\n\nAn entry of `hub.tenants` is a name, or an object with these fields. Only `id` is required.\n\n")
	out.WriteString("Field | Description\n|---|---|\n")
	for _, r := range fields(nil, structs(t), "Tenant", "") {
		fmt.Fprintf(&out, "`%s` | %s\n", strings.Join(r.keys, "`, `"), cell(r.description))
	}
	return out.String()
}

func code(text string) string {
	if text == `""` || text == "[]" || text == "{}" {
		return ""
	}
	return "`" + cell(text) + "`"
}

func cell(text string) string { return strings.ReplaceAll(text, "|", "\\|") }

// structs are the types of the packages below this one, with the comments of their fields.
func structs(t *testing.T) map[string]*ast.StructType {
	t.Helper()
	found := map[string]*ast.StructType{}
	files, err := filepath.Glob("*/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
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

// row describes one or more fields of a tenant.
type row struct {
	keys        []string
	description string
}

// fields appends a row per field, recursively. A field without a comment shares the row of the comment before it.
func fields(rows []row, all map[string]*ast.StructType, name, prefix string) []row {
	for _, f := range all[name].Fields.List {
		key := prefix + reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get("koanf")
		if strings.HasSuffix(key, ",squash") {
			if embedded, isOfOtherPackage := f.Type.(*ast.SelectorExpr); isOfOtherPackage { // The keys of any other are listed elsewhere.
				rows = fields(rows, all, embedded.Sel.Name, prefix)
			}
			continue
		}
		if f.Doc != nil {
			rows = append(rows, row{description: strings.Join(strings.Fields(f.Doc.Text()), " ")})
		}
		last := &rows[len(rows)-1]
		last.keys = append(last.keys, key)
		of := f.Type
		switch list := of.(type) {
		case *ast.ArrayType:
			of, key = list.Elt, key+"[]"
		case *ast.IndexExpr: // contract.Entries
			of, key = list.Index, key+"[]"
		}
		if qualified, ok := of.(*ast.SelectorExpr); ok {
			of = qualified.Sel
		}
		if name := fmt.Sprint(of); all[name] != nil {
			rows = fields(rows, all, name, key+".")
		}
	}
	return rows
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
