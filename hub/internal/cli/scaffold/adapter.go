package scaffold

import (
	"io/fs"
	"maps"
	"slices"

	amshttp "github.com/payhub/payhub/adapters/ams/http"
	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/internal/sim/amskit"
)

// Adapter is a kind of project that serves one of payhub's HTTP contracts.
type Adapter struct {
	Languages      map[string]Language
	kind, contract string
}

// Language has the shell command that starts an adapter, and the file to edit.
type Language struct {
	Run, Edit string
	// sources are copied as they are. It may be nil.
	sources fs.FS
}

// AccountSystem is the project of payhub ams new.
var AccountSystem = Adapter{kind: "ams", contract: amshttp.OpenAPI, Languages: map[string]Language{
	"go":         {Run: "SANDBOX=1 go run .", Edit: "bank/core.go", sources: amskit.BankSources},
	"java":       {Run: "mvn -q -B package && SANDBOX=1 java -jar target/adapter.jar", Edit: "src/main/java/adapter/Core.java"},
	"python":     {Run: "SANDBOX=1 python3 server.py", Edit: "core.py"},
	"typescript": {Run: "npm install && SANDBOX=1 npm start", Edit: "core.ts"},
}}

// Rail is the project of payhub rail new.
var Rail = Adapter{kind: "rail", contract: railhttp.OpenAPI, Languages: map[string]Language{
	"go":         {Run: "go run .", Edit: "adapter.go"},
	"java":       {Run: "mvn -q -B package && java -jar target/adapter.jar", Edit: "src/main/java/adapter/Adapter.java"},
	"python":     {Run: "python3 server.py", Edit: "adapter.py"},
	"typescript": {Run: "npm install && npm start", Edit: "adapter.ts"},
}}

// Write writes a new adapter into dir, which must be empty or absent, and returns the paths of its files.
func (a Adapter) Write(name, language, dir string) ([]string, error) {
	l := a.Languages[language]
	files, err := render(a.kind, language, struct{ Name, Run, Edit string }{name, l.Run, l.Edit})
	if err == nil && l.sources != nil {
		err = walk(l.sources, ".", func(name string, text []byte) error {
			files[name] = text
			return nil
		})
	}
	if err != nil {
		return nil, err
	}
	files["openapi.yaml"] = []byte(a.contract)
	return slices.Sorted(maps.Keys(files)), write(dir, files)
}
