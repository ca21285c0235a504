// Command hashicorp-raft checks hashicorp/raft as it is: with its default timeouts, its TCP transport and real files.
package main

import (
	"encoding/json"
	"fmt"
	"highwater"
	"highwater/server"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
)

func main() {
	server.Serve(server.Harness{
		Name: "hashicorp-raft", Nodes: 3, Epoch: "term", Tick: 400 * time.Millisecond,
		Start: start, Write: write, Read: read, Log: showLog, NameMessage: nameMessage,
		Summary: func() string { return node.State().String() },
		Rules: []highwater.Rule{
			{Name: "sync", Help: "bolt syncs each transaction"},
			{Name: "bolt", Help: "the store is raft-boltdb, not raft-wal"},
			{Name: "queued-heartbeats", Help: "Raft's main goroutine handles heartbeats too", Off: true, Workaround: true},
		},
	})
}

// Each start of a node is a new process, so these belong to one node.
var (
	node    *raft.Raft
	log     raft.LogStore
	machine stateMachine
)

func start(self server.Node) {
	var store interface {
		raft.LogStore
		raft.StableStore
	}
	if self.Rule("bolt") {
		store = must(bolt.New(bolt.Options{Path: "raft.db", NoSync: !self.Rule("sync")}))
	} else {
		store = must(wal.Open(".", wal.WithSegmentSize(512)))
	}
	log = must(raft.NewLogCache(512, store))
	snapshots := must(raft.NewFileSnapshotStore(".", 2, nil))
	transport := must(raft.NewTCPTransport(server.IP(self.ID)+":7000", nil, 3, 2*time.Second, nil))
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(server.Host(self.ID)), "info"
	var members []raft.Server
	for _, id := range self.All {
		members = append(members, raft.Server{ID: raft.ServerID(server.Host(id)), Address: raft.ServerAddress(server.IP(id) + ":7000")})
	}
	if must(log.LastIndex()) == 0 {
		must(0, raft.BootstrapCluster(config, log, store, snapshots, transport, raft.Configuration{Servers: members}))
	}
	node = must(raft.NewRaft(config, &machine, log, store, snapshots, transport))
	if self.Rule("queued-heartbeats") {
		transport.SetHeartbeatHandler(nil)
	}
}

func write(value highwater.Value) error {
	if node.State() != raft.Leader {
		return server.ErrRefused
	}
	return node.Apply(fmt.Append(nil, value), 0).Error()
}

func read() ([]highwater.Value, error) {
	err := node.Barrier(0).Error()
	return machine, err
}

func showLog() highwater.Log {
	shown := highwater.Log{Epoch: node.CurrentTerm(), Leads: node.State() == raft.Leader, Committed: node.CommitIndex()}
	for index := range node.LastIndex() {
		var entry raft.Log
		if log.GetLog(index+1, &entry) != nil {
			break
		}
		shown.Entries = append(shown.Entries, highwater.Entry{Epoch: entry.Term, Value: valueOf(&entry)})
	}
	return shown
}

// nameMessage reads the first byte of a request.
func nameMessage(data []byte, isReply bool) string {
	names := []string{"AppendEntries", "RequestVote", "InstallSnapshot", "TimeoutNow", "RequestPreVote"}
	if isReply || int(data[0]) >= len(names) {
		return "Reply"
	}
	return names[data[0]]
}

// valueOf returns 0 for an entry of Raft's own.
func valueOf(entry *raft.Log) highwater.Value {
	value, _ := strconv.Atoi(string(entry.Data))
	return highwater.Value(value)
}

// stateMachine is the application: a list of values. A copy of it is a snapshot.
type stateMachine []highwater.Value

func (m *stateMachine) Apply(entry *raft.Log) any           { *m = append(*m, valueOf(entry)); return nil }
func (m *stateMachine) Snapshot() (raft.FSMSnapshot, error) { return new(slices.Clone(*m)), nil }
func (m *stateMachine) Restore(from io.ReadCloser) error    { return json.NewDecoder(from).Decode(m) }
func (m *stateMachine) Release()                            {}
func (m *stateMachine) Persist(to raft.SnapshotSink) error {
	must(0, json.NewEncoder(to).Encode(m))
	return to.Close()
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
