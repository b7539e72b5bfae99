//go:build slow

package keycloak

import (
	"archive/zip"
	_ "embed"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/oauth2"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/maven"
)

const version = "26.5.5"

var (
	//go:embed pom.xml
	pom []byte
	//go:embed realm.json
	realm string
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startKeycloak serves the realm bank, whose console is at an address, and returns the server's URL.
func startKeycloak(t *testing.T, hub string) string {
	jars, err := maven.Jars(t.Context(), "keycloak", pom)
	must(t, err)
	archive, err := zip.OpenReader(filepath.Join(jars, "keycloak-quarkus-dist-"+version+".zip"))
	must(t, err)
	defer archive.Close()
	files, err := fs.Sub(archive, "keycloak-"+version)
	must(t, err)
	address := hubtest.FreeAddress(t)
	host, port, err := net.SplitHostPort(address)
	must(t, err)
	server, err := maven.Serve(t.Context(), "keycloak", func(folder string) (*exec.Cmd, string, error) {
		must(t, os.CopyFS(folder, files))
		must(t, os.Chmod(filepath.Join(folder, "bin", "kc.sh"), 0o700))
		imports := filepath.Join(folder, "data", "import")
		must(t, os.MkdirAll(imports, 0o700))
		must(t, os.WriteFile(filepath.Join(imports, "bank-realm.json"), []byte(strings.ReplaceAll(realm, "HUB", hub)), 0o600))
		command := exec.Command(filepath.Join(folder, "bin", "kc.sh"), "start-dev", "--import-realm", "--http-host="+host, "--http-port="+port)
		command.Env = append(os.Environ(), "KC_BOOTSTRAP_ADMIN_USERNAME=admin", "KC_BOOTSTRAP_ADMIN_PASSWORD=admin",
			"JAVA_OPTS_APPEND=-XX:TieredStopAtLevel=1") // the run is too short for the optimizing compiler
		return command, "http://" + address + "/realms/bank", nil
	})
	must(t, err)
	t.Cleanup(func() { must(t, server.Stop()) })
	return "http://" + address
}

// addSigningKey makes Keycloak sign with a new key, if the priority is the highest so far.
func addSigningKey(t *testing.T, url, priority string) {
	admin := oauth2.Config{ClientID: "admin-cli", Endpoint: oauth2.Endpoint{TokenURL: url + "/realms/master/protocol/openid-connect/token"}}
	token, err := admin.PasswordCredentialsToken(t.Context(), "admin", "admin")
	must(t, err)
	response, err := admin.Client(t.Context(), token).Post(url+"/admin/realms/bank/components", "application/json", strings.NewReader(
		`{"name":"key-`+priority+`","providerId":"rsa-generated","providerType":"org.keycloak.keys.KeyProvider","config":{"priority":["`+priority+`"]}}`))
	must(t, err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusCreated {
		t.Fatalf("adding a key: %s", response.Status)
	}
}
