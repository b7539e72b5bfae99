package kafka

import (
	"context"
	_ "embed"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/test/maven"
)

//go:embed registry.xml
var registryPOM []byte

// Registry is a running schema registry: Apicurio's, which keeps everything in memory.
type Registry struct {
	*maven.Server
	// URL is where it has the API of Confluent's registry.
	URL string
}

// StartRegistry installs the registry if need be and starts it; it returns when the registry answers, after about 6 s of processor
// time. A *maven.Unavailable says what is missing on this machine.
func StartRegistry(ctx context.Context) (*Registry, error) {
	packed, err := maven.Jars(ctx, "schema-registry", registryPOM)
	if err != nil {
		return nil, err
	}
	r := &Registry{}
	r.Server, err = maven.Serve(ctx, "schema-registry", func(folder string) (*exec.Cmd, string, error) {
		const name = "apicurio-registry-app-2.3.1.Final"
		unpack := exec.CommandContext(ctx, "tar", "-xzf", filepath.Join(packed, name+"-all.tar.gz"), "-C", folder)
		if text, err := unpack.CombinedOutput(); err != nil {
			return nil, "", fmt.Errorf("unpack it: %w: %s", err, text)
		}
		address, err := freeport.Address("127.0.0.1")
		r.URL = "http://" + address + "/apis/ccompat/v6"
		return exec.Command("java", "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dquarkus.http.host=127.0.0.1",
			"-Dquarkus.http.port="+strings.TrimPrefix(address, "127.0.0.1:"), "-jar", name+"-runner.jar"), r.URL + "/subjects", err
	})
	if err != nil {
		return nil, err
	}
	return r, nil
}
