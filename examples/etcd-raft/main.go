// Command etcd-raft serves the unmodified RawNode of go.etcd.io/raft/v3 as a node of Highwater.
package main

import "highwater"

func main() {
	highwater.Serve(highwater.Model{
		Name:             "etcd-raft",
		Version:          version,
		Nodes:            5,
		FewestNodes:      3,
		Seeds:            4,
		Epoch:            "term",
		Steps:            [2]uint32{40, 400},
		ServingWhileDown: highwater.Minority,
		Claims: []highwater.Claim{
			highwater.Linearizable, highwater.LogInvariants, highwater.AppliedValues, highwater.CatchingUpWithoutWrites,
			highwater.Responsive, highwater.ServingUnderLoad, highwater.FailingOver,
		},
		Replica: highwater.Role{Start: start, Actions: []highwater.Action{
			{Name: "campaign"},
			{Name: "transfer", WithPeer: true},
			{Name: "toggle", WithPeer: true, Needs: "members"},
			{Name: "snapshot", Needs: "snapshots"},
		}},
		Rules: []highwater.Rule{
			{Name: "sync_before_answering", Help: "A node syncs when the library says so."},
			{Name: "sync_commit_of_change", Help: "A node syncs its commit index before it applies a change of members."},
		},
		Options: []highwater.Option{
			highwater.Number{Name: "members", Max: 4, Help: "1: followers become learners and voters again; 2: leaders too; 3: nodes are removed; 4: as 1, but two voters stay"}.Values(keepTwoVoters),
			highwater.Number{Name: "spare_voters", Max: 2, Help: "A change leaves more voters than this"},
			highwater.Number{Name: "joint", Max: 1, Help: "1: two nodes change at once"}.Values(1),
			highwater.Number{Name: "step_down", Max: 1, Help: "1: StepDownOnRemoval"},
			highwater.Number{Name: "snapshots", Max: 1, Help: "1: nodes compact their logs"}.Values(1),
			highwater.Number{Name: "pre_vote", Max: 1, Help: "1: PreVote"}.Values(1),
			highwater.Number{Name: "check_quorum", Max: 1, Help: "1: CheckQuorum"}.Values(1),
			highwater.Number{Name: "async", Max: 1, Help: "1: AsyncStorageWrites"}.Values(1),
			highwater.Number{Name: "small", Max: 1, Help: "1: one entry in a message, two messages in flight"}.Values(1),
			highwater.Number{Name: "retry_reads", Max: 1, Help: "1: a read is tried again with the same context"}.Values(1),
		},
	})
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
