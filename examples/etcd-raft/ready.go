// The handling of Ready, with and without AsyncStorageWrites.

package main

import (
	"slices"

	"go.etcd.io/raft/v3"
)

func (n *node) advance() {
	for n.raw.HasReady() {
		ready := n.raw.Ready()
		hard := unwrap(ready.HardState)
		b := batch{unwrap(hard.Term), unwrap(hard.Vote), unwrap(hard.Commit), decodeSnapshot(unwrap(ready.Snapshot).Data), plainEntries(ready.Entries), nil}
		n.memory.write(b)
		n.confirmReads(ready.ReadStates)
		if n.enabled("async") {
			if slices.ContainsFunc(ready.Messages, func(m raftMessage) bool { return unwrap(m.To) == raft.LocalAppendThread }) {
				n.appends = append(n.appends, b)
			}
			n.route(ready.Messages)
		} else {
			n.store(b, ready.MustSync)
			n.route(ready.Messages)
			n.apply(ready.CommittedEntries)
			n.raw.Advance(ready)
		}
	}
	if len(n.appends) > 0 {
		n.io.SetTimer("append", 0)
	}
	if len(n.applies) > 0 && n.canApply(n.applies[0]) {
		n.io.SetTimer("apply", 0)
	}
	n.answerReads()
}

func (n *node) route(messages []raftMessage) {
	for _, m := range messages {
		switch unwrap(m.To) {
		case raft.LocalAppendThread:
			n.appends[len(n.appends)-1].responses = m.Responses
		case raft.LocalApplyThread:
			n.applies = append(n.applies, m)
		case n.id:
			_ = n.raw.Step(m)
		default:
			n.send(m)
		}
	}
}

func (n *node) finishAppend() {
	b := n.appends[0]
	n.appends = n.appends[1:]
	n.store(b, len(b.responses) > 0)
	n.route(b.responses)
}

func (n *node) finishApply() {
	m := n.applies[0]
	n.applies = n.applies[1:]
	n.apply(m.Entries)
	n.route(m.Responses)
}
