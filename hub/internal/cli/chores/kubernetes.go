package chores

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
)

const (
	// release is the name of both Helm's release and its StatefulSet.
	release       = "payhub"
	restoreSecret = "payhub-restore"
	restoreJobs   = "app.kubernetes.io/name=payhub-restore,app.kubernetes.io/instance=" + release
)

// kubernetes acts on the pods of the chart.
type kubernetes struct {
	shell
	namespace string
	// chart is the chart's path, and values a file that overrides all other values in a restore. Each may be empty.
	chart, values string
	// deployed has the values of the existing release, such as those of --set.
	deployed []byte
}

func (k *kubernetes) kubectl(ctx context.Context, args ...string) *exec.Cmd {
	return k.command(ctx, "kubectl", slices.Concat([]string{"--namespace", k.namespace}, args)...)
}

func (k *kubernetes) helm(ctx context.Context, args ...string) *exec.Cmd {
	return k.command(ctx, "helm", slices.Concat([]string{"--namespace", k.namespace}, args)...)
}

// readNodes returns the ids of the pods. The values of an existing release override values.yaml.
func (k *kubernetes) readNodes(ctx context.Context) (ids []int32, err error) {
	var revisions, deployed bytes.Buffer
	if err := runInto(&revisions, k.kubectl(ctx, "get", "secrets", "--selector", "owner=helm,name="+release, "--output", "name")); err != nil {
		return nil, err
	}
	if revisions.Len() > 0 {
		if err := runInto(&deployed, k.helm(ctx, "get", "values", release, "--output", "yaml")); err != nil {
			return nil, err
		}
	}
	k.deployed = deployed.Bytes()
	own, err := os.ReadFile(filepath.Join(k.dir, "values.yaml"))
	var overrides []byte
	if err == nil && k.values != "" {
		overrides, err = os.ReadFile(k.values)
	}
	if err != nil {
		return nil, err
	}
	var replicas int32
	for _, text := range [][]byte{own, k.deployed, overrides} {
		var values struct{ Replicas int32 }
		if err := yaml.Unmarshal(text, &values); err != nil {
			return nil, errors.New("the chart's values: " + yaml.FormatError(err, false, false)) // The source may have secrets.
		}
		if values.Replicas > 0 {
			replicas = values.Replicas
		}
	}
	if replicas == 0 {
		return nil, errors.New("values.yaml has no replicas")
	}
	for id := range replicas {
		ids = append(ids, id)
	}
	return ids, nil
}

var forwarded = regexp.MustCompile(`127\.0\.0\.1:\d+`)

// connect forwards a port for each call, because a forward ends with its pod.
func (k *kubernetes) connect(ctx context.Context, id int32, l listener) (address string, stop func(), err error) {
	port := map[listener]string{managementListener: ":9600", apiListener: ":8080"}[l]
	c := k.kubectl(ctx, "port-forward", fmt.Sprint(release, "-", id), port)
	var stderr strings.Builder
	c.Stdout, c.Stderr = nil, &stderr
	out, err := c.StdoutPipe()
	if err == nil {
		err = c.Start()
	}
	if err != nil {
		return "", nil, err
	}
	stop = func() {
		_ = c.Process.Kill() // It may have ended.
		_ = c.Wait()
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if address = forwarded.FindString(lines.Text()); address != "" {
			go io.Copy(io.Discard, out) // kubectl prints a line for each connection.
			return address, stop, nil
		}
	}
	stop()
	return "", nil, errors.New("kubectl port-forward: " + strings.TrimSpace(stderr.String()))
}

func (k *kubernetes) restart(ctx context.Context) error {
	return run(k.kubectl(ctx, "rollout", "restart", "statefulset/"+release))
}

// upgrade does not let Helm wait, because a Helm that is killed leaves its release locked.
func (k *kubernetes) upgrade(ctx context.Context) error {
	return run(k.helm(ctx, "upgrade", release, k.chart, "--values", "values.yaml"))
}

// planRestore leaves the work to the chart, which checks the Secrets and the stores before it stops the nodes.
func (k *kubernetes) planRestore(replayFlags []string) []step {
	flags, _ := json.Marshal(append([]string{}, replayFlags...)) // They are strings.
	restore := func(ctx context.Context) error {
		err := k.cleanUp(ctx)
		if err == nil {
			err = run(k.kubectl(ctx, "create", "secret", "generic", restoreSecret, "--from-file="+identityFile, "--from-file="+publicKeyFile))
		}
		if err == nil {
			err = k.apply(ctx, "--set", "restore.enabled=true", "--set-json", "restore.replayFlags="+string(flags), "--timeout", "2h")
		}
		return errors.Join(err, k.cleanUp(context.WithoutCancel(ctx)))
	}
	start := func(ctx context.Context) error {
		return k.apply(ctx, "--set", "restore.enabled=false", "--set-json", "restore.replayFlags=[]")
	}
	return []step{{"stop the pods, and restore their volumes with the chart's Jobs", restore}, {"start the pods", start}}
}

func (k *kubernetes) apply(ctx context.Context, flags ...string) error {
	args := []string{"upgrade", "--install", release, k.chart, "--values", "values.yaml", "--values", "-"}
	if k.values != "" {
		args = append(args, "--values", k.values)
	}
	c := k.helm(ctx, append(args, flags...)...)
	c.Stdin = bytes.NewReader(k.deployed)
	return run(c)
}

// cleanUp prints the Jobs' logs, and deletes the Jobs and the backup key. A Job that is left would keep its volumes from being deleted.
func (k *kubernetes) cleanUp(ctx context.Context) error {
	var pods strings.Builder
	listed := runInto(&pods, k.kubectl(ctx,
		"get", "pods", "--selector", restoreJobs, "--sort-by", ".metadata.creationTimestamp", "--output", "name"))
	for pod := range strings.FieldsSeq(pods.String()) {
		_ = run(k.kubectl(ctx, "logs", pod, "--all-containers", "--prefix", "--ignore-errors")) // A pod that never ran has none.
	}
	return errors.Join(listed,
		run(k.kubectl(ctx, "delete", "jobs", "--selector", restoreJobs, "--cascade=foreground", "--ignore-not-found")),
		run(k.kubectl(ctx, "delete", "secret", restoreSecret, "--ignore-not-found")))
}
