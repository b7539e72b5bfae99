package main

import (
	"bytes"
	"debug/elf"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// publicRoots holds Mozilla's certificates. The machine's own bundle is not used: it may have private authorities too.
const publicRoots = "/usr/share/ca-certificates/mozilla"

// findRuntime lists what the image needs beside the binary: the roots, OpenSSL for fast RSA, and the shared libraries of both programs.
func (r *release) findRuntime() error {
	roots, err := owned(publicRoots)
	if err != nil {
		return err
	}
	r.runtime = []systemFile{roots}
	names, err := sharedLibraries(r.binaryPath())
	if err != nil {
		return err
	}
	names = append(names, "libcrypto.so.3")
	for i := 0; i < len(names); i++ {
		if slices.Contains(names[:i], names[i]) {
			continue
		}
		f, err := findLibrary(names[i])
		if err != nil {
			return err
		}
		needed, err := sharedLibraries(f.path)
		if err != nil {
			return err
		}
		r.runtime, names = append(r.runtime, f), append(names, needed...)
	}
	return nil
}

// interpreter returns the path of the binary's dynamic loader.
func (r *release) interpreter() (string, error) {
	f, err := elf.NewFile(bytes.NewReader(r.binary))
	if err != nil {
		return "", err
	}
	section := f.Section(".interp")
	if section == nil {
		return "", errors.New("the binary has no interpreter")
	}
	path, err := section.Data()
	return strings.TrimRight(string(path), "\x00"), err
}

// baseLayer is all that the binary needs of an operating system.
func (r *release) baseLayer() *tree {
	t := newTree()
	loader, err := r.interpreter()
	t.err = err
	t.add(strings.TrimPrefix(loader, "/"), 0o755, t.read(loader))
	for _, f := range r.runtime {
		if f.path != publicRoots {
			t.add(strings.TrimPrefix(f.path, "/"), 0o755, t.read(f.path))
		}
	}
	var bundle []byte
	certificates, _ := filepath.Glob(publicRoots + "/*.crt") // the pattern is well-formed
	for _, file := range certificates {
		bundle = append(append(bundle, t.read(file)...), '\n')
	}
	t.add("etc/ssl/certs/ca-certificates.crt", 0o644, bundle)
	t.add("etc/passwd", 0o644, []byte("root:x:0:0::/:/sbin/nologin\npayhub:x:10001:10001::/var/lib/payhub:/sbin/nologin\n"))
	t.add("etc/group", 0o644, []byte("root:x:0:\npayhub:x:10001:\n"))
	t.add("etc/nsswitch.conf", 0o644, []byte("hosts: files dns\n"))
	t.put("tmp", entry{folder: true, mode: 0o1777})
	t.put("var/lib/payhub", entry{folder: true, mode: 0o750, owner: 10001})
	return t
}

// imageConfig runs payhub as deploy/Dockerfile does.
func (r *release) imageConfig() *v1.ConfigFile {
	return &v1.ConfigFile{
		OS: "linux", Architecture: runtime.GOARCH, Created: v1.Time{Time: r.date}, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{
			Entrypoint: []string{"/usr/local/bin/payhub"}, Cmd: []string{"server"}, User: "10001:10001", WorkingDir: "/var/lib/payhub",
			Env:          []string{"PATH=/usr/local/bin", "PAYHUB_ENGINE_DATA=/var/lib/payhub"},
			Volumes:      map[string]struct{}{"/var/lib/payhub": {}},
			ExposedPorts: map[string]struct{}{"8080/tcp": {}, "9600/tcp": {}, "26500/tcp": {}, "26501/tcp": {}, "26502/tcp": {}, "26502/udp": {}},
			Labels:       map[string]string{"org.opencontainers.image.title": "payhub", "org.opencontainers.image.version": r.version},
		},
	}
}

// image returns an archive of an OCI image layout.
func (r *release) image() ([]byte, error) {
	program := newTree()
	program.add("usr/local/bin/payhub", 0o755, r.binary)
	program.addLicences("usr/share/doc/payhub", r.modules, slices.Concat(r.linked, r.runtime))
	image, err := mutate.ConfigFile(mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON), r.imageConfig())
	if err != nil {
		return nil, err
	}
	for _, t := range []*tree{r.baseLayer(), program} {
		archive, err := t.tar(r.date)
		if err != nil {
			return nil, err
		}
		packed := compress(archive)
		layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(packed)), nil }, tarball.WithMediaType(types.OCILayer))
		if err == nil {
			image, err = mutate.AppendLayers(image, layer)
		}
		if err != nil {
			return nil, err
		}
	}
	tag := strings.NewReplacer("~", "-", "+", "_").Replace(r.number)
	dir, err := layout.Write(filepath.Join(r.work, "oci"), empty.Index)
	if err == nil {
		err = dir.AppendImage(image, layout.WithAnnotations(map[string]string{
			"org.opencontainers.image.ref.name": tag, "io.containerd.image.name": "localhost/payhub:" + tag,
		}))
	}
	if err != nil {
		return nil, err
	}
	forDocker, err := dockerManifest(image, "localhost/payhub:"+tag)
	if err != nil {
		return nil, err
	}
	t := newTree()
	t.add("manifest.json", 0o644, forDocker)
	err = fs.WalkDir(os.DirFS(string(dir)), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			t.add(name, 0o644, t.read(filepath.Join(string(dir), name)))
		}
		return err
	})
	t.err = errors.Join(t.err, err)
	return t.tar(r.date)
}

// dockerManifest describes the layout's blobs to Docker's classic image store, which does not read index.json.
func dockerManifest(image v1.Image, name string) ([]byte, error) {
	manifest, err := image.Manifest()
	if err != nil {
		return nil, err
	}
	blob := func(d v1.Descriptor) string { return "blobs/" + d.Digest.Algorithm + "/" + d.Digest.Hex }
	entry := tarball.Descriptor{Config: blob(manifest.Config), RepoTags: []string{name}}
	for _, layer := range manifest.Layers {
		entry.Layers = append(entry.Layers, blob(layer))
	}
	return json.Marshal(tarball.Manifest{entry})
}
