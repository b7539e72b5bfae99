//go:build slow

package connectors

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdk/template"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/test/payments/dev"
)

// Element templates are what Camunda's schema says they are: the example with every kind of field, and those of every
// built-in connector and money task. A broken one is refused, so the check checks.
func TestElementTemplatesFitCamundasSchema(t *testing.T) {
	modules := nodeModules(t)
	dir := t.TempDir()
	example := filepath.Join(root, "connectors/sdk/template/testdata/bank.credit.json")
	files := []string{example}
	handlers := append(jobs.Handlers(nil), http.Handlers(http.Options{})...)
	handlers = append(handlers, notify.Handlers(notify.Options{Mail: notify.Mail{Host: "localhost"}, WebhookKey: make([]byte, 32)})...)
	exported := dev.Run(t, nil, "flow", "templates", "--dir", dir)
	moneyTasks, _ := filepath.Glob(filepath.Join(dir, ".camunda/element-templates/*.json"))
	if exported.Code != 0 || len(moneyTasks) == 0 {
		t.Fatalf("flow templates wrote no template: %+v", exported)
	}
	files = append(files, moneyTasks...)
	for _, handler := range handlers {
		text, err := template.Element(handler)
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(dir, handler.Type()+".json")
		if err := os.WriteFile(file, text, 0o600); err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	if out, err := checkTemplates(modules, files...); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	text, err := os.ReadFile(example)
	if err != nil {
		t.Fatal(err)
	}
	broken := filepath.Join(dir, "broken.json")
	if err := os.WriteFile(broken, []byte(strings.Replace(string(text), `"type": "Dropdown"`, `"type": "Choice"`, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := checkTemplates(modules, broken); err == nil {
		t.Errorf("a property of the type Choice was taken: %s", out)
	}
}
