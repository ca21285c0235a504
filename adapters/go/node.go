package highwater

import "encoding/json"

// ID identifies a node. Replicas count from 1.
type ID = uint64

// Controller is the ID of the controller.
const Controller ID = 0

// Value is a value that a client writes. Values count from 1, and 0 is none.
type Value uint64

// Read identifies a client's read.
type Read uint64

// Node is a running replica or controller. A panic violates `no-panic`.
//
// If it is an io.Closer, it is closed when Highwater discards it.
type Node interface {
	// Receive handles a message.
	Receive(io *IO, from ID, kind string, body Data)
	// View is called after each step, and must not change the node.
	View() View
}

// TimeoutHandler is a node that sets timers.
type TimeoutHandler interface{ Timeout(io *IO, timer string) }

// Writer is a node that takes clients' writes.
type Writer interface{ Write(io *IO, value Value) }

// Reader is a node that takes clients' reads.
type Reader interface{ Read(io *IO, read Read) }

// LeaderWriter is a node under the claim [LeaderWrites]. Such a write may be lost after its answer.
type LeaderWriter interface{ LeaderWrite(io *IO, value Value) }

// LeaderReader is a node under the claim [LeaderReads]. Only a leader answers, from its log.
type LeaderReader interface{ LeaderRead(io *IO, read Read) }

// LocalReader is a node under the claim [LocalReads]. It answers from its own log.
type LocalReader interface{ LocalRead(io *IO, read Read) }

// Actor is a node with [Role.Actions]. Only [Action.WithPeer] gives peer a meaning.
type Actor interface {
	Act(io *IO, action string, peer ID)
}

func encode(value any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return data
}
