package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	tagged       = regexp.MustCompile(`^v?\d+\.\d+`)
	commitsSince = regexp.MustCompile(`-(\d+)-(g[0-9a-f]+)`)
)

// packageVersion writes what git describe prints so that Debian sorts it correctly: v1.2.3-rc.1 before v1.2.3, and v1.2.3-4-gabc after it.
func packageVersion(version string) string {
	if !tagged.MatchString(version) {
		return "0.0.0+" + strings.ReplaceAll(version, "-", ".")
	}
	version = commitsSince.ReplaceAllString(strings.TrimPrefix(version, "v"), "+$1.$2")
	return strings.NewReplacer("-dirty", "+dirty", "-", "~").Replace(version)
}

// installed returns the files below a prefix such as usr.
func (r *release) installed(prefix string) *tree {
	t := newTree()
	t.add(prefix+"/bin/payhub", 0o755, r.binary)
	for name, content := range r.generated {
		t.add(prefix+"/share/"+name, 0o644, content)
	}
	doc := prefix + "/share/doc/payhub"
	t.add(doc+"/payhub.example.yaml", 0o644, t.read("deploy/payhub.example.yaml"))
	t.addManual(doc)
	t.addDeployment(prefix + "/share/payhub")
	t.addLicences(doc, r.modules, r.linked)
	return t
}

// tarball holds one folder with the layout of /usr/local.
func (r *release) tarball(folder string) ([]byte, error) {
	t := r.installed(folder)
	t.add(folder+"/lib/systemd/system/payhub.service", 0o644, t.read("deploy/payhub.service"))
	archive, err := t.tar(r.date)
	return compress(archive), err
}

const control = `Package: payhub
Version: %s
Architecture: %s
Maintainer: The payhub project
Installed-Size: %d
Depends: libc6 (>= %s), passwd
Recommends: ca-certificates, libssl3
Section: misc
Priority: optional
Description: payment hub with a Zeebe-compatible BPMN engine
 payhub connects account systems to payment schemes. One program holds the
 engine, the payment API, connectors, reconciliation and the console.
`

func (r *release) deb() ([]byte, error) {
	architecture, err := run("dpkg", "--print-architecture")
	if err != nil {
		return nil, err
	}
	libc, err := r.oldestGlibc()
	if err != nil {
		return nil, err
	}
	t := r.installed("usr")
	t.add("usr/lib/systemd/system/payhub.service", 0o644, bytes.ReplaceAll(t.read("deploy/payhub.service"), []byte("/usr/local/bin/"), []byte("/usr/bin/")))
	t.add("etc/payhub/payhub.yaml", 0o644, t.read("deploy/dist/debian/payhub.yaml"))
	size := 0
	for _, e := range t.entries {
		size += len(e.content)/1024 + 1
	}
	t.add("DEBIAN/control", 0o644, fmt.Appendf(nil, control, r.number, architecture, size, libc))
	t.add("DEBIAN/conffiles", 0o644, []byte("/etc/payhub/payhub.yaml\n"))
	for _, script := range []string{"postinst", "prerm"} {
		t.add("DEBIAN/"+script, 0o755, t.read("deploy/dist/debian/"+script))
	}
	dir, file := filepath.Join(r.work, "deb"), filepath.Join(r.work, "payhub.deb")
	if err := t.write(dir); err != nil {
		return nil, err
	}
	// xz would save a quarter and take ten times as long.
	c := exec.Command("dpkg-deb", "--root-owner-group", "-Zgzip", "-z6", "--build", dir, file)
	c.Env = append(os.Environ(), fmt.Sprint("SOURCE_DATE_EPOCH=", r.date.Unix()))
	if _, err := output(c); err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}
