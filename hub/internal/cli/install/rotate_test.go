package install

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func written(t *testing.T, o Options) *Folder {
	must(t, Write(o.Dir, planned(t, o)))
	f, err := Open(o.Dir)
	must(t, err)
	return f
}

func (f *Folder) text(t *testing.T, name string) string {
	content, err := f.read(name)
	must(t, err)
	return string(content)
}

func (f *Folder) certificate(t *testing.T, name string) *x509.Certificate {
	loaded, err := tls.X509KeyPair([]byte(f.text(t, name+".crt")), []byte(f.text(t, name+".key")))
	must(t, err)
	return loaded.Leaf
}

// run runs a script of the installation. Each program that would leave this machine prints its arguments, unless mocks has its body.
func (f *Folder) run(t *testing.T, mocks map[string]string, script string, args ...string) (string, error) {
	bin := t.TempDir()
	for _, name := range []string{"kubectl", "payhub", "ssh"} {
		body := "#!/bin/sh\n" + mocks[name] + "\necho " + name + ` "$@"`
		must(t, os.WriteFile(filepath.Join(bin, name), []byte(body), 0o700))
	}
	c := exec.Command(filepath.Join(f.dir, script), args...)
	c.Env = []string{"PATH=" + bin + ":" + os.Getenv("PATH")}
	out, err := c.CombinedOutput()
	return string(out), err
}

func TestCertificatesAreRenewedUnderTheirNames(t *testing.T) {
	names := func(c *x509.Certificate) string {
		return fmt.Sprint(c.Subject, c.DNSNames, c.IPAddresses, c.ExtKeyUsage, c.AuthorityKeyId)
	}
	for _, target := range Targets() {
		f := written(t, optionsFor(t, target))
		files := []string{"users/admin", "users/approver", "users/operator", "users/prometheus"}
		for _, node := range f.nodeFolders() {
			files = append(files, node+"/node", node+"/gateway")
		}
		before := map[string]*x509.Certificate{}
		for _, file := range files {
			before[file] = f.certificate(t, file)
		}
		must(t, os.RemoveAll(f.dir+"/users")) // They were handed out.
		_, err := f.RotateCertificates(today.Add(400 * day))
		must(t, err)
		for file, old := range before {
			if now := f.certificate(t, file); names(now) != names(old) || now.NotAfter.Sub(old.NotAfter) != 400*day {
				t.Errorf("%s of %s: %s until %s, and was %s", file, target, names(now), now.NotAfter, names(old))
			}
		}
	}
}

func TestARotationThatWouldDoHarmChangesNothing(t *testing.T) {
	f, other := written(t, optionsFor(t, Local)), written(t, optionsFor(t, Local))
	state := func() string {
		return f.text(t, "node-0/node.crt") + f.text(t, "audit.pub") + f.text(t, "node-0/gossip.key")
	}
	before := state()
	rejects := func(want string) func(Rotation, error) {
		return func(_ Rotation, err error) {
			if err == nil || !strings.Contains(err.Error(), want) || state() != before {
				t.Errorf("want %q and no change: %v", want, err)
			}
		}
	}
	rejects("has expired")(f.RotateCertificates(today.Add(authorityLifetime)))
	must(t, os.RemoveAll(f.dir+"/offline"))
	rejects("put the folder offline back")(f.RotateCertificates(today))
	must(t, os.Rename(other.dir+"/offline", f.dir+"/offline"))
	rejects("was not issued by")(f.RotateCertificates(today))
	rejects("the next step is add")(f.RotateGossipKey("use"))
	f.nodes["node-2"] = settings{} // An earlier release wrote neither setting.
	rejects("mask.key")(f.RotateAuditKey())
	rejects("gossip.keyFile")(f.RotateGossipKey("add"))
}

func TestEachStepOfAGossipRotationCanBeRepeated(t *testing.T) {
	text := "first\n"
	for _, step := range []string{"add", "use", "drop"} {
		next, err := nextGossipKeys(text, step)
		must(t, err)
		if again, err := nextGossipKeys(next, step); err != nil || again != next || next == text {
			t.Errorf("%s makes %q of %q, and then %q, %v", step, next, text, again, err)
		}
		text = next
	}
	if strings.HasPrefix(text, "first\n") {
		t.Error("the old key is left")
	}
}

func TestHelmGetsNewCertificatesWhereItsSecretsHaveTheOldOnes(t *testing.T) {
	f := written(t, optionsFor(t, Helm))
	created, err := f.run(t, nil, "create-secrets.sh")
	must(t, err)
	sources := map[string]string{} // by Secret and key
	for line := range strings.Lines(created) {
		words := strings.Fields(line)
		for _, flag := range words[7:] {
			parts := strings.Split(flag, "=")
			sources[words[6]+"/"+parts[1]] = parts[len(parts)-1]
		}
	}
	if files, _ := os.ReadDir(f.dir + "/secrets"); len(files) != len(sources) {
		t.Errorf("the Secrets have %v of %v", sources, files)
	}
	_, err = f.RotateCertificates(today)
	must(t, err)
	out, err := f.run(t, map[string]string{"kubectl": `[ "$2" = payments ] && echo "$5 $(cat)"; exit`}, "distribute-certificates.sh")
	must(t, err)
	sent := 0
	for line := range strings.Lines(out) {
		secret, text, _ := strings.Cut(line, " ")
		var patch struct{ Data map[string][]byte }
		must(t, json.Unmarshal([]byte(text), &patch))
		for key, content := range patch.Data {
			if string(content) == f.text(t, "secrets/"+sources[secret+"/"+key]) {
				sent++
			}
		}
	}
	if sent != 4 {
		t.Errorf("%d of the four files have arrived", sent)
	}
}
