package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// version of the toolkit; package.json names it too.
const version = "18.19.2"

// toolkit is the installed package.
func (s *suite) toolkit() string { return filepath.Join(s.home, "node_modules/ml-testing-toolkit") }

// install installs the toolkit from the package registry unless it is there. errAbsent when there is no Node or the registry cannot be
// reached.
func (s *suite) install(ctx context.Context) error {
	done := filepath.Join(s.home, ".installed")
	if _, err := os.Stat(done); err == nil {
		return nil
	}
	for _, program := range []string{"node", "npm"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("%w: %s is not installed", errAbsent, program)
		}
	}
	if err := os.RemoveAll(s.home); err != nil { // npm would trust what an interrupted installation has left
		return err
	}
	if err := os.MkdirAll(s.home, 0o755); err != nil {
		return err
	}
	text, err := os.ReadFile(filepath.Join(s.folder, "package.json"))
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(s.home, "package.json"), text, 0o644); err != nil {
		return err
	}
	fmt.Println("ttk: installing the Mojaloop Testing Toolkit", version, "(about a minute)")
	if err := s.npm(ctx, 10*time.Minute, "install", "--omit=dev", "--ignore-scripts", "--no-package-lock", "--no-audit", "--no-fund"); err != nil {
		if s.npm(ctx, time.Minute, "view", "ml-testing-toolkit@"+version, "version") != nil {
			return fmt.Errorf("%w: npm does not reach a registry that has the toolkit", errAbsent)
		}
		return fmt.Errorf("npm install: %w", err)
	}
	return os.WriteFile(done, nil, 0o644)
}

func (s *suite) npm(ctx context.Context, most time.Duration, arguments ...string) error {
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	c := exec.CommandContext(ctx, "npm", arguments...)
	c.Dir = s.home
	out, err := c.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return nil
}
