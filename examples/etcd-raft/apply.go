// The state machine and its snapshots.

package main

import (
	"encoding/json"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
	"highwater"
)

// appliedState is the state machine, and the content of a snapshot.
type appliedState struct {
	Index, Term                              uint64            `json:",omitempty"`
	Values                                   []highwater.Value `json:",omitempty"`
	Voters, Outgoing, Learners, LearnersNext []uint64          `json:",omitempty"`
	AutoLeave                                bool              `json:",omitempty"`
}

func (m appliedState) members() raftConfState {
	return wrap(pb.ConfState{Voters: m.Voters, VotersOutgoing: m.Outgoing, Learners: m.Learners, LearnersNext: m.LearnersNext, AutoLeave: wrap(m.AutoLeave)})
}

func (m appliedState) snapshot() *pb.Snapshot {
	about := wrap(pb.SnapshotMetadata{Index: wrap(m.Index), Term: wrap(m.Term), ConfState: m.members()})
	return &pb.Snapshot{Data: must(json.Marshal(m)), Metadata: about}
}

func decodeSnapshot(data []byte) (m *appliedState) {
	if len(data) > 0 {
		check(json.Unmarshal(data, &m))
	}
	return m
}

func (n *node) apply(entries []raftEntry) {
	m := &n.applied
	for _, it := range plainEntries(entries) {
		if it.Index <= n.memory.Snapshot.Index { // a snapshot has overtaken it
			continue
		}
		m.Index, m.Term = it.Index, it.Term
		if it.Change != "" {
			if n.io.Rule("sync_commit_of_change") {
				n.io.Disk().Sync()
			}
			c := n.raw.ApplyConfChange(parseChange(it.Change))
			m.Voters, m.Outgoing, m.Learners, m.LearnersNext, m.AutoLeave = c.Voters, c.VotersOutgoing, c.Learners, c.LearnersNext, unwrap(c.AutoLeave)
		} else if it.Value > 0 {
			m.Values = append(slices.Clip(m.Values), highwater.Value(it.Value))
			n.io.Acknowledge(highwater.Value(it.Value))
		}
	}
}

// canApply holds a change of members back until its commit is written.
func (n *node) canApply(m raftMessage) bool {
	return !n.io.Rule("sync_commit_of_change") ||
		!slices.ContainsFunc(m.Entries, func(it raftEntry) bool { return unwrap(it.Type) != pb.EntryNormal && unwrap(it.Index) > n.disk.Commit })
}
