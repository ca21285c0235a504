// The disk, and its copy in the library's MemoryStorage.

package main

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

type disk struct {
	Term, Vote, Commit uint64
	Snapshot           appliedState
	Entries            []entry
}

// batch holds the writes of one Ready.
type batch struct {
	term, vote, commit uint64
	snapshot           *appliedState
	entries            []entry
	responses          []raftMessage
}

func (d *disk) write(b batch) {
	if b.snapshot != nil {
		d.Snapshot, d.Entries = *b.snapshot, nil
	}
	if len(b.entries) > 0 {
		d.Entries = slices.Concat(d.Entries[:b.entries[0].Index-d.Snapshot.Index-1], b.entries)
	}
	if b.term > 0 {
		d.Term, d.Vote, d.Commit = b.term, b.vote, b.commit
	}
}

func (d *disk) compact(m appliedState) {
	if m.Index > d.Snapshot.Index {
		d.Snapshot, d.Entries = m, d.Entries[m.Index-d.Snapshot.Index:]
	}
}

func (n *node) InitialState() (raftHardState, raftConfState, error) {
	return wrap(pb.HardState{Term: wrap(n.disk.Term), Vote: wrap(n.disk.Vote), Commit: wrap(n.disk.Commit)}), n.disk.Snapshot.members(), nil
}

func (n *node) store(b batch, mustSync bool) {
	if b.snapshot != nil {
		check(n.ApplySnapshot(wrap(*b.snapshot.snapshot())))
		n.applied = *b.snapshot
	}
	check(n.Append(raftEntries(b.entries)))
	if b.snapshot != nil || b.entries != nil || b.term > 0 {
		n.disk.write(b)
		n.io.Disk().Save(n.disk)
	}
	if (mustSync || b.snapshot != nil) && n.io.Rule("sync_before_answering") {
		n.io.Disk().Sync()
	}
}

func (n *node) compact() {
	if m := n.applied; m.Index > n.disk.Snapshot.Index && m.Index <= n.disk.Commit {
		must(n.CreateSnapshot(m.Index, new(unwrap(m.members())), m.snapshot().Data))
		check(n.Compact(m.Index))
		n.disk.compact(m)
		n.memory.compact(m)
		n.io.Disk().Save(n.disk)
	}
}
