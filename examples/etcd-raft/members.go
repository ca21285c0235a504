// Changes of membership.

package main

import (
	"fmt"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// The values of --members.
const (
	demoteFollowers = 1 + iota
	demoteAny
	removeAny
	keepTwoVoters // A sole voter has known bugs.
)

// toggle takes a node's vote, or gives it back. A removed node never returns, as the library demands.
func (n *node) toggle(peer uint64) {
	peers, voters, text := []uint64{peer}, len(n.applied.Voters), ""
	if n.enabled("joint") {
		peers = append(peers, peer%n.nodes+1)
	}
	for _, id := range peers {
		switch level := n.io.Number("members"); {
		case slices.Contains(n.applied.Learners, id):
			text, voters = text+fmt.Sprintf(" v%d", id), voters+1
		case !slices.Contains(n.applied.Voters, id) || level == demoteFollowers && id == n.id:
		case level == keepTwoVoters && (id == n.id || voters <= 2):
		case level == removeAny:
			text, voters = text+fmt.Sprintf(" r%d", id), voters-1
		default:
			text, voters = text+fmt.Sprintf(" l%d", id), voters-1
		}
	}
	if text != "" && voters > n.io.Number("spare_voters") {
		_ = n.raw.ProposeConfChange(parseChange(text[1:]))
	}
}

func parseChange(text string) pb.ConfChangeI {
	if text == "leave" {
		return wrap(pb.ConfChangeV2{})
	}
	return wrap(pb.ConfChangeV2{Changes: must(pb.ConfChangesFromString(text))})
}
