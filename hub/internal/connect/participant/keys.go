package participant

import (
	"cmp"
	"context"
	"crypto/rsa"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"time"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect/mcm"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/internal/platform/deadpeer"
)

const (
	// keyFolderPoll is how often the signing key and the folder of the other participants' keys are read.
	keyFolderPoll = 10 * time.Second
	// defaultPropagation is a peer's poll interval of a minute, and time for it to load the key.
	defaultPropagation = 90 * time.Second
)

// openKeys gives a participant the keys that it signs and verifies with.
func openKeys(n Node, t tenant.Tenant, o *mojaloop.Options) (err error) {
	m, log := t.Mojaloop, n.Log.With("tenant", t.ID)
	var file *jws.KeyFile
	if m.SignKey != "" {
		file, err = jws.OpenKeyFile(m.SignKey, keyFolderPoll, time.Now, log)
		if err != nil {
			return fmt.Errorf("mojaloop.signKey: %w", err)
		}
		o.Signing = file.Signing
	}
	if m.VerifyKeys != "" {
		o.VerifyKeys, err = jws.OpenFolder(m.VerifyKeys, keyFolderPoll, time.Now)
		if err != nil {
			return fmt.Errorf("mojaloop.verifyKeys: %w", err)
		}
	}
	if m.ConnectionManager.URL == "" {
		return nil
	}
	service, err := connectionManagerOf(n, t)
	if err != nil {
		return err
	}
	peers := mcm.Follow(mcm.Options{
		Service: service, Spacing: time.Second, Local: o.VerifyKeys, File: storedKeys(n, t, "peers"), Log: log, Now: time.Now,
	})
	n.OnClose(peers.Close)
	o.VerifyKeys, o.RefreshKeys = peers, peers.Refresh
	n.Expiries.Add(func(ctx context.Context) []doctor.Expiry { return peerKeyExpiries(ctx, t, peers) })
	n.OnWarnings(func() []string {
		if peers.Problem() == nil {
			return nil
		}
		return []string{"tenant " + t.ID + " cannot read its peers' keys from the Connection Manager; run payhub doctor"}
	})
	n.Background(peers.Run)
	if file == nil {
		return nil
	}
	return followOwnKey(n, t, service, file, o)
}

func storedKeys(n Node, t tenant.Tenant, whose string) string {
	return filepath.Join(n.Engine.Data, "mojaloop-"+t.ID+"."+whose+".json")
}

func connectionManagerOf(n Node, t tenant.Tenant) (mcm.Service, error) {
	manager := t.Mojaloop.ConnectionManager
	address, err := url.Parse(manager.URL)
	if err != nil || address.Host == "" {
		const format = "mojaloop.connectionManager.url must be an address such as https://mcm.example/api, and is %q"
		return mcm.Service{}, fmt.Errorf(format, manager.URL)
	}
	transport := deadpeer.Transport()
	transport.TLSClientConfig, err = n.ClientTLS("Connection Manager of "+t.ID, address.Hostname(), manager.TLS)
	if err != nil {
		return mcm.Service{}, fmt.Errorf("mojaloop.connectionManager.tls: %w", err)
	}
	credentials := manager.OAuth
	return mcm.Service{
		URL: manager.URL, Client: &http.Client{Transport: transport},
		OAuth: clientcredentials.Config{TokenURL: credentials.TokenURL, ClientID: credentials.ClientID, ClientSecret: credentials.ClientSecret},
	}, nil
}

// followOwnKey makes a participant sign with the key that the Connection Manager has, and rotate it.
func followOwnKey(n Node, t tenant.Tenant, service mcm.Service, root *jws.KeyFile, o *mojaloop.Options) error {
	manager := t.Mojaloop.ConnectionManager
	if _, isRSA := root.Key().Public().(*rsa.PublicKey); manager.RotateDays > 0 && !isRSA {
		return errors.New("mojaloop.connectionManager.rotateDays needs an RSA key in mojaloop.signKey")
	}
	key := mcm.NewOwnKey(mcm.Rotation{
		Service: service, FSPID: t.FSPID(), Root: root.Key, Days: manager.RotateDays, At: manager.RotateAt, File: storedKeys(n, t, "own"),
		Propagation: cmp.Or(manager.Propagation, defaultPropagation), Log: n.Log.With("tenant", t.ID), Now: time.Now,
	})
	n.Background(key.Run)
	o.Signing = key.Signing
	n.Metrics.SigningKey(t.ID, func() (time.Time, bool) {
		status := key.Status()
		return status.Created, status.Problem != nil
	})
	n.Expiries.Add(func(context.Context) []doctor.Expiry {
		status := key.Status()
		return []doctor.Expiry{{Kind: doctor.SigningKey, Name: t.ID, Created: status.Created, Expires: status.Next, Problem: status.Problem}}
	})
	return nil
}

func peerKeyExpiries(ctx context.Context, t tenant.Tenant, peers *mcm.Peers) (list []doctor.Expiry) {
	if err := peers.Refresh(ctx); err != nil {
		list = append(list, doctor.Expiry{Kind: doctor.PeerKey, Name: "the peers of " + t.ID, Problem: err})
	}
	for _, key := range peers.List() {
		if key.FSPID != t.FSPID() {
			list = append(list, doctor.Expiry{Kind: doctor.PeerKey, Name: key.FSPID, Created: key.Created, Expires: key.Expires})
		}
	}
	return list
}
