package server

import (
	"github.com/payhub/payhub/connectors/mpesa"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/connect/sharedtoken"
)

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
