//go:build integration || slow

package connectors

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

// project is a generated connector.
type project struct {
	*testing.T
	dir   string
	tests string // the folder of this package
}

// must runs a program in the project's folder.
func (p project) must(program string, arguments ...string) string {
	p.Helper()
	out, err := run(p.T, p.dir, nil, program, arguments...)
	if err != nil {
		p.Fatalf("%s %v: %v\n%s", program, arguments, err, out)
	}
	return out
}

// lint runs a linter in the project's folder.
func (p project) lint(program string, arguments ...string) {
	p.Helper()
	if out, err := run(p.T, p.dir, nil, program, arguments...); err != nil {
		p.Errorf("%s %v: %v\n%s", program, arguments, err, out)
	}
}

// add copies a file of this package into the project.
func (p project) add(file string) {
	p.Helper()
	p.must("cp", filepath.Join(p.tests, file), ".")
}

// Each language's project passes the kit unedited. Then a probe is built against the SDK's package, the linters check the SDK, the
// template and the probe. In the slow tier, the probe shows the behaviour that the kit cannot see.
func TestSDKs(t *testing.T) {
	payhub := executable.Path(t)
	tests, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for _, language := range []struct {
		name  string
		needs []string
		probe func(project) []string
	}{
		{"java", []string{"java", "javac", "mvn"}, javaProbe},
		{"typescript", []string{"node", "npm"}, typescriptProbe},
		{"python", []string{"python3"}, pythonProbe},
	} {
		t.Run(language.name, func(t *testing.T) {
			t.Parallel()
			needs(t, language.needs...)
			p := project{t, t.TempDir(), tests}
			if language.name == "python" {
				p.dir = pythonConnector(t)
			} else {
				p.must(payhub, "connector", "new", "acme", "--language", language.name, "--dir", ".")
			}
			// The JVM starts about twenty times, and needs half the CPU time without its optimising compiler.
			out, err := run(t, p.dir, []string{quickJVM}, payhub, "connector", "test")
			if t.Log("\n" + out); err != nil || strings.Count(out, "passed") != len(sdktest.Rows()) {
				t.Fatalf("connector test: %v", err)
			}
			checkTemplate(p)
			probe := language.probe(p)
			if testkit.InSlowTier() {
				checkBehaviour(t, p.dir, probe)
				checkOnAHub(p, probe)
			}
		})
	}
}

const quickJVM = "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"

// pythonProbe relies on the project's build, in which pip has built the wheel and installed it.
func pythonProbe(p project) []string {
	tools := filepath.Dir(pythonWith(p.T))
	p.must(".venv/bin/python", "-m", "unittest")
	p.add("python/probe.py")
	p.add("python/hook.py")
	p.add("python/ruff.toml")
	p.lint(tools+"/ruff", "check", "connector.py", "probe.py", "hook.py", "sdk")
	p.lint(tools+"/ruff", "format", "--diff", "connector.py", "probe.py", "hook.py", "sdk")
	p.must(".venv/bin/pip", "install", "--quiet", "--no-deps", "--constraint", p.tests+"/python/requirements.txt", "types-grpcio")
	p.lint(tools+"/mypy", "--strict", "--python-executable", ".venv/bin/python",
		"connector.py", "probe.py", "hook.py", "sdk/src/payhub_connector")
	return []string{filepath.Join(p.dir, ".venv/bin/python"), "probe.py"}
}

// typescriptProbe replaces the project's link to sdk/ with the tarball.
func typescriptProbe(p project) []string {
	p.must("node", "--test", "dist/connector.test.js")
	tarball := strings.Fields(p.must("npm", "pack", "--silent", "--ignore-scripts", "./sdk"))
	p.must("rm", "node_modules/payhub-connector")
	p.must("npm", "install", "--no-save", "--no-audit", "--no-fund", "--ignore-scripts", "--prefer-offline", "./"+tarball[len(tarball)-1])
	p.must("test", "!", "-e", "node_modules/payhub-connector/src")
	p.add("node/probe.ts")
	p.must("node_modules/.bin/tsc")
	p.lintTypeScript("*.ts", "sdk/src")
	return []string{"node", "dist/probe.js"}
}

func (p project) lintTypeScript(sources ...string) {
	tools := nodeModules(p.T)
	config := filepath.Join(filepath.Dir(tools), "eslint.config.mjs") // beside the packages that it imports
	p.must("cp", p.tests+"/node/eslint.config.mjs", config)
	p.lint(tools+"/.bin/eslint", append([]string{"--max-warnings", "0", "--config", config}, sources...)...)
	p.lint(tools+"/.bin/prettier", append([]string{"--check", "--single-quote", "--print-width", "120"}, sources...)...)
}

// javaProbe uses the jars that the project's build has collected. That build compiles with -Xlint:all -Werror too.
func javaProbe(p project) []string {
	const jars = "connector/target/lib/*"
	p.must("install", "-D", p.tests+"/java/Probe.java", "probe/Probe.java")
	p.must("env", quickJVM, "javac", "-Xlint:all", "-Werror", "-cp", jars, "-d", "classes", "probe/Probe.java")
	p.lint("env", quickJVM, "mvn", "-q", "-B", "-f", p.tests+"/java/pom.xml", "-Dsources="+p.dir, "checkstyle:check")
	return []string{"env", quickJVM, "java", "-cp", "classes:" + jars, "probe.Probe"}
}
