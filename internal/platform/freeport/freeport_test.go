package freeport_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/freeport"
)

// many is so many ports that two processes which drew them at random would surely share one.
const many = 1000

func draw(t *testing.T) (ports []string) {
	t.Helper()
	for range many {
		port, err := freeport.Port()
		if err != nil {
			t.Fatal(err)
		}
		ports = append(ports, strconv.Itoa(port))
	}
	return ports
}

func TestNoPortIsGivenTwiceAlsoNotToAnotherProcess(t *testing.T) {
	ports := draw(t)
	if os.Getenv("FREEPORT_OTHER") != "" {
		fmt.Println(strings.Join(ports, " "))
		return
	}
	other := exec.CommandContext(t.Context(), os.Args[0], "-test.run", t.Name())
	other.Env = append(os.Environ(), "FREEPORT_OTHER=1")
	said, err := other.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	theirs, _, _ := strings.Cut(string(said), "\n")
	distinct := map[string]bool{}
	for _, port := range append(ports, strings.Fields(theirs)...) {
		distinct[port] = true
	}
	if len(distinct) != 2*many {
		t.Errorf("two processes drew %d ports each, and have %d different ones", many, len(distinct))
	}
}

func TestAPortInUseIsPassedOver(t *testing.T) {
	var used net.Listener
	for used == nil { // the port after a block's last one is another's
		port, err := freeport.Port()
		if err != nil {
			t.Fatal(err)
		}
		if port%100 != 99 {
			used, _ = net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(port+1))
		}
	}
	defer used.Close()
	if address, err := freeport.Address("127.0.0.1"); err != nil || address == used.Addr().String() {
		t.Errorf("got %s, %v while %s is in use", address, err, used.Addr())
	}
}
