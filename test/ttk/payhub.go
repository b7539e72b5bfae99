package main

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"time"
)

// hubIDs are the names under which the toolkit's rules speak for the switch.
var hubIDs = []string{"switch", "proxyttk", "ttkpayeefsp", exchangeOracle}

// hub is a running payhub with the tenants greenbank, which pays, and bluebank, which is paid.
type hub struct {
	*process
	http, scheme string // base URLs
}

// startPayhub starts payhub as two participants of the toolkit's scheme. settings are added to those of each tenant.
func (s *suite) startPayhub(ctx context.Context, dir string, settings func(tenant string) map[string]any) (*hub, error) {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return nil, err
	}
	var tenants []map[string]any
	for _, id := range []string{"greenbank", "bluebank"} {
		mojaloop := map[string]any{"hub": toolkitHub, "version": "1.0", "hubIds": hubIDs, "expiry": "15s"}
		for name, value := range settings(id) {
			mojaloop[name] = value
		}
		times := map[string]any{"patchTimeout": "2s"} // the toolkit confirms a transfer only when it is queried
		tenants = append(tenants, map[string]any{"id": id, "scheme": "mojaloop", "mojaloop": mojaloop, "times": times})
	}
	text, err := json.Marshal(tenants)
	if err != nil {
		return nil, err
	}
	addresses := filepath.Join(dir, "addresses.json")
	p, err := startProcess("payhub", dir, nil, s.payhub, "dev", "--data", filepath.Join(dir, "data"), "--addresses-file", addresses,
		"--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--management-listen", "127.0.0.1:0", "--scheme-listen", "127.0.0.1:0",
		"--hub.tenants", string(text))
	if err != nil {
		return nil, err
	}
	bound := map[string]string{}
	err = p.await(ctx, time.Minute, func() bool {
		text, err := os.ReadFile(addresses)
		return err == nil && json.Unmarshal(text, &bound) == nil
	})
	if err != nil {
		p.stop()
		return nil, err
	}
	return &hub{process: p, http: "http://" + bound["http"], scheme: "http://" + bound["scheme"] + "/fspiop/"}, nil
}
