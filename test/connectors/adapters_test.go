//go:build integration || slow

package connectors

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

// adapters are the scaffolds of one language, in the folders rail and ams. The folder packages has what make sdks builds.
type adapters struct {
	project
	*identity
	// The shell commands that the scaffolds print.
	buildRail, startRail, startSystem string
	// isPlain is true for Go's scaffolds, which have no library, and so neither TLS nor OAuth.
	isPlain bool
}

// In each language, the rail is built as its README says, and the account system against the package of make sdks.
// CI lints them and makes payments. The kits and the probes start each adapter several times, so they run only in the slow tier.
func TestAdapterLibraries(t *testing.T) {
	tests, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	var languages sync.WaitGroup // The kit mostly waits.
	defer languages.Wait()
	languages.Go(func() { t.Run("go", func(t *testing.T) { testGoAdapters(t, tests) }) })
	for language, build := range map[string]func(adapters) (startProbe string){
		"java": buildJavaAdapters, "python": buildPythonAdapters, "typescript": buildTypeScriptAdapters,
	} {
		test := func(t *testing.T) {
			a := adapters{project: project{t, t.TempDir(), tests}, identity: newIdentity(t)}
			a.buildRail, a.startRail = a.scaffold("rail", language)
			_, a.startSystem = a.scaffold("ams", language)
			a.must("env", quickJVM, "LIBRARIES=adapter", executable.Root()+"/connectors/package-sdks", "packages", language)
			startProbe := build(a)
			a.payThroughAHub()
			if !testkit.InSlowTier() {
				return
			}
			checkLibrary(a, startProbe)
			a.testRail()
			a.testAccountSystem()
			if language == "python" {
				testPythonExamples(a)
			}
		}
		languages.Go(func() { t.Run(language, test) })
	}
}

func testGoAdapters(t *testing.T, tests string) {
	a := adapters{project: project{t, t.TempDir(), tests}, identity: newIdentity(t), isPlain: true}
	a.buildRail, a.startRail = a.scaffold("rail", "go")
	buildSystem, startSystem := a.scaffold("ams", "go")
	a.startSystem = startSystem
	a.shell("(cd rail && go test ./... && " + a.buildRail + ") && cd ams && go test ./... && " + buildSystem)
	if testkit.InSlowTier() {
		a.testRail()
		a.testAccountSystem()
	}
	a.payThroughAHub()
}

func (a adapters) scaffold(kind, language string) (build, start string) {
	var printed struct{ Run string }
	out := a.must(executable.Path(a.T), kind, "new", "acme", "--language", language, "--dir", kind, "-o", "json")
	if err := json.Unmarshal([]byte(out), &printed); err != nil {
		a.Fatal(err)
	}
	build, start, _ = strings.Cut(printed.Run, " && ")
	return build, start
}

func (a adapters) shell(script string) {
	a.Helper()
	a.must("env", quickJVM, "sh", "-ec", script)
}

func buildJavaAdapters(a adapters) string {
	const starter = "payhub-adapter-spring-boot-starter-0.1.0-SNAPSHOT"
	a.must("cp", a.tests+"/java/RailProbe.java", "rail/adapter/src/main/java/adapter")
	a.must("rm", "-r", "ams/sdk")
	a.lint("env", quickJVM, "mvn", "-q", "-B", "-f", a.tests+"/java/pom.xml", "-Dsources="+a.dir, "checkstyle:check")
	a.shell("cd rail && " + a.buildRail) // Each build runs the unit tests.
	a.shell("cd packages && mvn -q -B install:install-file -Dfile=" + starter + ".jar -DpomFile=" + starter + ".pom")
	a.shell("cd ams/adapter && mvn -q -B package")
	return a.startRail
}

func buildPythonAdapters(a adapters) string {
	a.must("cp", a.tests+"/python/rail_probe.py", "rail")
	a.must("cp", "-r", executable.Root()+"/examples/airtel-money", executable.Root()+"/examples/bulk-rail", ".")
	a.shell("cd rail && " + a.buildRail + " && .venv/bin/python -m unittest")
	a.shell(`cd ams && rm -r sdk && ln -s ../rail/.venv .venv && .venv/bin/pip uninstall -y payhub-adapter &&
		.venv/bin/pip install ../packages/payhub_adapter-*.whl && .venv/bin/python -m unittest`)
	tools := filepath.Dir(pythonWith(a.T))
	for _, folder := range []string{"rail", "ams", "airtel-money", "bulk-rail"} {
		in := project{a.T, filepath.Join(a.dir, folder), a.tests}
		in.add("python/ruff.toml")
		in.lint(tools+"/ruff", "check")
		in.lint(tools+"/ruff", "format", "--diff")
		in.lint(tools+"/mypy", "--strict", "--python-executable", "../rail/.venv/bin/python", "--cache-dir", "../mypy", "--exclude", "test_", ".")
	}
	return ".venv/bin/python rail_probe.py"
}

func buildTypeScriptAdapters(a adapters) string {
	a.must("cp", a.tests+"/node/rail-probe.ts", "rail")
	a.shell("cd rail && " + a.buildRail + " && node --test dist/*.test.js")
	a.shell(`cd ams && npm install --no-audit --no-fund --ignore-scripts --prefer-offline ../packages/payhub-adapter-*.tgz &&
		rm -r sdk && npm test`)
	a.lintTypeScript("*/*.ts", "rail/sdk/src/*.ts")
	return "node dist/rail-probe.js"
}

func testPythonExamples(a adapters) {
	const python = "../rail/.venv/bin/python "
	proxy := a.freeAddress()
	bank := a.start("bulk-rail", python+"-m uvicorn mock_bank:app --port 0")
	a.passesRailKit(a.start("bulk-rail", python+"adapter.py", "BANK_URL=http://"+proxy, "BANK_KEY=k").url, "29 passed, 0 failed",
		"--provider", "http://"+bank.address, "--proxy", proxy, "--provider-unit", "major")
	airtel := a.start("airtel-money", python+"fake_airtel.py")
	adapter := a.start("airtel-money", python+"adapter.py", "AIRTEL_URL=http://"+airtel.address,
		"AIRTEL_COUNTRY=ZM", "AIRTEL_CURRENCY=ZMW", "AIRTEL_DIAL_CODE=999",
		"AIRTEL_CLIENT_ID=i", "AIRTEL_CLIENT_SECRET=s", "AIRTEL_ENCRYPTED_PIN=p")
	// It is only polled, is not idempotent and takes no incoming payments.
	a.passesRailKit(adapter.url, "22 passed, 0 failed", "--currency", "ZMW", "--listen", "")
}

// passesKit runs a kit with the hub's certificate and token.
func (a adapters) passesKit(summary string, arguments ...string) {
	a.Helper()
	token := a.token(nil)
	arguments = append(arguments, "--timeout", "2m")
	if !a.isPlain {
		arguments = append(arguments, "--cert", a.hub.Cert, "--key", a.hub.Key, "--ca", a.hub.CA)
	}
	out, err := run(a.T, a.dir, []string{"RAIL_TOKEN=" + token, "AMS_TOKEN=" + token}, executable.Path(a.T), arguments...)
	if err != nil || !strings.Contains(out, summary) {
		a.Errorf("%v: %v, want %s\n%s", arguments, err, summary, out)
	}
}

func (a adapters) passesRailKit(url, summary string, flags ...string) {
	a.Helper()
	a.passesKit(summary, append([]string{"rail", "test", url}, flags...)...)
}

func (a adapters) freeAddress() string {
	address, err := freeport.Address("127.0.0.1")
	if err != nil {
		a.Fatal(err)
	}
	return address
}

// runOwnTest runs a scaffold's script, which puts the kit's proxy before the provider.
func (a adapters) runOwnTest(folder string, environment []string, flags ...string) (string, error) {
	environment = append(environment, quickJVM, "PAYHUB="+executable.Path(a.T))
	for _, name := range []string{"ADAPTER", "HUB", "WEBHOOK", "PROXY", "SAMPLE"} {
		environment = append(environment, name+"="+a.freeAddress())
	}
	return run(a.T, filepath.Join(a.dir, folder), environment, "sh", append([]string{"kit.sh", "--timeout", "2m"}, flags...)...)
}

func (a adapters) passesOwnTest(folder string, want ...string) {
	out, err := a.runOwnTest(folder, nil)
	isMissing := func(part string) bool { return !strings.Contains(out, part) }
	if err != nil || slices.ContainsFunc(want, isMissing) || strings.Contains(out, "--provider") {
		a.Errorf("%s/kit.sh: %v, want %q\n%s", folder, err, want, out)
	}
}

func (a adapters) testRail() {
	a.passesOwnTest("rail", "94 passed, 0 failed", "SENT  37.00 USD as POST /transactions amount=37.00",
		"UNPROVEN  payout: a return is", "with --returned-party")
}

func (a adapters) testAccountSystem() {
	a.passesOwnTest("ams", " 0 failed", "SENT  POST /postings")
	system := a.start("ams", a.startSystem)
	for _, holds := range []string{"native", "debit"} {
		a.passesKit(" 0 failed", "ams", "test", system.url, "--holds", holds, "--send-instruction")
	}
	if a.isPlain { // The rest is the libraries' validation.
		return
	}
	const posting = `{"reference":"r","operation":"credit","account":"1","currency":"USD",`
	a.expect("POST "+system.url+"/postings", posting+`"amount":"-1","direction":"CREDIT"}`, 400, "positive")
	a.expect("POST "+system.url+"/postings", posting+`"amount":"1"}`, 400, "direction")
	a.expect("GET "+system.url+"/accounts/12%2F34", "", 404, "ACCOUNT_NOT_FOUND")
}
