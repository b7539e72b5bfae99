//go:build slow

package camunda

import (
	_ "embed"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/maven"
)

//go:embed pom.xml
var pom []byte

type addresses struct{ GRPC, HTTP, Management string }

// start runs a payhub command on free loopback ports until the test ends.
func start(t *testing.T, args ...string) (bound addresses) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "addresses.json")
	args = append(args, "--addresses-file", file)
	for _, listener := range []string{"grpc", "http", "management", "node", "gossip"} {
		args = append(args, "--"+listener+"-listen", "127.0.0.1:0")
	}
	hub := hubtest.Start(args, t.Output())
	t.Cleanup(func() {
		if code := hub.Stop(); code != 0 {
			t.Errorf("payhub ended with %d", code)
		}
	})
	testkit.Eventually(t, "payhub is ready", func() bool {
		select {
		case <-hub.Done():
			t.Fatal("payhub has ended")
		default:
		}
		text, err := os.ReadFile(file)
		return err == nil && json.Unmarshal(text, &bound) == nil
	})
	return bound
}

func TestJavaClientAndProcessTest(t *testing.T) {
	jars, err := maven.Jars(t.Context(), "camunda-process-test", pom)
	var unavailable *maven.Unavailable
	if errors.As(err, &unavailable) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	classes, reports := t.TempDir(), t.TempDir()
	path := strings.Join([]string{classes, "testdata", filepath.Join(jars, "*")}, string(filepath.ListSeparator))
	sources, _ := filepath.Glob("testdata/*.java") // the pattern is well-formed
	run(t, "javac", append([]string{"-J-XX:TieredStopAtLevel=1", "-proc:none", "-d", classes, "-cp", path}, sources...)...)

	hub := start(t, "dev", "--temporary")
	run(t, "java", "-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", path, "-Dgrpc=http://"+hub.GRPC,
		"-Drest=http://"+hub.HTTP,
		"-Dmanagement=http://"+hub.Management, "-Dreports="+reports, "Run")

	// Camunda Process Test only logs a failure to collect coverage.
	text, err := os.ReadFile(filepath.Join(reports, "report.json"))
	if err != nil {
		t.Fatal(err)
	}
	var report struct {
		Coverages []struct {
			ProcessDefinitionID string
			Coverage            float64
			TakenSequenceFlows  []string
		}
	}
	if err := json.Unmarshal(text, &report); err != nil {
		t.Fatal(err)
	}
	c := report.Coverages
	if len(c) != 1 || c[0].ProcessDefinitionID != "order" || c[0].Coverage != 1 || len(c[0].TakenSequenceFlows) != 7 {
		t.Errorf("the coverage is %+v, want all elements and the 7 sequence flows of the process order", c)
	}
}

func run(t *testing.T, program string, args ...string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), program, args...)
	command.Stdout, command.Stderr = t.Output(), t.Output()
	if err := command.Run(); err != nil {
		t.Fatalf("%s: %v", program, err)
	}
}
