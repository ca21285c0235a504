//go:build linux

// Package server checks a Go server as it is: with its goroutines, timers, TCP sockets and files.
//
// A program describes the server in a [Harness] and calls [Serve]. Build and check it on Linux:
//
//	go run highwater/server/build -o sim .
//	highwater search --program ./sim
//
// Each start of a node is a new process, so nodes may use global variables. That process has a seeded scheduler and a
// simulated clock. Its file system is the node's disk, which is empty at first. It reaches the other nodes by TCP,
// under the names of [Host] and the addresses of [IP], and it reaches nothing else.
package server

import (
	"cmp"
	"errors"
	"fmt"
	"highwater"
	"highwater/server/internal/sim"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// Harness describes a server. Name, Nodes and Start are required.
//
// Its functions run in a node's process, each call in a goroutine of its own, so they may block; NameMessage must not.
type Harness struct {
	Name string
	// Nodes is the number of servers, from 1 to 8.
	Nodes int

	// Start starts the server, also after a crash, and returns. Until then the node refuses its clients.
	// With Log, it must return once Log can be called, and must not wait for other nodes.
	Start func(Node)
	// Controller, if set, starts a further node without clients or a log: [highwater.Controller].
	Controller func(Node)

	// Write stores a value as a client would. It returns nil if the server has acknowledged that, and [ErrRefused] if
	// the write will never take effect. After any other error, it may or may not.
	// Without Write, a search looks only for panics.
	Write func(highwater.Value) error
	// Read returns all written values in their order. It must be linearizable.
	Read func() ([]highwater.Value, error)
	// Log returns the node's log, for the invariants of a replicated log. It is called after each step.
	Log func() highwater.Log
	// Summary returns a short text for reports, such as the node's role. It is called after each step.
	Summary func() string
	// Actions are an operator's commands by their names, such as "snapshot". They come at any moment.
	Actions map[string]func()
	// NameMessage names the bytes that one step has written to a connection, for reports. The first word is the kind
	// of the message. A reply comes from the end that has accepted the connection. Return "" for the default.
	NameMessage func(data []byte, isReply bool) string

	// Tick is the time that passes on a node's clock when Highwater fires its timer; by default 100 ms.
	// Give about a third of the shortest timeout after which a node takes another for dead.
	Tick time.Duration
	// RecoveryTime is the least time that the cluster gets to serve clients once faults have ended; by default 2 minutes.
	RecoveryTime time.Duration
	// Hosts gives nodes further host names or IP addresses.
	Hosts map[string]highwater.ID
	// Ports says which node has a port on localhost, for servers that all run on one machine.
	Ports map[int]highwater.ID
	// NeedsOnlyTCP lets UDP and Unix sockets fail with an error, as for optional metrics. Otherwise they end the search.
	NeedsOnlyTCP bool
	// MayExit treats os.Exit, as in log.Fatal, like a crash. Otherwise it violates no-panic.
	MayExit bool

	// Claims adds guarantees to those that follow from Write, Read and Log, such as [highwater.FailingOver].
	Claims []highwater.Claim
	// These are as in a [highwater.Model].
	Rules   []highwater.Rule
	Options []highwater.Option
	Except  map[string]string
	Faults  string
	Steps   [2]uint32
	Epoch   string
}

// ErrRefused says that a write has had no effect, and never will.
var ErrRefused = errors.New("refused")

// Node tells a starting server which one it is.
type Node struct {
	// ID counts from 1.
	ID highwater.ID
	// All has the IDs of all servers, without the controller.
	All []highwater.ID
	io  *highwater.IO
}

// Rule reports whether one of [Harness.Rules] is enabled.
func (n Node) Rule(name string) bool { defer refusePanic(); return n.io.Rule(name) }

// Number returns the value of a number among [Harness.Options].
func (n Node) Number(name string) int { defer refusePanic(); return n.io.Number(name) }

// Text returns the value of a text among [Harness.Options].
func (n Node) Text(name string) string { defer refusePanic(); return n.io.Text(name) }

// refusePanic keeps a mistake of the harness from counting as a bug of the server.
func refusePanic() {
	if cause := recover(); cause != nil {
		fail(fmt.Sprint(cause))
	}
}

// Serve answers Highwater until its input ends.
func Serve(h Harness) {
	if err := h.check(); err != nil {
		fmt.Fprintln(os.Stderr, "highwater/server:", err)
		os.Exit(2)
	}
	h.Tick, h.RecoveryTime = cmp.Or(h.Tick, 100*time.Millisecond), cmp.Or(h.RecoveryTime, 2*time.Minute)
	sim.Drive()
	if os.Getenv(diskVariable) == "" {
		launch(h.model())
	} else {
		highwater.Serve(h.model())
	}
}

// The other claims need handlers or messages that a Harness does not have.
var (
	claimsOfProgress = []highwater.Claim{
		highwater.ServingUnderLoad, highwater.FailingOver, highwater.Responsive, highwater.AnsweringEveryRequest,
		highwater.SurvivingOneWayFaults, highwater.SurvivingSlowFollowers, highwater.SurvivingGrayFailures,
	}
	claimsOfLogs = []highwater.Claim{
		highwater.AppliedValues, highwater.RefusingBelowMinInsync, highwater.CatchingUpWithoutWrites, highwater.LossesInTurn,
	}
)

func (h *Harness) check() error {
	switch {
	case !sim.IsBuilt:
		return errors.New("build this program by `go run highwater/server/build`, not by `go build`")
	case h.Start == nil:
		return errors.New("the Harness needs a Start")
	case h.Write == nil && (h.Read != nil || h.Log != nil || len(h.Claims) > 0):
		return errors.New("Read, Log and Claims need a Write in the Harness")
	case h.Tick < 0 || h.RecoveryTime < 0:
		return errors.New("Tick and RecoveryTime must not be negative")
	}
	for _, claim := range h.Claims {
		if !slices.Contains(claimsOfProgress, claim) && (h.Log == nil || !slices.Contains(claimsOfLogs, claim)) {
			return fmt.Errorf("Claims has %q; give any of %q, and with Log any of %q", claim, claimsOfProgress, claimsOfLogs)
		}
	}
	for _, id := range slices.Concat(slices.Collect(maps.Values(h.Hosts)), slices.Collect(maps.Values(h.Ports))) {
		if id == highwater.Controller && h.Controller == nil || id > highwater.ID(h.Nodes) {
			return fmt.Errorf("Hosts or Ports name the node %d, but the nodes are 1 to %d", id, h.Nodes)
		}
	}
	return nil
}

func (h *Harness) model() highwater.Model {
	model := highwater.Model{
		Name: h.Name, Nodes: h.Nodes, Rules: h.Rules, Options: h.Options, Faults: h.faults(), Epoch: h.Epoch,
		Replica:       highwater.Role{Start: h.startNode},
		Claims:        append(h.impliedClaims(), h.Claims...),
		Except:        maps.Clone(h.Except),
		Seeds:         1 << 20,
		Steps:         cmp.Or(h.Steps, [2]uint32{100, 400}),
		WarmStart:     h.Write != nil,
		RecoveryTicks: uint32(min(h.RecoveryTime/h.Tick, 1<<20) * timerTicks),
	}
	if h.Controller != nil {
		model.Controller = &highwater.Role{Start: h.startNode}
	}
	for _, name := range slices.Sorted(maps.Keys(h.Actions)) {
		model.Replica.Actions = append(model.Replica.Actions, highwater.Action{Name: name})
	}
	if h.Log != nil {
		model.Except = map[string]string{"stale-epoch-rejection": "a stream of bytes does not show the epochs of its messages"}
		maps.Copy(model.Except, h.Except)
	}
	return model
}

func (h *Harness) faults() string {
	if h.Faults == "" || strings.ContainsAny(h.Faults[:1], "+-") {
		return strings.TrimSuffix("-duplicate,"+h.Faults, ",")
	}
	return h.Faults
}

func (h *Harness) impliedClaims() []highwater.Claim {
	claims := []highwater.Claim{}
	switch {
	case h.Log != nil:
		claims = append(claims, highwater.LogInvariants)
	case h.Read != nil:
		claims = append(claims, highwater.Linearizable)
	case h.Write != nil:
		claims = append(claims, highwater.Clients)
	}
	if h.Write != nil && h.Read == nil {
		claims = append(claims, highwater.WithoutReads)
	}
	return claims
}
