// Package maven gets the servers that tests run from Maven Central.
package maven

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

// Unavailable says why this machine cannot run a server.
type Unavailable struct{ Server, Reason string }

// Error implements error.
func (u *Unavailable) Error() string { return "no " + u.Server + " can be started here: " + u.Reason }

// Jars gives the folder with the jars of a server, in the user's cache: those that a POM names, and what they need. The
// folder is filled once, whoever asks at the same time. An *Unavailable says what is missing on this machine.
func Jars(ctx context.Context, server string, pom []byte) (string, error) {
	for _, program := range []string{"java", "mvn"} {
		if _, err := exec.LookPath(program); err != nil {
			return "", &Unavailable{server, program + " is missing (cure: make setup-test)"}
		}
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	home := filepath.Join(cache, "payhub-test", server)
	if err := os.MkdirAll(home, 0o755); err != nil {
		return "", err
	}
	unlock, err := Lock(filepath.Join(home, "lock"))
	if err != nil {
		return "", err
	}
	defer unlock()
	jars, file := filepath.Join(home, "jars"), filepath.Join(home, "pom.xml")
	if done, err := os.ReadFile(file); err == nil && bytes.Equal(done, pom) {
		return jars, nil
	}
	wanted := filepath.Join(home, "wanted.xml")
	if err := os.WriteFile(wanted, pom, 0o644); err != nil {
		return "", err
	}
	if err := os.RemoveAll(jars); err != nil {
		return "", err
	}
	out, err := exec.CommandContext(ctx, "mvn", "-q", "-B", "-f", wanted, "dependency:copy-dependencies", "-DoutputDirectory="+jars).CombinedOutput()
	if err != nil {
		return "", &Unavailable{server, fmt.Sprintf("its jars cannot be had from Maven Central: %v\n%s", err, out)}
	}
	return jars, os.Rename(wanted, file)
}

// Lock takes a file for this process alone, and waits until it may.
func Lock(file string) (unlock func(), err error) {
	f, err := os.Create(file)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		f.Close()
		return nil, fmt.Errorf("lock %s: %w", file, err)
	}
	return func() { f.Close() }, nil
}
