//go:build slow

package dist_test

import (
	"debug/elf"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/test/demo"
)

const version = "v1.2.3-rc.1"

// run runs a program in a folder and returns its output.
func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	c := exec.CommandContext(t.Context(), program, args...)
	c.Dir = dir
	return demo.Output(t, c)
}

// find returns the one file that matches a pattern.
func find(t *testing.T, dir, pattern string) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil || len(found) != 1 {
		t.Fatalf("%s in %s: %v, %v", pattern, dir, found, err)
	}
	return found[0]
}

func read(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func readJSON(t *testing.T, file string, into any) {
	t.Helper()
	if err := json.Unmarshal([]byte(read(t, file)), into); err != nil {
		t.Fatal(err)
	}
}

func TestEachArtefactMakesAPayment(t *testing.T) {
	out := t.TempDir()
	// The profile would have every package compiled again, so the compiler's own tool only checks that it can be read.
	run(t, "../..", "go", "tool", "preprofile", "-i", "deploy/dist/cpu.pprof", "-o", os.DevNull)
	t.Log(run(t, "../..", "make", "--silent", "dist", "DIST="+out, "VERSION="+version, "PGO=off"))
	if checked := run(t, out, "sha256sum", "--check", "--strict", "SHA256SUMS"); strings.Count(checked, ": OK") != 4 {
		t.Errorf("the checksums cover:\n%s", checked)
	}
	t.Run("tarball", func(t *testing.T) {
		dir := t.TempDir()
		run(t, dir, "tar", "--strip-components=1", "-xzf", find(t, out, "*.tar.gz"))
		checkPrefix(t, dir, "/usr/local")
	})
	t.Run("deb", func(t *testing.T) {
		dir, deb := t.TempDir(), find(t, out, "*.deb")
		run(t, dir, "dpkg-deb", "--extract", deb, ".")
		if fields := run(t, dir, "dpkg-deb", "--field", deb, "Version", "Depends"); !regexp.MustCompile(`^Version: 1\.2\.3~rc\.1\nDepends: libc6 \(>= 2\.\d\d\), passwd$`).MatchString(fields) {
			t.Errorf("the package has\n%s", fields)
		}
		checkPrefix(t, dir+"/usr", "/usr")
		hub := demo.At(dir + "/usr/bin/payhub")
		demo.Output(t, hub("config", "show", "--config", dir+"/etc/payhub/payhub.yaml"))
	})
	t.Run("image", func(t *testing.T) { checkImage(t, find(t, out, "*.oci.tar")) })
	t.Run("SBOM", func(t *testing.T) {
		var bom struct{ Components []struct{ PURL string } }
		readJSON(t, find(t, out, "*.cdx.json"), &bom)
		for _, want := range []string{"pkg:golang/stdlib@v1.", "pkg:golang/github.com/hashicorp/raft@v", "/librocksdb-dev@", "/libc6@", "pkg:npm/svelte@"} {
			if !slices.ContainsFunc(bom.Components, func(c struct{ PURL string }) bool { return strings.Contains(c.PURL, want) }) {
				t.Errorf("no component has %s", want)
			}
		}
	})
}

// checkPrefix checks files that are meant to be installed below a prefix.
func checkPrefix(t *testing.T, dir, prefix string) {
	binary, err := elf.Open(dir + "/bin/payhub")
	if err != nil {
		t.Fatal(err)
	}
	defer binary.Close()
	needed, err := binary.ImportedLibraries()
	if others := slices.DeleteFunc(needed, regexp.MustCompile(`^(libc\.|libm\.|ld-linux)`).MatchString); err != nil || len(others) > 0 {
		t.Errorf("beside glibc, the binary needs %v, %v", others, err)
	}
	for _, name := range []string{
		"man/man1/payhub.1.gz", "man/man1/payhub-payment-create.1.gz",
		"bash-completion/completions/payhub", "zsh/*/_payhub", "fish/*/payhub.fish",
		"doc/payhub/copyright", "doc/payhub/licences/librocksdb-dev", "doc/payhub/licences/github.com/hashicorp/raft/LICENSE",
	} {
		find(t, dir+"/share", name)
	}
	if unit := read(t, dir+"/lib/systemd/system/payhub.service"); !strings.Contains(unit, "ExecStart="+prefix+"/bin/payhub ") {
		t.Errorf("the unit does not start %s/bin/payhub", prefix)
	}
	pay(t, demo.At(dir+"/bin/payhub"), "--data", t.TempDir())
}

func pay(t *testing.T, payhub demo.Program, flags ...string) {
	if got := demo.Output(t, payhub("--version")); got != "payhub version "+version {
		t.Errorf("--version prints %q", got)
	}
	demo.Start(t, payhub, flags...).Pay("10.50")
}

// checkImage unpacks the layers and runs the entry point as a container runtime would: with the image as its root, as the image's user.
func checkImage(t *testing.T, archive string) {
	dir, root := t.TempDir(), t.TempDir()
	run(t, dir, "tar", "-xf", archive)
	type descriptor struct{ Digest string }
	blob := func(d descriptor) string {
		file := filepath.Join(dir, "blobs", strings.Replace(d.Digest, ":", "/", 1))
		if sum := run(t, dir, "sha256sum", file); "sha256:"+sum[:64] != d.Digest {
			t.Errorf("%s has the digest %s", d.Digest, sum)
		}
		return file
	}
	var index struct{ Manifests []descriptor }
	var manifest struct {
		Config descriptor
		Layers []descriptor
	}
	var image struct {
		Config struct {
			Entrypoint, Env  []string
			User, WorkingDir string
		}
	}
	readJSON(t, dir+"/index.json", &index)
	readJSON(t, blob(index.Manifests[0]), &manifest)
	readJSON(t, blob(manifest.Config), &image)
	for _, layer := range manifest.Layers {
		run(t, root, "tar", "--numeric-owner", "-xpzf", blob(layer))
	}
	var uid, gid int
	if _, err := fmt.Sscanf(image.Config.User, "%d:%d", &uid, &gid); err != nil || uid == 0 || os.Chmod(root, 0o755) != nil {
		t.Fatalf("the user is %q, %v", image.Config.User, err)
	}
	payhub := func(args ...string) *exec.Cmd {
		c := &exec.Cmd{Path: image.Config.Entrypoint[0], Args: slices.Concat(image.Config.Entrypoint, args), Env: image.Config.Env, Dir: image.Config.WorkingDir}
		c.SysProcAttr = &syscall.SysProcAttr{Chroot: root, Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid), NoSetGroups: true}}
		if os.Getuid() != 0 { // only a user namespace allows chroot
			c.SysProcAttr.Cloneflags = syscall.CLONE_NEWUSER
			c.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{ContainerID: uid, HostID: os.Getuid(), Size: 1}}
			c.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{ContainerID: gid, HostID: os.Getgid(), Size: 1}}
		}
		return c
	}
	if got := demo.Output(t, payhub("version")); !strings.Contains(got, "RSA signatures: OpenSSL") {
		t.Errorf("the image's OpenSSL is not loaded: %s", got)
	}
	demo.Output(t, payhub("config", "show", "--hub.tenants", "[{id: a, reconciliation: {timeZone: Africa/Nairobi}}]"))
	pay(t, payhub)
	find(t, root, "var/lib/payhub/partitions")
}
