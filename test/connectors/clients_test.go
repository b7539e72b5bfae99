//go:build integration || slow

package connectors

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
	"github.com/payhub/payhub/test/maven"
)

const clientGuide = root + "/docs/guides/integrate/accept-and-send.md"

// clientLanguage says how the programs of one language are built against the package of make sdks.
type clientLanguage struct {
	name string
	// shop is the file of the guide's program.
	shop string
	// build returns the commands that run the guide's program and the driver.
	build func(project) (shop, driver []string)
}

// Each library is packaged and installed outside the checkout. It then runs the guide's program and the cases, all on one hub.
func TestClientLibraries(t *testing.T) {
	testClientLibraries(t, []clientLanguage{
		{"go", "shop/main.go", buildGoClient},
		{"java", "Shop.java", buildJavaClient},
		{"python", "shop.py", buildPythonClient},
		{"typescript", "shop.ts", buildTypeScriptClient},
	})
}

func testClientLibraries(t *testing.T, all []clientLanguage) {
	tests, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	payhub, data := executable.Path(t), t.TempDir()
	hub := "http://" + executable.Start(t, executable.Command(payhub, executable.Dev("--data", data, "--keys")...)).Addresses.HTTP
	var languages sync.WaitGroup // The cases mostly wait.
	defer languages.Wait()
	for _, language := range all {
		test := func(t *testing.T) {
			p := project{t, t.TempDir(), tests}
			// Limited keys share neither idempotency keys nor webhooks, so the languages do not meet.
			var issued struct{ Key string }
			printed := p.must(payhub, "apikey", "create", language.name, "--tenant", "greenbank", "--file", data+"/api-keys.json",
				"--account", "ACCOUNT_ID/green-shop,MSISDN/"+customerPhone, "-o", "json")
			if err := json.Unmarshal([]byte(printed), &issued); err != nil {
				t.Fatal(err)
			}
			p.packageClient(language.name)
			p.writeShop(language)
			shop, driver := language.build(p)
			p.runShop(shop, "HUB_URL="+hub, "API_KEY="+issued.Key)
			runClientCases(p, language.name, hub, issued.Key, driver)
			if language.name == "python" {
				p.add("client/hosted.py")
				p.must("env", "HUB_URL="+hub, "API_KEY="+issued.Key, ".venv/bin/python", "hosted.py")
			}
		}
		languages.Go(func() { t.Run(language.name, test) })
	}
}

func (p project) packageClient(language string) {
	p.must("env", quickJVM, "LIBRARIES=client", executable.Root()+"/connectors/package-sdks", "packages", language)
}

// shopProgram returns the program that the guide shows or links to.
func (p project) shopProgram(language clientLanguage) string {
	guide, err := os.ReadFile(clientGuide)
	if err != nil {
		p.Fatal(err)
	}
	if block := regexp.MustCompile("(?ms)^```" + language.name + "\n(.*?)^```$").FindSubmatch(guide); block != nil {
		return string(block[1])
	}
	file := "/connectors/client/testdata/shop/" + filepath.Base(language.shop)
	if !strings.Contains(string(guide), file+")") {
		p.Fatalf("the guide neither shows the program nor links to %s", file)
	}
	program, err := os.ReadFile(root + file)
	if err != nil {
		p.Fatal(err)
	}
	return string(program)
}

// writeShop copies the guide's program into the project, with a free port for its webhook.
func (p project) writeShop(language clientLanguage) {
	const maxLines = 50
	program := p.shopProgram(language)
	if lines := strings.Count(program, "\n"); lines > maxLines {
		p.Fatalf("the guide's program has %d lines, more than %d", lines, maxLines)
	}
	address, err := freeport.Address("127.0.0.1")
	if err != nil {
		p.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(address)
	p.must("mkdir", "-p", filepath.Dir(language.shop))
	if err := os.WriteFile(filepath.Join(p.dir, language.shop), []byte(strings.ReplaceAll(program, "9000", port)), 0o600); err != nil {
		p.Fatal(err)
	}
}

func (p project) runShop(command []string, settings ...string) {
	ctx, cancel := context.WithTimeout(p.Context(), testkit.Timeout)
	defer cancel()
	shop := exec.CommandContext(ctx, command[0], command[1:]...)
	shop.Dir, shop.Env, shop.Stderr = p.dir, append(os.Environ(), settings...), p.Output()
	const want = "collection COMMITTED\nrefund COMMITTED\npayout COMMITTED\n"
	if out, err := shop.Output(); err != nil || string(out) != want {
		p.Errorf("the guide's program prints %q, %v", out, err)
	}
}

func buildGoClient(p project) (shop, driver []string) {
	const module = "github.com/payhub/payhub/connectors/client"
	p.must("sh", "-ec", fmt.Sprintf(`tar -xzf packages/payhub-client-go.tar.gz && mkdir driver && cp %s/client/testdata/driver.go driver
		go mod init shop && go mod edit -replace %s=./payhub-client-go && go mod tidy && go build -o bin/ ./shop ./driver`, p.tests, module))
	imports := p.must("go", "list", "-deps", "-f", "{{if not .Standard}}{{.ImportPath}} {{len .CgoFiles}}{{end}}", module)
	if strings.Count(imports, " 0\n") != 3 || strings.Count(imports, "\n") != 3 {
		p.Errorf("the client needs more than two libraries without cgo:\n%s", imports)
	}
	return []string{p.dir + "/bin/shop"}, []string{p.dir + "/bin/driver"}
}

// builtJackson is the version in the library's POM. A host program's parent POM may replace it.
const builtJackson = "2.23.1"

func buildJavaClient(p project) (shop, driver []string) { return buildJavaClientWith(p, builtJackson) }

func buildJavaClientWith(p project, jackson string) (shop, driver []string) {
	const library = "packages/payhub-client-0.1.0-SNAPSHOT"
	pom, err := os.ReadFile(filepath.Join(p.dir, library+".pom"))
	if err != nil {
		p.Fatal(err)
	}
	if !strings.Contains(string(pom), builtJackson) {
		p.Fatal("builtJackson is not the version of the POM")
	}
	dependencies, err := maven.Jars(p.Context(), "client-"+jackson, []byte(strings.ReplaceAll(string(pom), builtJackson, jackson)))
	if err != nil {
		p.Fatal(err)
	}
	classes := "classes:" + library + ".jar:" + dependencies + "/*"
	p.add("client/Driver.java")
	p.must("env", quickJVM, "javac", "-Xlint:all,-path", "-Werror", "-cp", classes, "-d", "classes", "Driver.java", "Shop.java")
	p.must("install", "-D", "Driver.java", "linted/driver/Driver.java")
	p.must("cp", "-r", executable.Root()+"/connectors/client/java/src", "linted")
	p.must("rm", "linted/src/main/java/payhub/client/Routes.java") // It is generated.
	p.lint("env", quickJVM, "mvn", "-q", "-B", "-f", p.tests+"/java/pom.xml", "-Dsources="+p.dir+"/linted", "checkstyle:check")
	return []string{"env", quickJVM, "java", "-cp", classes, "Shop"}, []string{"env", quickJVM, "java", "-cp", classes, "driver.Driver"}
}

func buildPythonClient(p project) (shop, driver []string) { return buildPythonClientWith(p, "") }

func buildPythonClientWith(p project, versions string) (shop, driver []string) {
	tools := filepath.Dir(pythonWith(p.T))
	p.must("sh", "-ec", "python3 -m venv --without-pip .venv && "+tools+"/pip --python .venv install -q --no-compile packages/*.whl "+versions)
	p.add("client/driver.py")
	p.add("python/ruff.toml")
	p.must("cp", "-r", executable.Root()+"/connectors/client/python/src", ".")
	p.lint(tools+"/ruff", "check", "driver.py", "src")
	p.lint(tools+"/ruff", "format", "--diff", "driver.py", "shop.py", "src")
	p.lint(tools+"/mypy", "--strict", "--python-executable", ".venv/bin/python", "driver.py", "shop.py", "src/payhub_client")
	return []string{p.dir + "/.venv/bin/python", "shop.py"}, []string{p.dir + "/.venv/bin/python", "driver.py"}
}

func buildTypeScriptClient(p project) (shop, driver []string) {
	library := executable.Root() + "/connectors/client/typescript"
	p.add("client/driver.ts")
	p.must("sh", "-ec", fmt.Sprintf(`cp -r %[1]s/src . && sed 's/"src"/"."/' %[1]s/tsconfig.json >tsconfig.json
		sed 's/payhub-client/shop/' %[1]s/package.json >package.json
		npm install --no-audit --no-fund --ignore-scripts --prefer-offline ./packages/*.tgz && node_modules/.bin/tsc`, library))
	p.lintTypeScript("driver.ts", "src/*.ts")
	// A host program may resolve modules without "exports". The linters' TypeScript 6 is the last that can.
	p.must("sh", "-ec", `mkdir common && cd common && echo {} >package.json
		echo "import { Client } from 'payhub-client'; new Client({ url: '' });" >old.ts
		"$0"/.bin/tsc --ignoreConfig --module commonjs --moduleResolution node10 --ignoreDeprecations 6.0 --types node --skipLibCheck old.ts
		node old.js`, nodeModules(p.T))
	return []string{"node", "dist/shop.js"}, []string{"node", "dist/driver.js"}
}
