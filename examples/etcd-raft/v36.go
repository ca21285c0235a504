//go:build v36

package main

import pb "go.etcd.io/raft/v3/raftpb"

// Version 3.6 has values where 3.7 has pointers.
type (
	raftMessage   = pb.Message
	raftEntry     = pb.Entry
	raftHardState = pb.HardState
	raftConfState = pb.ConfState
)

const version = "3.6.0"

// wrap and unwrap convert between a value and a field of this version.
func wrap[T any](it T) T                               { return it }
func unwrap[T any](it T) T                             { return it }
func unmarshal(data []byte, it *pb.ConfChangeV2) error { return it.Unmarshal(data) }
