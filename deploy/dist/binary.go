package main

import (
	"bytes"
	"debug/buildinfo"
	"debug/elf"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// staticLibraries are RocksDB and what it needs. Debian 12's RocksDB does not use liburing; later ones do.
var staticLibraries = []string{"rocksdb", "snappy", "lz4", "zstd", "z", "bz2", "gflags", "uring", "stdc++"}

// glibc matches the libraries that every target has. glibc stays shared: the binary loads OpenSSL with dlopen and resolves names through NSS.
var glibc = regexp.MustCompile(`^(lib(c|m|dl|pthread|resolv)\.so|ld-linux)`)

// systemFile is a file of an installed Debian package.
type systemFile struct{ path, pkg, version string }

// debianCompiler finds and links the libraries. Another compiler on the PATH brings its own C++ library, which no package accounts for.
const debianCompiler = "/usr/bin/gcc"

// findLibrary locates a library as the C compiler does.
func findLibrary(name string) (f systemFile, err error) {
	if f.path, err = run(debianCompiler, "-print-file-name="+name); err != nil || !filepath.IsAbs(f.path) {
		return f, fmt.Errorf("%s is not installed (run make setup)", name)
	}
	return owned(filepath.Clean(f.path))
}

// owned finds the package of a file, which dpkg may know under /lib or /usr/lib.
func owned(path string) (f systemFile, err error) {
	owner, err := run("dpkg-query", "--search", "*"+strings.TrimPrefix(path, "/usr"))
	if err != nil {
		return f, err
	}
	qualified, _, _ := strings.Cut(owner, ": ")
	f.pkg, _, _ = strings.Cut(qualified, ":")
	f.path = path
	f.version, err = run("dpkg-query", "--show", "--showformat=${Version}", qualified)
	return f, err
}

func (r *release) binaryPath() string { return filepath.Join(r.work, "payhub") }

// link builds the binary. The linker searches a folder with only static libraries first, so without a profile nothing has to be
// compiled differently from `make build`.
func (r *release) link() error {
	flags := "-static-libgcc -L" + r.work
	for _, name := range staticLibraries {
		f, err := findLibrary("lib" + name + ".a")
		if err != nil && name == "uring" {
			continue
		}
		if err == nil {
			err = os.Symlink(f.path, filepath.Join(r.work, filepath.Base(f.path)))
		}
		if err != nil {
			return err
		}
		r.linked, flags = append(r.linked, f), flags+" -l"+name
	}
	ldflags := fmt.Sprintf("-s -w -buildid= -X github.com/payhub/payhub/hub/internal/cli.linkedVersion=%s -extld %s -extldflags '%s -lm'",
		r.version, debianCompiler, flags)
	if _, err := run("go", "build", "-trimpath", "-pgo="+r.profile, "-ldflags", ldflags, "-o", r.binaryPath(), "./cmd/payhub"); err != nil {
		return err
	}
	var err error
	if r.binary, err = os.ReadFile(r.binaryPath()); err != nil {
		return err
	}
	needed, err := sharedLibraries(r.binaryPath())
	if others := slices.DeleteFunc(needed, glibc.MatchString); len(others) > 0 {
		return fmt.Errorf("the binary needs %s, which a target may not have (unset ROCKSDB_PREFIX)", others)
	}
	return err
}

func sharedLibraries(path string) ([]string, error) {
	f, err := elf.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return f.ImportedLibraries()
}

// oldestGlibc returns the highest symbol version of glibc that the binary uses.
func (r *release) oldestGlibc() (string, error) {
	f, err := elf.NewFile(bytes.NewReader(r.binary))
	if err != nil {
		return "", err
	}
	symbols, err := f.ImportedSymbols()
	minor := 0
	for _, s := range symbols {
		var n int
		if _, err := fmt.Sscanf(s.Version, "GLIBC_2.%d", &n); err == nil {
			minor = max(minor, n)
		}
	}
	return fmt.Sprintf("2.%d", minor), err
}

// generateFiles has the binary write its manual pages and completions.
func (r *release) generateFiles() error {
	payhub := func(args ...string) (string, error) {
		c := exec.Command(r.binaryPath(), args...)
		c.Env = []string{}
		return output(c)
	}
	r.generated = map[string][]byte{}
	for shell, path := range map[string]string{
		"bash": "bash-completion/completions/payhub", "zsh": "zsh/vendor-completions/_payhub", "fish": "fish/vendor_completions.d/payhub.fish",
	} {
		script, err := payhub("completion", shell)
		if err != nil {
			return err
		}
		r.generated[path] = []byte(script + "\n")
	}
	dir := filepath.Join(r.work, "man")
	if _, err := payhub("man", dir); err != nil {
		return err
	}
	pages, err := os.ReadDir(dir)
	for _, page := range pages {
		text, err := os.ReadFile(filepath.Join(dir, page.Name()))
		if err != nil {
			return err
		}
		r.generated["man/man1/"+page.Name()+".gz"] = compress(text)
	}
	return err
}

// module is a Go module in the binary.
type module struct{ path, version, dir string }

// findModules lists the modules in the binary, with the standard library first.
func (r *release) findModules() error {
	info, err := buildinfo.Read(bytes.NewReader(r.binary))
	if err != nil {
		return err
	}
	goroot, err := run("go", "env", "GOROOT")
	if err != nil {
		return err
	}
	r.modules = []module{{"stdlib", "v" + strings.TrimPrefix(info.GoVersion, "go"), goroot}}
	args := []string{"list", "-m", "-f", "{{.Dir}}"}
	for _, m := range info.Deps {
		args = append(args, m.Path)
	}
	dirs, err := run("go", args...)
	if err != nil {
		return err
	}
	for i, dir := range strings.Split(dirs, "\n") {
		r.modules = append(r.modules, module{info.Deps[i].Path, info.Deps[i].Version, dir})
	}
	return nil
}
