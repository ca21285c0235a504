// Reads by ReadIndex.

package main

import (
	"slices"

	"go.etcd.io/raft/v3"
	"highwater"
)

type read struct {
	number, index uint64
	confirmed     bool
	retried       bool
}

func (n *node) Read(_ *highwater.IO, number highwater.Read) {
	n.reads = append(n.reads, read{number: uint64(number)})
	n.step(func() { n.raw.ReadIndex(encodeNumber(uint64(number))) })
}

func (n *node) confirmReads(states []raft.ReadState) {
	for _, state := range states {
		for i, it := range n.reads {
			if it.number == decodeNumber(state.RequestCtx) && !it.confirmed {
				n.reads[i].index, n.reads[i].confirmed = state.Index, true
			}
		}
	}
}

func (n *node) retryReads() {
	for i, it := range n.reads {
		if n.enabled("retry_reads") && !it.confirmed && !it.retried {
			n.reads[i].retried = true
			n.raw.ReadIndex(encodeNumber(it.number))
		}
	}
}

func (n *node) answerReads() {
	n.reads = slices.DeleteFunc(n.reads, func(it read) bool {
		isDue := it.confirmed && it.index <= n.applied.Index
		if isDue {
			n.io.AnswerLog(highwater.Read(it.number), n.applied.Values)
		}
		return isDue
	})
}
