package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/hub/internal/clients/signing"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
	authguard "github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/mask"
	"github.com/payhub/payhub/internal/platform/signature"
)

// CheckStart applies the checks that a start makes beyond config.Load. It calls the functions that a start calls, as far as
// they do not listen, connect or write. A file in a folder that does not exist is only a warning: the configuration is then
// usually meant for another machine, such as a pod with mounted secrets.
func CheckStart(ctx context.Context, loaded *config.Loaded, warn func(string)) error {
	if err := checkRoles(loaded); err != nil {
		return failure.Usage("configuration", err.Error(), "")
	}
	p := newProcess(Options{Config: loaded, Log: io.Discard})
	p.dormant = true // No part runs in the background, so none calls a service.
	h := newHost(p, nil)
	defer func() { _ = h.stop(time.Second) }() // it only closes what the checks opened
	var wrong []string
	note := func(key string, err error) {
		if err == nil {
			return
		}
		text, missing := key+strings.TrimPrefix(err.Error(), "start: "), (*fs.PathError)(nil)
		if errors.As(err, &missing) {
			if _, err := os.Stat(filepath.Dir(missing.Path)); errors.Is(err, fs.ErrNotExist) {
				warn(text + "; a start on this machine would fail")
				return
			}
		}
		wrong = append(wrong, strings.TrimPrefix(text, "configuration: "))
	}
	checkNode(ctx, h, note, warn)
	checkKeyFiles(loaded, note)
	if err := checkSafeStart(ctx, loaded); loaded.StatesLogin() {
		note("", err)
	} else if err != nil { // The file may be meant for payhub dev.
		warn("payhub server would not start: " + err.Error())
	}
	if h.HasRole("hub") || h.HasRole("connectors") {
		checkConnections(h, note)
		if !h.HasRole("gateway") && h.Hub.Gateway == "" {
			warn("hub.gateway is empty and this node has no gateway of its own; a start needs one of the two")
		}
	}
	if len(wrong) > 0 {
		return failure.Usage("configuration", strings.Join(wrong, "\n"), "")
	}
	return nil
}

func checkKeyFiles(c *config.Loaded, note func(key string, err error)) {
	_, err := gossipKeys(c.Gossip)
	note("", err)
	_, err = exporters.PseudonymSeed(c.Mask, nil)
	note("", err)
}

func checkNode(ctx context.Context, h *Host, note func(key string, err error), warn func(string)) {
	n := h.node
	files := func(key string, used bool, cert, private, ca string) {
		if !used {
			return
		}
		_, err := os.Stat(cmp.Or(cert, ca, ".")) // the certificate package does not wrap the error of a missing file
		if err == nil {
			_, err = n.outbound().ClientTLS(key, "", netconf.Certificates{Cert: cert, Key: private, CA: ca})
		}
		note(key+".security: ", err)
	}
	files("gateway", n.Gateway.Security.Mode != "none" && n.Gateway.Security.Cert != "", n.Gateway.Security.Cert, n.Gateway.Security.Key, n.Gateway.Security.CA)
	files("node", n.Clustered(), n.Node.Security.Cert, n.Node.Security.Key, n.Node.Security.CA)
	files("hub", n.HasRole("hub") || n.HasRole("connectors"), n.Hub.Security.Cert, n.Hub.Security.Key, n.Hub.Security.CA)
	files("scheme", n.HasRole("hub"), n.Scheme.Security.Cert, n.Scheme.Security.Key, n.Scheme.Security.CA)
	files("callbacks", n.HasRole("hub") && n.Callbacks.Listen != "", n.Callbacks.Security.Cert, n.Callbacks.Security.Key, "")
	_, err := openAccess(n, nil)
	note("", err)
	keys, _ := authguard.ReadValidKeys(n.Gateway.Security.APIKeys) // openAccess has reported a file that cannot be read
	for _, k := range keys {
		note("gateway.security.apiKeys: ", k.CheckTenants(n.TenantIDs()))
	}
	note("", startTracing(ctx, n))
	_, err = mask.New(mask.Options{Fields: n.Mask.Fields, Patterns: n.Mask.Patterns})
	note("", err)
	if n.HasRole("engine") {
		_, err = Exporters.Read(ctx, n.Loaded)
		note("", err)
		_, err = backupConfig(n.Backup)
		note("", err)
		if n.Operations.Source == "kafka" && n.Operations.Store != "none" {
			_, err = exporters.StoreSource(ctx, n.Loaded, warn)
			note("operations.source is kafka: ", err)
		}
	}
	if n.HasRole("connectors") || n.HasRole("hub") {
		// The built-in schemes bind listeners, so checkConnections opens only their clients.
		note("", openConnectors(h, func(k connectorKind) bool {
			return k.scheme && k.keys == "" && n.HasRole("hub") || !k.scheme && n.HasRole("connectors")
		}, func(string, Scheme) {}))
	}
	if n.HasRole("hub") {
		_, err = n.outbound().Peers(nil)
		note("hub.peers: ", err)
	}
}

// checkConnections opens the clients of the tenants' counterparts, which needs this machine's secrets and key files.
func checkConnections(h *Host, note func(key string, err error)) {
	n := h.node
	_, err := h.phee.Wallets()
	note("", err)
	_, err = h.phee.Businesses()
	note("", err)
	for _, t := range n.Hub.Tenants {
		key := "hub.tenants: " + t.ID + ": "
		if n.HasRole("connectors") {
			_, err = n.systems().Open(t, guard.NewMemory(), nil)
			note(key+"accountSystem: ", err)
			for _, s := range t.AccountSystems {
				_, err = n.systems().OpenFurther(t, s)
				note(key+"accountSystems: "+s.ID+": ", err)
			}
		}
		if n.HasRole("hub") && t.Signature.SignKey != "" {
			note(key+"signature.signKey: ", checkSignKey(t.Signature.SignKey))
		}
		if n.HasRole("hub") && t.Scheme == tenant.SchemeMojaloop {
			note(key, checkParticipant(n, t))
		}
	}
	if n.HasRole("connectors") || n.HasRole("hub") {
		_, err = h.rails()
		note("", err)
	}
	if n.HasRole("hub") {
		tenants, err := tenantsOf(n, n.Hub.Tenants)
		if err == nil {
			_, err = signing.Verifiers(tenants)
		}
		note("hub.tenants: ", err)
	}
}

func checkSignKey(file string) error {
	text, err := os.ReadFile(file)
	if err == nil {
		_, err = signature.NewSigner(signature.JWS, text, "check")
	}
	return err
}

func checkParticipant(n *node, t tenant.Tenant) error {
	if t.Mojaloop.Secret == "" && !n.Clustered() {
		t.Mojaloop.Secret = fmt.Sprintf("%032d", 0) // a start would create the file of one
	}
	_, err := openParticipant(n, t, nil)
	return err
}

// checkRoles rejects a gateway that has no cluster to join.
func checkRoles(c *config.Loaded) error {
	if c.HasRole("gateway") && !c.HasRole("engine") && len(c.Engine.InitialContactPoints) == 0 {
		return failure.Usage("start", "engine.initialContactPoints is empty, and this gateway has no engine of its own",
			"name the gossip addresses of the cluster's nodes, or add the role engine")
	}
	return nil
}
