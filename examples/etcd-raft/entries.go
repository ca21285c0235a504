// Log entries in a readable form, the same for both versions.

package main

import (
	"strconv"

	pb "go.etcd.io/raft/v3/raftpb"
)

type entry struct {
	Term   uint64 `json:"t,omitempty"`
	Index  uint64 `json:"i,omitempty"`
	Value  uint64 `json:"v,omitempty"`
	Change string `json:"change,omitempty"` // as in "v1 l2 r3", or "leave"
}

func encodeNumber(number uint64) []byte { return strconv.AppendUint(nil, number, 10) }
func decodeNumber(data []byte) uint64   { return must(strconv.ParseUint(string(data), 10, 64)) }

func plainEntries(entries []raftEntry) (all []entry) {
	for _, it := range entries {
		e := entry{Term: unwrap(it.Term), Index: unwrap(it.Index)}
		if unwrap(it.Type) == pb.EntryConfChangeV2 {
			var cc pb.ConfChangeV2
			check(unmarshal(it.Data, &cc))
			if e.Change = pb.ConfChangesToString(cc.Changes); e.Change == "" {
				e.Change = "leave"
			}
		} else if len(it.Data) > 0 {
			e.Value = decodeNumber(it.Data)
		}
		all = append(all, e)
	}
	return all
}

func raftEntries(entries []entry) (all []raftEntry) {
	for _, it := range entries {
		e := wrap(pb.Entry{Term: wrap(it.Term), Index: wrap(it.Index)})
		if it.Change != "" {
			kind, data, err := pb.MarshalConfChange(parseChange(it.Change))
			e.Type, e.Data = wrap(kind), must(data, err)
		} else if it.Value > 0 {
			e.Data = encodeNumber(it.Value)
		}
		all = append(all, e)
	}
	return all
}
