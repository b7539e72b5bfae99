package node

// MemberIDs returns the server ids of the cluster's members, by which the router calls them.
func (n *Node) MemberIDs() (ids []string) {
	for _, m := range n.Configuration().Members {
		ids = append(ids, m.ServerID())
	}
	return ids
}
