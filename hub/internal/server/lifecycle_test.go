package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m) }

// runNode runs a node with a fake part on free ports, and gives its addresses.
func runNode(t *testing.T, ctx context.Context, start func(context.Context, process) error) (addresses map[string]string, ended chan error) {
	t.Helper()
	loaded, err := config.Load(config.Sources{Defaults: map[string]any{
		"grpc.listen": "127.0.0.1:0", "http.listen": "127.0.0.1:0", "management.listen": "127.0.0.1:0",
	}})
	if err != nil {
		t.Fatal(err)
	}
	file, ended := filepath.Join(t.TempDir(), "addresses.json"), make(chan error, 1)
	go func() { ended <- run(ctx, Options{Config: loaded, Log: io.Discard, AddressesFile: file}, start) }()
	testkit.Eventually(t, "the node is ready or has ended", func() bool {
		text, err := os.ReadFile(file)
		return err == nil && json.Unmarshal(text, &addresses) == nil || len(ended) > 0
	})
	return addresses, ended
}

func TestANodeThatCatchesUpHasStartedAndIsNotReady(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	addresses, done := runNode(t, ctx, func(_ context.Context, n process) error {
		n.onceStarted("replicas", func() error { return errors.New("catching up") })
		return nil
	})
	for probe, want := range map[string]int{"started": http.StatusOK, "ready": http.StatusServiceUnavailable} {
		if code, body := get(t, "http://"+addresses[listenManagement]+"/health/"+probe); code != want {
			t.Errorf("%s: %d %s", probe, code, body)
		}
	}
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
}

func TestANodeIsReadyWhenItsPartsAreAndEndsThemInReverse(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var ended []string
	broken := make(chan error, 1)
	addresses, done := runNode(t, ctx, func(_ context.Context, n process) error {
		for _, part := range []string{"first", "second"} {
			n.onStop(part, func(context.Context) error { ended = append(ended, part); return nil })
		}
		n.onReady("part", func() error {
			select {
			case err := <-broken:
				broken <- err
				return err
			default:
				return nil
			}
		})
		return nil
	})
	management := "http://" + addresses[listenManagement]
	if code, body := get(t, management+"/health/ready"); code != 200 {
		t.Errorf("ready: %d %s", code, body)
	}
	if code, body := get(t, management+"/metrics"); code != 200 || !strings.Contains(body, "go_goroutines") {
		t.Errorf("metrics: %d %s", code, body)
	}
	broken <- errors.New("no leader")
	if code, body := get(t, management+"/health/ready"); code != 503 || !strings.Contains(body, "part: no leader") {
		t.Errorf("not ready: %d %s", code, body)
	}
	if code, _ := get(t, management+"/health/live"); code != 200 {
		t.Errorf("live: %d", code)
	}
	cancel()
	if err := <-done; err != nil {
		t.Errorf("it ended with %v", err)
	}
	if strings.Join(ended, " ") != "second first" {
		t.Errorf("parts ended as %v", ended)
	}
}

// A caller that never ends its request does not hold up the end: the parts that come after the
// listener need the time.
func TestASlowCallerDoesNotHoldUpTheEnd(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	reading := make(chan struct{})
	addresses, done := runNode(t, ctx, func(_ context.Context, n process) error {
		n.listeners.serve(listenHTTP, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			close(reading)
			_, _ = io.ReadAll(r.Body)
		}))
		return nil
	})
	caller, err := net.Dial("tcp", addresses[listenHTTP])
	if err != nil {
		t.Fatal(err)
	}
	defer caller.Close()
	if _, err := io.WriteString(caller, "POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 10\r\n\r\n{"); err != nil {
		t.Fatal(err)
	}
	testkit.Receive(t, "the request", reading)
	asked := time.Now()
	cancel()
	if err := <-done; err != nil {
		t.Errorf("it ended with %v", err)
	}
	if took := time.Since(asked); testkit.TooSlow(took, requestDrain+time.Second) {
		t.Errorf("the end took %s, want %s for the caller and hardly more", took, requestDrain)
	}
}

func TestAFatalErrorEndsTheNode(t *testing.T) {
	var running process
	_, done := runNode(t, context.Background(), func(_ context.Context, n process) error { running = n; return nil })
	running.fail(errors.New("fsync failed"))
	if err := <-done; err == nil || !strings.Contains(err.Error(), "fsync failed") {
		t.Errorf("it ended with %v", err)
	}
}

func TestAUsedPortNamesItsOwner(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	err = newListeners(&node{}).bind(listenHTTP, listener.Addr().String())
	want := fmt.Sprintf("the port is in use by process %d (", os.Getpid())
	if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "--http-listen; port 0 picks a free one") {
		t.Errorf("the error is %v, want in it: %s", err, want)
	}
}

func get(t *testing.T, url string) (int, string) {
	t.Helper()
	defer http.DefaultClient.CloseIdleConnections()
	response, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(body)
}

// testHost returns a host without a gateway client.
func testHost(t *testing.T, c *config.Loaded) *Host {
	h := newHost(newProcess(Options{Config: c, Log: io.Discard}), nil)
	t.Cleanup(func() { _ = h.drain() })
	return h
}
