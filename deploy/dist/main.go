// Command dist builds payhub's release artefacts: a tarball, a Debian package, an OCI image, an SBOM and their checksums.
// It runs on Debian or Ubuntu, for the machine's own architecture. It is a module of its own so that its libraries stay out of the product.
package main

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// release is what all artefacts are made from.
type release struct {
	version string    // as the binary prints it
	number  string    // as packageVersion writes it
	date    time.Time // of every file, so that one commit always gives the same artefacts
	work    string    // a temporary folder
	profile string    // the value of go build -pgo

	binary    []byte
	linked    []systemFile // static libraries in the binary
	runtime   []systemFile // shared libraries that only the image carries
	modules   []module
	generated map[string][]byte // manual pages and completions, by their path below share/
}

func main() {
	root := flag.String("root", "../..", "the checkout")
	out := flag.String("out", "dist", "the folder for the artefacts, relative to the checkout")
	version := flag.String("version", "devel", "the version, such as v1.2.3")
	profile := flag.String("pgo", "off", "the CPU profile that guides the compiler, relative to the checkout")
	flag.Parse()
	log.SetFlags(0)
	if err := os.Chdir(*root); err != nil {
		log.Fatal("dist: ", err)
	}
	if err := build(*out, *version, *profile); err != nil {
		log.Fatal("dist: ", err)
	}
}

func build(out, version, profile string) (err error) {
	r := &release{version: version, number: packageVersion(version), date: sourceDate(), profile: profile}
	if r.work, err = os.MkdirTemp("", "payhub-dist-"); err != nil {
		return err
	}
	defer os.RemoveAll(r.work)
	if err := errors.Join(r.link(), os.MkdirAll(out, 0o755)); err != nil {
		return err
	}
	if err := errors.Join(r.generateFiles(), r.findModules(), r.findRuntime()); err != nil {
		return err
	}
	base := fmt.Sprintf("payhub_%s_linux_%s", r.number, runtime.GOARCH)
	var sums bytes.Buffer
	for _, artefact := range []struct {
		name  string
		build func() ([]byte, error)
	}{
		{base + ".tar.gz", func() ([]byte, error) { return r.tarball(base) }},
		{base + ".deb", r.deb},
		{base + ".oci.tar", r.image},
		{base + ".cdx.json", r.sbom},
	} {
		content, err := artefact.build()
		if err == nil {
			err = os.WriteFile(filepath.Join(out, artefact.name), content, 0o644)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", artefact.name, err)
		}
		fmt.Fprintf(&sums, "%x  %s\n", sha256.Sum256(content), artefact.name)
		fmt.Printf("%6.1f MB  %s\n", float64(len(content))/1e6, filepath.Join(out, artefact.name))
	}
	return os.WriteFile(filepath.Join(out, "SHA256SUMS"), sums.Bytes(), 0o644)
}

// sourceDate is SOURCE_DATE_EPOCH, or the time of the last commit, or now.
func sourceDate() time.Time {
	text := os.Getenv("SOURCE_DATE_EPOCH")
	if text == "" {
		text, _ = run("git", "log", "-1", "--format=%ct") // a source archive has no commits
	}
	seconds, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		seconds = time.Now().Unix()
	}
	return time.Unix(seconds, 0).UTC()
}

// run returns the standard output of a program, without surrounding white space.
func run(program string, args ...string) (string, error) {
	return output(exec.Command(program, args...))
}

func output(c *exec.Cmd) (string, error) {
	var stderr bytes.Buffer
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", c, err, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}
