// Package opensearch starts a real OpenSearch for tests: version 2.19 from Maven Central, one node, on free ports of the
// loopback, in a folder of its own. It speaks the API that Elasticsearch 7.10 has; plugins, such as index state management, it
// has none.
package opensearch

import (
	"context"
	_ "embed"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/test/maven"
)

//go:embed pom.xml
var pom []byte

//go:embed Server.java
var program []byte

// MaxContentLength is the largest request that the server accepts, in bytes. Server.java sets it.
const MaxContentLength = 12 << 20

// Server is a running OpenSearch.
type Server struct {
	*maven.Server
	// URL is where its API is.
	URL string
}

// Start installs OpenSearch if need be and starts it; it returns when the server answers, after about 15 s of processor time.
// A *maven.Unavailable says what is missing on this machine.
func Start(ctx context.Context) (*Server, error) {
	jars, err := maven.Jars(ctx, "opensearch", pom)
	if err != nil {
		return nil, err
	}
	s := &Server{}
	s.Server, err = maven.Serve(ctx, "opensearch", func(folder string) (*exec.Cmd, string, error) {
		address, err := freeport.Address("127.0.0.1")
		if err != nil {
			return nil, "", err
		}
		own, err := freeport.Address("127.0.0.1")
		if err != nil {
			return nil, "", err
		}
		s.URL = "http://" + address
		source := filepath.Join(folder, "Server.java")
		return exec.Command("java", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", filepath.Join(jars, "*"), source,
			filepath.Join(folder, "node"), port(address), port(own)), s.URL, os.WriteFile(source, program, 0o644)
	})
	if err != nil {
		return nil, err
	}
	return s, nil
}

func port(address string) string { return address[len("127.0.0.1:"):] }
