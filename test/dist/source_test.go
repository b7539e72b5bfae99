//go:build slow

package dist_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/test/demo"
)

// TestTheModuleCanBeInstalledFromGit does what `go install PACKAGE@VERSION` does, short of compiling it all again: the go command
// fetches a tag from a git repository, and must find every package and embedded file in what it fetched.
func TestTheModuleCanBeInstalledFromGit(t *testing.T) {
	const module = "github.com/payhub/payhub"
	repository := filepath.Join(t.TempDir(), "payhub.git")
	run(t, ".", "git", "init", "--quiet", "--bare", repository)
	run(t, repository, "git", "config", "core.compression", "0") // Compressing the tree is most of this test's time.
	for _, args := range [][]string{{"add", "--all"}, {"commit", "--quiet", "--no-gpg-sign", "--message", "Test"}, {"tag", "--no-sign", "v0.1.0"}} {
		run(t, "../..", "git", append([]string{"--git-dir", repository, "--work-tree", ".", "-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...)
	}
	download := exec.CommandContext(t.Context(), "go", "mod", "download", "-modcacherw", "-json", module+"@v0.1.0")
	download.Dir = t.TempDir()
	download.Env = append(os.Environ(), "GOPRIVATE="+module, "GONOPROXY="+module, "GONOSUMDB="+module, "GOMODCACHE="+t.TempDir(), "GIT_ALLOW_PROTOCOL=file",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://"+repository+".insteadOf", "GIT_CONFIG_VALUE_0=https://"+module)
	var fetched struct{ Dir string }
	if err := json.Unmarshal([]byte(demo.Output(t, download)), &fetched); err != nil {
		t.Fatal(err)
	}
	var mod struct{ Replace, Exclude []any }
	if err := json.Unmarshal([]byte(run(t, fetched.Dir, "go", "mod", "edit", "-json")), &mod); err != nil || len(mod.Replace)+len(mod.Exclude) > 0 {
		t.Errorf("go install rejects replace and exclude directives: %v, %v", mod, err)
	}
	if packages := run(t, fetched.Dir, "go", "list", "-deps", "./cmd/payhub"); !strings.HasSuffix(packages, module+"/cmd/payhub") {
		t.Errorf("go list prints\n%s", packages)
	}
}
