// Messages in a readable form, the same for both versions.

package main

import (
	"encoding/hex"

	pb "go.etcd.io/raft/v3/raftpb"
	"highwater"
)

type message struct {
	Term     uint64        `json:"term,omitempty"`
	Origin   uint64        `json:"origin,omitempty"` // of a forwarded message
	LogTerm  uint64        `json:"logTerm,omitempty"`
	Index    uint64        `json:"index,omitempty"`
	Commit   uint64        `json:"commit,omitempty"`
	Reject   bool          `json:"reject,omitempty"`
	Hint     uint64        `json:"hint,omitempty"`
	Context  string        `json:"context,omitempty"`
	Entries  []entry       `json:"entries,omitempty"`
	Snapshot *appliedState `json:"snapshot,omitempty"`
}

func (n *node) send(m raftMessage) {
	it := message{Term: unwrap(m.Term), LogTerm: unwrap(m.LogTerm), Index: unwrap(m.Index), Commit: unwrap(m.Commit), Reject: unwrap(m.Reject),
		Hint: unwrap(m.RejectHint), Context: hex.EncodeToString(m.Context), Entries: plainEntries(m.Entries)}
	if unwrap(m.From) != n.id {
		it.Origin = unwrap(m.From)
	}
	if m.Snapshot != nil {
		it.Snapshot = decodeSnapshot(m.Snapshot.Data)
	}
	n.io.Send(unwrap(m.To), highwater.Message{Kind: unwrap(m.Type).String(), Body: it, Epoch: it.Term})
}

func decodeMessage(from, id highwater.ID, kind string, body highwater.Data) raftMessage {
	it := message{Origin: from}
	body.Decode(&it)
	m := wrap(pb.Message{Type: wrap(pb.MessageType(pb.MessageType_value[kind])), From: wrap(it.Origin), To: wrap(id), Term: wrap(it.Term),
		LogTerm: wrap(it.LogTerm), Index: wrap(it.Index), Commit: wrap(it.Commit), Reject: wrap(it.Reject), RejectHint: wrap(it.Hint),
		Context: must(hex.DecodeString(it.Context)), Entries: raftEntries(it.Entries)})
	if it.Snapshot != nil {
		m.Snapshot = it.Snapshot.snapshot()
	}
	return m
}
