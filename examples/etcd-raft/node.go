// The inputs of a node, and its view.

package main

import (
	"crypto/rand"

	"go.etcd.io/raft/v3"
	"highwater"
)

// tickInterval is a tick of the library in Highwater's ticks, of which a message takes one.
const tickInterval = 6

type node struct {
	*raft.MemoryStorage
	raw          *raft.RawNode
	id, nodes    uint64
	io           *highwater.IO
	disk, memory disk // memory also has the pending appends
	applied      appliedState
	reads        []read
	appends      []batch
	applies      []raftMessage
}

func (n *node) enabled(name string) bool { return n.io.Number(name) > 0 }
func (n *node) leads() bool              { return n.raw.BasicStatus().RaftState == raft.StateLeader }

// seededReader replaces crypto/rand, from which the library draws its election timeouts.
type seededReader struct{ io *highwater.IO }

func (r seededReader) Read(bytes []byte) (int, error) {
	for i := range bytes {
		bytes[i] = byte(r.io.Rand().Uint64())
	}
	return len(bytes), nil
}

// step calls the library with this node's random numbers, and handles the results.
func (n *node) step(call func()) {
	rand.Reader = seededReader{n.io}
	call()
	n.advance()
}

func (n *node) Receive(_ *highwater.IO, from highwater.ID, kind string, body highwater.Data) {
	// A refused message counts as lost.
	n.step(func() { _ = n.raw.Step(decodeMessage(from, n.id, kind, body)) })
}

func (n *node) Timeout(_ *highwater.IO, timer string) {
	switch timer {
	case "tick":
		n.step(n.tick)
	case "append":
		n.step(n.finishAppend)
	case "apply":
		n.step(n.finishApply)
	}
}

func (n *node) tick() {
	n.io.SetTimer("tick", tickInterval)
	for id := range n.nodes {
		if n.enabled("snapshots") && n.leads() { // the transport gives up after one tick
			n.raw.ReportSnapshot(id+1, raft.SnapshotFailure)
		}
	}
	n.retryReads()
	n.raw.Tick()
}

func (n *node) Write(io *highwater.IO, value highwater.Value) {
	n.step(func() {
		if n.raw.Propose(encodeNumber(uint64(value))) != nil {
			io.RefuseWrite(value)
		}
	})
}

func (n *node) Act(_ *highwater.IO, action string, peer highwater.ID) {
	n.step(func() {
		switch {
		case action == "campaign":
			_ = n.raw.Campaign()
		case action == "transfer" && n.leads():
			n.raw.TransferLeader(peer)
		case action == "toggle" && n.leads():
			n.toggle(peer)
		case action == "snapshot":
			n.compact()
		}
	})
}

func (n *node) View() highwater.View {
	memory, applied := &n.memory, &n.applied
	view := &highwater.Log{
		Epoch:     memory.Term,
		Committed: memory.Commit,
		Leads:     n.leads(),
		Snapshot:  highwater.Snapshot{Epoch: memory.Snapshot.Term, Entries: memory.Snapshot.Index},
		Entries:   make([]highwater.Entry, len(memory.Entries)),
		Applied:   &highwater.Applied{Entries: applied.Index, Values: applied.Values},
	}
	for i, e := range memory.Entries {
		view.Entries[i] = highwater.Entry{Epoch: e.Term, Value: highwater.Value(e.Value)}
	}
	if n.enabled("members") {
		view.Voters, view.OutgoingVoters, view.Learners = applied.Voters, applied.Outgoing, applied.Learners
	}
	return highwater.View{Log: view}
}
