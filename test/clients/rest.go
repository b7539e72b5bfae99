package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"
)

// walker is a published client of the REST API, with a program that walks through the API and checks by itself what it gets.
type walker struct {
	*client
	// prefix stands before the ids in its models, so that walkers do not meet in one engine.
	prefix string
	walk   func(home, cache, address, models string) *exec.Cmd
}

// walkers are all that are run.
var walkers = []walker{
	{
		&client{name: "rest-node-8.8.4", tools: []string{"node", "npm"}, install: installNode}, "node",
		func(home, cache, address, models string) *exec.Cmd {
			c := exec.Command("node", filepath.Join(home, "node", "rest.js"), address, models)
			c.Env = append(os.Environ(), "NODE_PATH="+filepath.Join(cache, "node", "node_modules"))
			return c
		},
	},
	{
		&client{name: "rest-surface-8.8.4", tools: []string{"node", "npm"}, install: installNode}, "surface",
		func(home, cache, address, _ string) *exec.Cmd {
			page := filepath.Join(home, "CONFORMANCE.md")
			c := exec.Command("node", filepath.Join(home, "node", "surface.js"), address, page)
			c.Env = append(os.Environ(), "NODE_PATH="+filepath.Join(cache, "node", "node_modules"))
			return c
		},
	},
	javaWalker("8.8.14", "java88"),
	javaWalker("8.9.0", "java89"),
}

func javaWalker(version, prefix string) walker {
	return walker{
		&client{name: "rest-java-" + version, tools: []string{"java", "javac", "mvn"}, install: installJavaFrom("java/rest", version)}, prefix,
		func(home, cache, address, models string) *exec.Cmd {
			source := filepath.Join(home, "java", "rest", "Walk.java")
			return exec.Command("java", javaArguments(filepath.Join(cache, "rest-"+version), source, address, models, prefix)...)
		},
	}
}

// walkREST runs the walkers and names those whose tools are not there.
func walkREST(only []string, target *target, home, cache string) (left []string, err error) {
	for _, w := range walkers {
		if len(only) > 0 && !slices.Contains(only, w.name) {
			continue
		}
		if target.rest == "" {
			fmt.Printf("%s is not run: it needs the HTTP address of a payhub that is started here\n", w.name)
			continue
		}
		if tool := w.missing(); tool != "" {
			left = append(left, fmt.Sprintf("%s (no %s)", w.name, tool))
			continue
		}
		if err := w.run(target, home, cache); err != nil {
			return left, fmt.Errorf("%s: %w", w.name, err)
		}
	}
	return left, nil
}

func (w *walker) run(target *target, home, cache string) error {
	if err := w.install(home, cache); err != nil {
		return fmt.Errorf("installing: %w", err)
	}
	models, err := os.MkdirTemp("", "payhub-clients-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(models)
	if err := writeResources(home, models, w.prefix); err != nil {
		return err
	}
	began := time.Now()
	if out, err := w.walk(home, cache, target.rest, models).CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	fmt.Printf("%s walked through the REST API in %v\n", w.name, time.Since(began).Round(100*time.Millisecond))
	return nil
}
