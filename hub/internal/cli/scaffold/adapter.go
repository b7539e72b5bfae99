package scaffold

import (
	"io/fs"
	"maps"
	"slices"
	"strings"

	amshttp "github.com/payhub/payhub/adapters/ams/http"
	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/internal/platform/sdksource"
	"github.com/payhub/payhub/internal/sim/amskit"
)

// Adapter is a kind of project that serves one of payhub's HTTP contracts.
type Adapter struct {
	Languages      map[string]Language
	kind, contract string
}

// Language has the shell commands of a project, and the file to edit.
type Language struct {
	Build, Start, Test, Edit string
	// hasLibrary is true if the project gets a copy of its language's library in sdk/.
	hasLibrary bool
	// sources are copied as they are. It may be nil.
	sources fs.FS
}

// Run returns the command that builds the adapter and starts it.
func (l Language) Run() string {
	return l.Build + " && " + l.Start
}

func (l Language) withSandbox() Language {
	l.Start = "SANDBOX=1 " + l.Start
	return l
}

func golang(file string, sources fs.FS) Language {
	return Language{Build: "go build -o bin/adapter .", Start: "bin/adapter", Test: "go test ./...", Edit: file, sources: sources}
}

func java(class string) Language {
	return Language{
		Build: "mvn -q -B package", Start: "java -jar adapter/target/adapter.jar", Test: "mvn -q -B test",
		Edit: "adapter/src/main/java/adapter/" + class + ".java", hasLibrary: true,
	}
}

func python(file string) Language {
	return Language{
		Build: "sh build.sh", Start: ".venv/bin/python " + file, Test: ".venv/bin/python -m unittest", Edit: file, hasLibrary: true,
	}
}

func typescript(file string) Language {
	return Language{Build: "npm run build", Start: "node dist/main.js", Test: "npm test", Edit: file, hasLibrary: true}
}

// AccountSystem is the project of payhub ams new.
var AccountSystem = Adapter{kind: "ams", contract: amshttp.OpenAPI, Languages: map[string]Language{
	"go":         golang("bank/core.go", amskit.BankSources).withSandbox(),
	"java":       java("Core").withSandbox(),
	"python":     python("core.py").withSandbox(),
	"typescript": typescript("core.ts").withSandbox(),
}}

// Rail is the project of payhub rail new.
var Rail = Adapter{kind: "rail", contract: railhttp.OpenAPI, Languages: map[string]Language{
	"go":         golang("adapter.go", nil),
	"java":       java("Adapter"),
	"python":     python("adapter.py"),
	"typescript": typescript("adapter.ts"),
}}

// Write writes a new adapter into dir, which must be empty or absent. It returns the paths of its files, with sdk as one.
func (a Adapter) Write(name, language, dir string) ([]string, error) {
	l := a.Languages[language]
	folders := []string{a.kind + "/common", a.kind + "/" + language, "adapter/" + language}
	files, err := render(folders, struct {
		Language
		Name, LanguageName string
	}{l, name, language})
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
	paths := slices.Sorted(maps.Keys(files))
	if l.hasLibrary {
		paths = append(paths, "sdk")
		if err := addLibrary(files, language); err != nil {
			return nil, err
		}
	}
	return paths, write(dir, files)
}

func addLibrary(files map[string][]byte, language string) error {
	if language == "java" { // Its build generates the types.
		files["sdk/contracts/rail.yaml"] = []byte(railhttp.OpenAPI)
		files["sdk/contracts/ams.yaml"] = []byte(amshttp.OpenAPI)
	}
	return walk(sdksource.FS, ".", func(name string, text []byte) error {
		if inner, own := strings.CutPrefix(name, "connectors/adapter/"+language+"/"); own || name == "LICENSE" {
			files["sdk/"+inner] = text
		}
		return nil
	})
}
