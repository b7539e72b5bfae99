package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/test/oracle"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// target is the gateway that the clients talk to.
type target struct {
	address string
	rest    string // where the REST API is, empty if that is not known
	// incident finds the key of an instance's open incident, which no client can ask for.
	incident func(instance string) (string, error)
	stop     func()
}

// startTarget starts what was asked for, or takes what runs.
func startTarget(what, home string) (*target, error) {
	switch what {
	case "oracle":
		return startOracle(filepath.Join(home, "..", ".."))
	case "payhub":
		return startPayhub(filepath.Join(home, "..", ".."))
	}
	return &target{address: what, incident: lookupIncident(what), stop: func() {}}, nil
}

// startOracle starts the real Zeebe in memory.
func startOracle(root string) (*target, error) {
	zeebe, err := oracle.Start(oracle.Program(root))
	if err != nil {
		return nil, err
	}
	stop := func() { _ = zeebe.Close() } // an error says that it had ended
	return &target{address: zeebe.GRPC, incident: recordedIncident(zeebe), stop: stop}, nil
}

// startPayhub starts the binary in $PAYHUB_BIN, default bin/payhub, with a folder of its own.
func startPayhub(root string) (*target, error) {
	binary := os.Getenv("PAYHUB_BIN")
	if binary == "" {
		binary = filepath.Join(root, "bin", "payhub")
	}
	data, err := os.MkdirTemp("", "payhub-clients-data-")
	if err != nil {
		return nil, err
	}
	addresses := filepath.Join(data, "addresses.json")
	command := exec.Command(binary, "server", "--engine.data", filepath.Join(data, "data"), "--roles", "[engine, gateway]", "--addresses-file", addresses,
		"--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--management-listen", "127.0.0.1:0", "--node-listen", "127.0.0.1:0", "--gossip-listen", "127.0.0.1:0")
	command.Stderr = os.Stderr
	command.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "PAYHUB_BIN=") // it would be an unknown setting
	})
	stop := func() {
		endProcess(command)
		_ = os.RemoveAll(data)
	}
	if err := command.Start(); err != nil {
		return nil, fmt.Errorf("%w (make build makes it)", err)
	}
	address, web, err := boundAddresses(addresses)
	if err != nil {
		stop()
		return nil, fmt.Errorf("%s server: %w", binary, err)
	}
	return &target{address: address, rest: "http://" + web, incident: lookupIncident(address), stop: stop}, nil
}

// boundAddresses waits for the file that a payhub writes once it serves.
func boundAddresses(file string) (rpc, web string, err error) {
	for range 1200 {
		var bound struct{ GRPC, HTTP string }
		if text, err := os.ReadFile(file); err == nil && json.Unmarshal(text, &bound) == nil && bound.GRPC != "" {
			return bound.GRPC, bound.HTTP, nil
		}
		time.Sleep(100 * time.Millisecond)
	}
	return "", "", errors.New("it was not ready within 2 minutes")
}

// endProcess ends a process that was started here.
func endProcess(command *exec.Cmd) {
	_ = command.Process.Signal(syscall.SIGTERM)
	killer := time.AfterFunc(10*time.Second, func() { _ = command.Process.Kill() })
	defer killer.Stop()
	_ = command.Wait()
}

// recordedIncident reads the oracle's records.
func recordedIncident(zeebe *oracle.Server) func(string) (string, error) {
	return func(instance string) (string, error) {
		records, err := zeebe.Records(0)
		if err != nil {
			return "", err
		}
		for _, r := range records {
			if r.ValueType == "INCIDENT" && r.Intent == "CREATED" && fmt.Sprint(r.Value["processInstanceKey"]) == instance {
				return fmt.Sprint(r.Key), nil
			}
		}
		return "", errors.New("no such record")
	}
}

// lookupIncident asks payhub's own service.
func lookupIncident(address string) func(string) (string, error) {
	return func(instance string) (string, error) {
		connection, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			return "", err
		}
		defer connection.Close()
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		key, err := strconv.ParseInt(instance, 10, 64)
		if err != nil {
			return "", err
		}
		found, err := enginepb.NewEngineClient(connection).Lookup(ctx, &enginepb.LookupRequest{By: &enginepb.LookupRequest_ProcessInstanceKey{ProcessInstanceKey: key}})
		if err != nil {
			return "", err
		}
		if len(found.GetIncidents()) == 0 {
			return "", fmt.Errorf("it has no open incident")
		}
		return strconv.FormatInt(found.GetIncidents()[0].GetKey(), 10), nil
	}
}
