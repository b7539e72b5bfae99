package scaffold

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	_ "github.com/payhub/payhub" // sets sdksource.FS
	"github.com/payhub/payhub/internal/platform/sdksource"
)

// Project is a new connector. The SDKs are in no public registry, where anyone could publish a package under their names, so each
// project gets a copy of its SDK in sdk/ and refers to it by path.
type Project struct {
	Name     string `json:"name"`
	Language string `json:"language"`
	JobType  string `json:"jobType"`
	Title    string `json:"title"`
	Module   string `json:"module"`
	Version  string `json:"version"`           // of payhub
	Replace  string `json:"replace,omitempty"` // a checkout that a Go project uses in place of a copy
	Dir      string `json:"dir"`
}

// Toolchain is how a project in one language is built and started.
type Toolchain struct {
	Edit           string // the file to edit
	Build, Command []string
}

// Toolchains returns the toolchains of a connector by language.
func Toolchains(name string) map[string]Toolchain {
	return map[string]Toolchain{
		"go": {"connector.go", []string{"go", "build", "-o", "bin/" + name, "."}, []string{"bin/" + name}},
		"java": {
			"connector/src/main/java/connector/Connector.java",
			[]string{"mvn", "-q", "-B", "package"},
			[]string{"java", "-jar", "connector/target/connector.jar"},
		},
		"python":     {"connector.py", []string{"sh", "build.sh"}, []string{".venv/bin/python", "connector.py"}},
		"typescript": {"connector.ts", []string{"npm", "run", "build"}, []string{"node", "dist/connector.js"}},
	}
}

// Write writes the project into its folder, and returns the names at its top level.
func (p Project) Write() ([]string, error) {
	files, err := render([]string{"connector/common", "connector/" + p.Language}, struct {
		Project
		Toolchain
	}{p, Toolchains(p.Name)[p.Language]})
	if err != nil {
		return nil, err
	}
	if err := p.addSDK(files); err != nil {
		return nil, err
	}
	top := map[string]bool{}
	for name := range files {
		first, _, _ := strings.Cut(name, "/")
		top[first] = true
	}
	return slices.Sorted(maps.Keys(top)), write(p.Dir, files)
}

// addSDK adds the copy of the SDK. A Go project also starts with payhub's checksums.
func (p Project) addSDK(files map[string][]byte) (err error) {
	if p.Replace != "" {
		files["go.sum"], err = os.ReadFile(filepath.Join(p.Replace, "go.sum"))
		return err
	}
	return walk(sdksource.FS, ".", func(name string, text []byte) error {
		switch inner, own := strings.CutPrefix(name, "connectors/sdk/"+p.Language+"/"); {
		case own || name == "LICENSE":
			files["sdk/"+inner] = text
		case p.Language != "go" || strings.HasSuffix(name, "_test.go"):
		case name == "go.sum":
			files[name] = text
		case strings.HasSuffix(name, ".go") || !strings.HasPrefix(name, "connectors/"):
			files["sdk/"+name] = text
		}
		return nil
	})
}
