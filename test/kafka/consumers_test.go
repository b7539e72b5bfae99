//go:build slow

package kafka_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/demo"
)

const installConsumers = `cp "$0"/* . && python3 -m venv .venv && .venv/bin/pip install -q --no-compile kafka-python==3.0.13
	echo {} >package.json && npm install --no-audit --no-fund --ignore-scripts --prefer-offline kafkajs@2.2.4`

// Each consumer is installed without further packages. Those that cannot read LZ4 show that the trial tells the codecs apart.
func TestUsualConsumersReadTheDefaultCompression(t *testing.T) {
	server, dir := broker(t), t.TempDir()
	sources, err := filepath.Abs("consumers")
	if err != nil {
		t.Fatal(err)
	}
	install := exec.Command("sh", "-ec", installConsumers, sources)
	install.Dir = dir
	demo.Output(t, install)
	exporters := fmt.Sprintf(`[{kind: kafka, brokers: [%q], topic: standard, create: {partitions: 1}},
		{kind: kafka, id: lz4, brokers: [%[1]q], topic: lz4, compression: lz4, create: {partitions: 1}}]`, server.Address)
	demo.Start(t, demo.Built(t), "--data", t.TempDir(), "--exporters", exporters).Pay("10.50")
	testkit.Eventually(t, "both topics have records", func() bool { return server.Bytes("standard") > 0 && server.Bytes("lz4") > 0 })

	for _, c := range []struct {
		command  []string
		readsLZ4 bool
	}{
		{[]string{"java", "-XX:TieredStopAtLevel=1", "-cp", server.ClassPath(), "Read.java"}, true},
		{[]string{dir + "/.venv/bin/python", "read.py"}, false},
		{[]string{"node", "read.cjs"}, false},
	} {
		t.Run(filepath.Base(c.command[0]), func(t *testing.T) {
			for topic, isReadable := range map[string]bool{"standard": true, "lz4": c.readsLZ4} {
				ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
				var errs strings.Builder
				consumer := exec.CommandContext(ctx, c.command[0], append(c.command[1:], server.Address, topic)...)
				consumer.Dir, consumer.Stderr = dir, &errs
				out, err := consumer.Output()
				cancel()
				var record struct{ ValueType string }
				hasRead := err == nil && json.Unmarshal(out, &record) == nil && record.ValueType != ""
				if hasRead != isReadable || !hasRead && !strings.Contains(strings.ToLower(errs.String()), "lz4") {
					t.Errorf("the topic %s gives %.200s, %v\n%s", topic, out, err, &errs)
				}
			}
		})
	}
}
