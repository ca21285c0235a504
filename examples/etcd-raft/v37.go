//go:build !v36

package main

import (
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

type (
	raftMessage   = *pb.Message
	raftEntry     = *pb.Entry
	raftHardState = *pb.HardState
	raftConfState = *pb.ConfState
)

const version = "3.7.0"

// wrap and unwrap convert between a value and a field of this version.
func wrap[T any](it T) *T { return &it }
func unwrap[T any](it *T) (zero T) {
	if it == nil {
		return zero
	}
	return *it
}
func unmarshal(data []byte, it *pb.ConfChangeV2) error { return proto.Unmarshal(data, it) }
