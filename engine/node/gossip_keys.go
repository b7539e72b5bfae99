package node

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/cluster/gossip"
)

// manageKeys is the call that asks a process, node or gateway alone, for its gossip keys, or to take up others.
const manageKeys = "gossip.keys"

// MemberKeys are the gossip keys of one process, by their names (gossip.KeyName); keys themselves stay where they are.
type MemberKeys struct {
	// Server is the process's server id.
	Server string `json:"server"`
	// InForce are the keys that it knows; it encrypts with the first.
	InForce []string `json:"inForce"`
	// Configured are those that its configuration says now.
	Configured []string `json:"configured,omitempty"`
	// Problem is why its configuration cannot be read again; "": it can.
	Problem string `json:"problem,omitempty"`
}

// keysRequest asks for keys; with Apply the process takes up what its configuration says, if it is these.
type keysRequest struct {
	Apply []string `json:"apply,omitempty"`
	// Learn and Use keep the keys in force, and add the configured ones behind them or in front of them. Earlier releases ignore both.
	Learn []string `json:"learn,omitempty"`
	Use   []string `json:"use,omitempty"`
}

// answerKeys answers for this process.
func (c *company) answerKeys(_ context.Context, _ string, body []byte) ([]byte, error) {
	var r keysRequest
	if err := json.Unmarshal(body, &r); err != nil {
		return nil, err
	}
	g := c.talk.Load()
	if g == nil {
		return nil, fmt.Errorf("%s has not joined gossip yet", c.self.ServerID())
	}
	m := MemberKeys{Server: c.self.ServerID()}
	keys, err := c.readKeys()
	for _, key := range keys {
		m.Configured = append(m.Configured, gossip.KeyName(key))
	}
	if err != nil {
		m.Problem = err.Error()
	}
	if wanted := slices.Concat(r.Apply, r.Learn, r.Use); len(wanted) > 0 {
		switch {
		case err != nil:
			return nil, err
		case !slices.Equal(wanted, m.Configured):
			return nil, fmt.Errorf("its gossip.keys have changed meanwhile to %v", m.Configured)
		case len(r.Learn) > 0:
			keys = slices.Concat(g.Keys(), keys)
		case len(r.Use) > 0:
			keys = slices.Concat(keys, g.Keys())
		}
		if err := g.Rotate(keys); err != nil {
			return nil, err
		}
		c.log.Info("gossip keys were reloaded", "keys", g.KeyNames())
	}
	m.InForce = g.KeyNames()
	return json.Marshal(m)
}

func (c *company) readKeys() ([][]byte, error) {
	if c.keys == nil {
		return nil, fmt.Errorf("the configuration of %s cannot be read again while it runs", c.self.ServerID())
	}
	return c.keys()
}

// GossipKeys are the gossip keys of every process that gossip sees, gateways alone included. Errors: *RefusedError.
func (n *Node) GossipKeys(ctx context.Context) ([]MemberKeys, error) {
	return n.keysOfAll(ctx, func(string) keysRequest { return keysRequest{} })
}

// ReloadGossipKeys has every process take up the gossip keys that its configuration says now. It is refused, and nothing
// happens, unless all understand each other before, during and after it: so a key is replaced in three rounds, [old, new],
// [new, old], [new]. If all have the same keys configured, it takes the rounds that were skipped, because no file may have the old key
// any more. A node of the cluster that is not up refuses it too, unless it is forced: it would come back with
// what its own configuration says. Errors: *RefusedError.
func (n *Node) ReloadGossipKeys(ctx context.Context, force bool) ([]MemberKeys, error) {
	all, err := n.GossipKeys(ctx)
	if err != nil {
		return nil, err
	}
	if absent := n.absent(); len(absent) > 0 && !force {
		return nil, refuse(FaultConflict, "%s cannot be queried for their keys: start them, or remove them from the cluster, or force it",
			strings.Join(absent, ", "))
	}
	if understood(all) != nil && agreeOnKeys(all) {
		if all, err = n.takeSkippedRounds(ctx, all[0].Configured); err != nil {
			return nil, err
		}
	}
	if err := understood(all); err != nil {
		return nil, err
	}
	wanted := map[string][]string{}
	for _, m := range all {
		wanted[m.Server] = m.Configured
	}
	return n.keysOfAll(ctx, func(server string) keysRequest { return keysRequest{Apply: wanted[server]} })
}

// agreeOnKeys reports whether all processes encrypt, and have the same keys configured.
func agreeOnKeys(all []MemberKeys) bool {
	return !slices.ContainsFunc(all, func(m MemberKeys) bool {
		return len(m.InForce) == 0 || len(m.Configured) == 0 || !slices.Equal(m.Configured, all[0].Configured)
	})
}

// takeSkippedRounds has all processes learn some keys, and then encrypt with the first. It stops if one has not learned them.
func (n *Node) takeSkippedRounds(ctx context.Context, keys []string) ([]MemberKeys, error) {
	all, err := n.keysOfAll(ctx, func(string) keysRequest { return keysRequest{Learn: keys} })
	if err != nil || slices.ContainsFunc(all, func(m MemberKeys) bool { return !slices.Contains(m.InForce, keys[0]) }) {
		return all, err
	}
	return n.keysOfAll(ctx, func(string) keysRequest { return keysRequest{Use: keys} })
}

// keysOfAll asks everyone that gossip sees, this node included.
func (n *Node) keysOfAll(ctx context.Context, request func(server string) keysRequest) ([]MemberKeys, error) {
	everyone := n.everyone()
	if len(everyone) == 0 {
		return nil, refuse(FaultInvalid, "this node is a single-node cluster without gossip")
	}
	ctx, cancel := context.WithTimeout(ctx, manageCall)
	defer cancel()
	var all []MemberKeys
	for _, member := range everyone {
		body, err := json.Marshal(request(member.ServerID()))
		if err != nil {
			return nil, err
		}
		answer, err := n.ask(ctx, member.ServerID(), manageKeys, body)
		var m MemberKeys
		if err == nil {
			err = json.Unmarshal(answer, &m)
		}
		if err != nil {
			return nil, refuse(FaultUnavailable, "%s: %v (it may be repeated)", member.ServerID(), err)
		}
		all = append(all, m)
	}
	slices.SortFunc(all, func(a, b MemberKeys) int { return strings.Compare(a.Server, b.Server) })
	return all, nil
}

// absent are the cluster's nodes that gossip does not see.
func (n *Node) absent() (list []string) {
	for _, m := range n.configuration().Members {
		if !n.seen(m.Node, m.Generation) {
			list = append(list, m.ServerID())
		}
	}
	return list
}

// understood refuses keys with which two processes would not understand each other for a moment, one of them with the
// old keys and the other with the new ones, in whatever order they change.
func understood(all []MemberKeys) error {
	for _, m := range all {
		switch {
		case m.Problem != "":
			return refuse(FaultInvalid, "%s: %s", m.Server, m.Problem)
		case len(m.InForce) == 0 || len(m.Configured) == 0:
			return refuse(FaultInvalid, "%s has no gossip keys, before or after it: encryption is switched on or off with a restart", m.Server)
		}
	}
	for _, says := range all {
		for _, hears := range all {
			for _, key := range []string{says.InForce[0], says.Configured[0]} {
				if !slices.Contains(hears.InForce, key) {
					return refuse(FaultConflict, "%s would encrypt with key %s, which %s does not know yet: add it everywhere, behind the first key, and reload before it becomes the first",
						says.Server, key, hears.Server)
				}
				if !slices.Contains(hears.Configured, key) {
					return refuse(FaultConflict, "%s would forget key %s, with which %s encrypts: make another one the first everywhere, and reload before it is left out",
						hears.Server, key, says.Server)
				}
			}
		}
	}
	return nil
}
