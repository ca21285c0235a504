//go:build linux

package server

import (
	"errors"
	"fmt"
	"highwater"
	"highwater/server/internal/sim"
	"os"
	"time"
)

const (
	// timerTicks is the length of a node's only lasting timer. In a healthy network, a message takes one tick.
	timerTicks = 8
	// One sync in slowSyncs ends in a later step, so that a crash can come between two syncs.
	slowSyncs = 16
	// startTime is the time in which Start must return, if the harness shows logs.
	startTime = time.Minute
)

// node turns each of Highwater's steps into a run of the server's goroutines, until they all rest.
// Its methods run in the driver, and the functions that they give to step run in the simulation.
type node struct {
	harness  Harness
	io       *highwater.IO
	network  *network
	disk     *disk
	output   output
	watchdog watchdog

	isStarted, hasView, isViewing, hasExited bool
	view                                     highwater.View
	// answers wait for the next view, which must show what they acknowledge.
	answers []func()
	// syncs wait for a later step.
	syncs []chan struct{}
}

func (h *Harness) startNode(io *highwater.IO, saved highwater.Data) highwater.Node {
	n := &node{harness: *h, io: io, watchdog: newWatchdog()}
	if io.ID() == highwater.Controller {
		n.harness.Start, n.harness.Log, n.harness.Summary = h.Controller, nil, nil
	}
	n.network = newNetwork(h, io.ID(), len(io.Nodes()), os.Getenv(restartsVariable))
	n.disk = mount(os.Getenv(diskVariable), readImage(saved))
	sim.Connect(n.network, diskHooks{n}, n.exit)
	io.SetTimer("tick", timerTicks)

	n.run(0, 0, func() {
		n.harness.Start(Node{io.ID(), io.Nodes(), io})
		n.isStarted = true
	})
	// The invariants need the log of a restarted node at once.
	const interval = 10 * time.Millisecond
	for waited := time.Duration(0); n.harness.Log != nil && !n.hasView && !n.hasExited; waited += interval {
		if waited > startTime {
			fail("Start or Log has not returned within a minute of the node's start; " +
				"with Log, neither may wait for other nodes, so call the server's main loop by `go`")
		}
		n.run(interval, 0, func() {})
	}
	n.report()
	return n
}

func (n *node) step(duration time.Duration, salt int, event func()) {
	n.run(duration, salt, event)
	n.report()
}

// run lets the server act, and then takes its view. That may have to wait for a lock, even beyond this step.
// The salt and the syncs so far give steps at the same time different schedules.
func (n *node) run(duration time.Duration, salt int, event func()) {
	n.watchdog.restart()
	sim.Run(event, duration, uint64(salt+n.disk.syncs<<48))
	if n.isStarted && !n.isViewing {
		n.isViewing = true
		sim.Run(n.takeView, 0, 0)
	}
}

func (n *node) takeView() {
	var view highwater.View
	if n.harness.Log != nil {
		log := n.harness.Log()
		view.Log = &log
	}
	if n.harness.Summary != nil {
		view.Summary = n.harness.Summary()
	}
	n.view, n.hasView, n.isViewing = view, true, false
}

// report tells Highwater the effects of the step.
func (n *node) report() {
	for _, line := range n.output.take() {
		n.io.Logf("%s", line)
	}
	n.disk.save(n.io.Disk())
	if n.hasExited {
		n.io.Stop()
		return
	}
	if len(n.syncs) > 0 {
		n.io.SetTimer("sync", 0)
	}
	// Others must not learn of an entry before the view has it. But a lock may also be held until they reply.
	if !n.isViewing || len(n.syncs) == 0 {
		for _, sent := range n.network.takeSegments() {
			n.io.Send(sent.to, sent.message(n.harness.NameMessage))
		}
	}
	if !n.isViewing {
		for _, answer := range n.answers {
			answer()
		}
		n.answers = nil
	}
}

func (n *node) View() highwater.View { return n.view }

func (n *node) Receive(_ *highwater.IO, from highwater.ID, _ string, body highwater.Data) {
	var s segment
	body.Decode(&s)
	n.step(0, int(from)<<32+s.Offset+s.Received, func() { n.network.receive(from, s) })
}

func (n *node) Timeout(io *highwater.IO, timer string) {
	if timer == "sync" {
		n.step(0, 0, n.endSyncs)
		return
	}
	io.SetTimer("tick", timerTicks)
	n.step(n.harness.Tick, 0, n.network.keepAlive)
}

func (n *node) Write(io *highwater.IO, value highwater.Value) {
	n.step(0, 0, func() {
		err := ErrRefused
		if n.isStarted {
			err = n.harness.Write(value)
		} else {
			fmt.Println("Start has not returned")
		}
		answer := io.Acknowledge
		if errors.Is(err, ErrRefused) {
			answer = io.RefuseWrite
		} else if err != nil {
			fmt.Printf("Write of v%d: %v\n", value, err)
			answer = io.FailWrite
		}
		n.answers = append(n.answers, func() { answer(value) })
	})
}

func (n *node) Read(io *highwater.IO, read highwater.Read) {
	n.step(0, 0, func() {
		answer := func() { io.RefuseRead(read) }
		if n.isStarted {
			if values, err := n.harness.Read(); err == nil {
				values = append([]highwater.Value{}, values...) // the server may change its slice
				answer = func() { io.AnswerLog(read, values) }
			} else if !errors.Is(err, ErrRefused) {
				fmt.Println("Read:", err)
			}
		}
		n.answers = append(n.answers, answer)
	})
}

func (n *node) Act(_ *highwater.IO, action string, _ highwater.ID) {
	n.step(0, 0, func() {
		if n.isStarted {
			n.harness.Actions[action]()
		}
	})
}

// exit stands for os.Exit.
func (n *node) exit(code int) {
	if !n.harness.MayExit {
		sim.Fatal(fmt.Sprintf("the server exits with code %d (MayExit would allow that)", code))
	}
	n.hasExited = true
	sim.Halt()
}

func (n *node) endSyncs() {
	for _, done := range n.syncs {
		close(done)
	}
	n.syncs = nil
}

// diskHooks passes the server's system calls on to its disk.
type diskHooks struct{ *node }

func (h diskHooks) NamesChanged()        { h.disk.areNamesStale = true }
func (h diskHooks) Changed(inode uint64) { h.disk.stale[inode] = true }
func (h diskHooks) Mapped(inode uint64)  { h.disk.mapped[inode] = true }
func (h diskHooks) SyncAll()             { sim.Outside(h.disk.syncAll) }

func (h diskHooks) Sync(inode uint64) {
	if h.hasView && sim.Pick(slowSyncs) == 0 {
		done := make(chan struct{})
		h.syncs = append(h.syncs, done)
		<-done
	}
	sim.Outside(func() { h.disk.sync(inode) })
}

// must ends the search after an error of the machine, which is no bug of the server.
func must[T any](value T, err error) T {
	if err != nil {
		fail(err.Error())
	}
	return value
}

func fail(why string) {
	if !sim.IsBuilt {
		panic(why)
	}
	sim.Fatal(mistakePrefix + why)
}
