// The start of a node from its disk.

package main

import (
	"io"
	"log"

	"go.etcd.io/raft/v3"
	"highwater"
)

func start(access *highwater.IO, saved highwater.Data) highwater.Node {
	n := &node{MemoryStorage: raft.NewMemoryStorage(), io: access, id: access.ID(), nodes: uint64(len(access.Nodes()))}
	if !saved.Decode(&n.disk) {
		n.disk.Snapshot.Voters = access.Nodes()
	}
	n.step(n.restore)
	return n
}

func (n *node) restore() {
	if n.disk.Snapshot.Index > 0 {
		check(n.ApplySnapshot(wrap(*n.disk.Snapshot.snapshot())))
	}
	check(n.Append(raftEntries(n.disk.Entries)))
	n.memory, n.applied = n.disk, n.disk.Snapshot
	config := raft.Config{ID: n.id, ElectionTick: 4, HeartbeatTick: 1, Storage: n, Applied: n.applied.Index,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, PreVote: n.enabled("pre_vote"), CheckQuorum: n.enabled("check_quorum"),
		AsyncStorageWrites: n.enabled("async"), StepDownOnRemoval: n.enabled("step_down"),
		DisableProposalForwarding: true, // a duplicated message would append a write twice
		Logger:                    quietLogger{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}}
	if n.enabled("small") {
		config.MaxSizePerMsg, config.MaxInflightMsgs = 1, 2
	}
	n.raw = must(raft.NewRawNode(&config))
	n.io.Disk().Sync() // a crash may have left unsynced writes
	n.io.SetTimer("tick", tickInterval)
}

// quietLogger saves the time of formatting.
type quietLogger struct{ *raft.DefaultLogger }

func (quietLogger) Infof(string, ...any) {}
