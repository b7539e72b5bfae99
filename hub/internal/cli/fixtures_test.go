package cli

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/encoding/protodelim"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server"
	"github.com/payhub/payhub/internal/testkit"
)

// listed waits until the lists have all payments as committed.
func (n *liveNode) listed(t *testing.T, paid []string) {
	t.Helper()
	for _, id := range paid {
		n.becomes(t, id, "COMMITTED")
	}
}

// says waits until health and the console's page of the cluster say why an exporter does not get on, and what to do.
func (n *liveNode) says(t *testing.T, exporter, reason string) {
	t.Helper()
	named := "exporter " + exporter + " is failing"
	testkit.Succeeds(t, "the hub", func() error {
		var cluster struct {
			Findings []struct{ What, Cure string }
		}
		if err := n.ask(t, http.MethodGet, "/api/v1/cluster", "", &cluster); err != nil {
			return err
		}
		health := n.management(t, "/health/ready")
		for _, f := range cluster.Findings {
			if strings.Contains(f.What, named) && strings.Contains(f.What, reason) && f.Cure != "" && strings.Contains(health, named) && strings.Contains(health, reason) {
				return nil
			}
		}
		return fmt.Errorf("%s: health says %s, the console %+v", exporter, health, cluster.Findings)
	})
}

// liveNode is a payhub dev in this process, on free ports.
type liveNode struct {
	*config.Loaded
	addresses map[string]string
	log       *lines
}

// startDev runs payhub dev until the test ends.
func startDev(t *testing.T, settings map[string]any) *liveNode {
	t.Helper()
	defaults := map[string]any{
		"engine.data": t.TempDir(), "hub.tenants": []string{"greenbank", "bluebank"},
		"grpc.listen": "127.0.0.1:0", "http.listen": "127.0.0.1:0", "management.listen": "127.0.0.1:0",
	}
	for key, value := range settings {
		defaults[key] = value
	}
	loaded, err := config.Load(config.Sources{Defaults: defaults, Simulators: true})
	if err != nil {
		t.Fatal(err)
	}
	log := &lines{}
	ctx, end := context.WithCancel(context.Background())
	ended, file := make(chan error, 1), filepath.Join(t.TempDir(), "addresses.json")
	go func() {
		ended <- server.Run(ctx, server.Options{Config: loaded, Log: log, Version: version, AddressesFile: file, Dev: &server.Dev{}})
	}()
	t.Cleanup(func() {
		end()
		if err := <-ended; err != nil {
			t.Errorf("payhub dev ended with %v", err)
		}
	})
	live := &liveNode{Loaded: loaded, log: log}
	testkit.Succeeds(t, "payhub dev is ready", func() error {
		text, err := os.ReadFile(file)
		if err != nil {
			return fmt.Errorf("its log:\n%s", log)
		}
		return json.Unmarshal(text, &live.addresses)
	})
	return live
}

// pay makes a payment and waits until it is committed.
func (n *liveNode) pay(t *testing.T) (transaction string) {
	t.Helper()
	out := n.command(t, strings.Fields("transfer create --payer 27710101999 --payee 27713803912 --amount 10.50 --currency USD")...)
	transaction = strings.Fields(out)[1]
	testkit.Contains(t, "COMMITTED", func() string { return n.command(t, "transfer", "show", transaction, "--tenant", "greenbank") })
	return transaction
}

// families are the node's metrics now, by name.
func (n *liveNode) families(t *testing.T) map[string]*dto.MetricFamily {
	t.Helper()
	r, _ := http.NewRequest(http.MethodGet, "http://"+n.addresses["management"]+"/metrics", nil)
	r.Header.Set("Accept", "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited")
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	all := map[string]*dto.MetricFamily{}
	for body := bufio.NewReader(response.Body); ; {
		f := &dto.MetricFamily{}
		if err := protodelim.UnmarshalFrom(body, f); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all[f.GetName()] = f
	}
}

// whole is the text of an answer, which must be a good one.
func whole(t *testing.T, path string, answer *http.Response) string {
	t.Helper()
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		t.Fatalf("%s: %d %s %v", path, answer.StatusCode, text, err)
	}
	return string(text)
}

// management reads a page of the management listener.
func (n *liveNode) management(t *testing.T, path string) string {
	t.Helper()
	answer, err := http.Get("http://" + n.addresses["management"] + path)
	if err != nil {
		t.Fatal(err)
	}
	return whole(t, path, answer)
}
