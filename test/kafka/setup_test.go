//go:build slow

package kafka_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"testing"

	"github.com/payhub/payhub/test/kafka"
)

// own is the broker of this package, which its tests kill.
var own struct {
	sync.Once
	broker *kafka.Broker
	err    error
}

func TestMain(m *testing.M) {
	code := m.Run()
	if own.broker != nil {
		_ = own.broker.Stop() // a folder that stays is a temporary one
	}
	os.Exit(code)
}

// broker gives the broker of this package.
func broker(t testing.TB) *kafka.Broker {
	t.Helper()
	own.Do(func() { own.broker, own.err = kafka.Start(context.Background()) })
	var missing *kafka.Unavailable
	if errors.As(own.err, &missing) {
		t.Skip(missing)
	}
	if own.err != nil {
		t.Fatal(own.err)
	}
	return own.broker
}

// kcat runs Debian's client, which shares no code with payhub's.
func kcat(t *testing.T, address string, arguments ...string) *exec.Cmd {
	t.Helper()
	path, err := exec.LookPath("kcat")
	if err != nil {
		t.Skip("kcat is missing (cure: make setup-test)")
	}
	return exec.CommandContext(t.Context(), path, append([]string{"-b", address, "-m", "60"}, arguments...)...)
}

// consumed is a record as kcat shows it.
type consumed struct {
	Partition int32    `json:"partition"`
	Key       string   `json:"key"`
	Payload   string   `json:"payload"`
	Headers   []string `json:"headers"` // names and values in turn
}

func (c *consumed) header(name string) string {
	for i := 0; i+1 < len(c.Headers); i += 2 {
		if c.Headers[i] == name {
			return c.Headers[i+1]
		}
	}
	return fmt.Sprintf("no header %s", name)
}
