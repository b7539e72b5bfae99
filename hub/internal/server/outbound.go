package server

import (
	"github.com/payhub/payhub/connectors/mpesa"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/connect/sharedtoken"
	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/platform/failure"
)

// outbound returns what the clients of outside systems need of the node.
func (n *node) outbound() connect.Node {
	return connect.Node{
		Loaded: n.Loaded, Log: n.log, IsDev: n.dev, OnStop: n.onStop, Expiries: &n.expiries, WatchExpiry: n.telemetry.WatchExpiry,
	}
}

// openCertificates watches the files of the setting KEY.security until the node stops.
func openCertificates(n *node, key string, files netconf.Certificates) (*certificate.Source, error) {
	return keep(n, key+".security", func(p process) (*certificate.Source, error) {
		source, err := p.outbound().WatchCertificates(files)
		if err != nil {
			return nil, failure.New("start", key+".security: "+err.Error(), "")
		}
		p.outbound().ReportCertificates(key, source)
		return source, nil
	})
}

// shareTokens has the members of a cluster use one token for each app.
func shareTokens(n *node, engine *enginenode.Node) {
	calls, tokens := engine.Router().Calls(), &n.generations.tokens
	tokens.Join(sharedtoken.Cluster{
		Self: calls.Self(), Members: engine.MemberIDs, Call: calls.Call, Holds: n.HasRole("connectors"),
	})
	calls.Handle(sharedtoken.CallName, tokens.Respond)
}

// darajaTokens is the mpesa.ShareTokens of all of a node's clients, whichever tenant or version of the settings they belong to.
func (n *node) darajaTokens(credentials string, fetch mpesa.FetchToken) mpesa.TokenSource {
	return n.generations.tokens.Source(credentials, fetch)
}
