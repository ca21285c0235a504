package runtime

import "unsafe"

// The process has one thread, and all goroutines of the program are in one synctest bubble, which has the clock.
//
// One goroutine holds the baton. It passes it on only when it blocks on the program's own channels, locks or timers,
// and the seed picks the next. So preemption, system calls and the collector do not change the order.
// The driver is outside of the bubble. It gets the baton when all goroutines rest.
var sim struct {
	bubble        synctestBubble
	baton, driver guintptr
	stepTime      int64 // the clock without what simReadClock has added
	waiting       int   // the length of simRunnable
	yields        int   // calls of Gosched in this step
	isServed      bool
	isHalted      bool
	// Shrinking removes steps, and the others should then act as before. So each step begins the generator of orders
	// anew, and math/rand and crypto/rand have numbers of their own, apart from the runtime's other ones.
	seed, order, numbers, others simGenerator
}

// simRunnable has the goroutines that wait for the baton.
var simRunnable [1 << 20]guintptr

// simMain runs before the packages are initialized.
func simMain() {
	for _, letter := range gogetenv("HIGHWATER_SEED") {
		sim.seed = simGenerator(sim.seed.next() + uint64(letter))
	}
	for _, generator := range []*simGenerator{&sim.order, &sim.numbers, &sim.others} {
		*generator = simGenerator(sim.seed.next())
	}
	var restarts int64
	for _, digit := range gogetenv("HIGHWATER_RESTARTS") {
		restarts = 10*restarts + int64(digit-'0')
	}
	// Programs take seeds and incarnation numbers from the clock, so no two starts may have the same time.
	const year2025, hour, second = 1735689600e9, 3600e9, 1e9
	b := &sim.bubble
	b.now = year2025 + restarts*hour + int64(sim.numbers.next()%second)
	sim.stepTime = b.now
	// With a goroutine that always counts as active, synctest never acts by itself.
	b.id, b.total, b.running, b.active = bubbleGen.Add(1), 1, 1, 1
	go simDriveInitialization()
	sim.baton.set(getg())
	getg().bubble = b
}

// simDriveInitialization lets time pass for a package that sleeps in its init.
func simDriveInitialization() {
	if !sim.isServed {
		simAdvance(1 << 62)
		fatal("the initialization of a package blocks for ever")
	}
}

// SimDrive makes the main goroutine the driver.
func SimDrive() { sim.isServed, getg().bubble = true, nil }

// SimRun starts a goroutine, and returns when the clock has advanced and all goroutines rest.
// Their order depends on the seed, the clock and the salt.
func SimRun(f func(), nanoseconds int64, salt uint64) {
	sim.yields = 0
	sim.stepTime = max(sim.stepTime+nanoseconds, sim.bubble.now-simLeadMax)
	sim.order = sim.seed ^ simGenerator(sim.stepTime)
	sim.order = simGenerator(sim.order.next() + salt)
	gp := getg()
	gp.bubble = &sim.bubble
	go f()
	gp.bubble = nil
	simAdvance(sim.stepTime)
}

// simReadClock lets each reading of the clock take time. Code may take identifiers from it, wait for it in a loop, or
// expect that a timer fires after its deadline and not exactly at it.
func simReadClock() { sim.bubble.now += 100 }

// simLeadMax is the time beyond a step's end up to which timers fire. So readings rarely move one to the next step.
const simLeadMax = 1e6

func simAdvance(end int64) {
	gp, b := getg(), &sim.bubble
	for !sim.isHalted {
		if holder := sim.baton.ptr(); holder == nil || holder == gp {
			due := min(b.now, end+simLeadMax)
			systemstack(func() {
				gp.m.curg = nil
				b.timers.check(due, b)
				gp.m.curg = gp
			})
			if sim.waiting == 0 {
				next := b.timers.wakeTime()
				if next == 0 || next > end+simLeadMax {
					b.now = max(b.now, end)
					return
				}
				b.now = max(b.now, next)
				continue
			}
		}
		sim.driver.set(gp)
		gopark(nil, nil, waitReasonSynctestWait, traceBlockSynctest, 0)
	}
}

// SimHalt stops all goroutines of the program for ever.
func SimHalt() {
	sim.isHalted = true
	select {}
}

// SimFatal ends the process with a stack trace. No deferred call can prevent that.
func SimFatal(message string) { fatal(message) }

// SimRefuse ends the process because the program uses something that is not simulated.
func SimRefuse(what string) { fatal("not simulated: " + what) }

// SimExit is called in place of os.Exit.
var SimExit func(code int)

// SimInside reports whether the caller is a goroutine of the program.
//
//go:nosplit
func SimInside() bool { return getg().bubble != nil }

// SimOutside calls f as the driver would: with real files. It must not block.
func SimOutside(f func()) {
	getg().bubble = nil
	f()
	getg().bubble = &sim.bubble
}

// SimOnStack reports whether an address is in the caller's stack.
//
//go:nosplit
func SimOnStack(address uintptr) bool { return getg().stack.lo <= address && address < getg().stack.hi }

// SimNow returns the clock in nanoseconds since 1970.
func SimNow() int64 { return sim.bubble.now }

// simGenerator is SplitMix64.
type simGenerator uint64

//go:nosplit
func (g *simGenerator) next() uint64 {
	*g += 0x9e3779b97f4a7c15
	z := uint64(*g)
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// SimNumber is the source of math/rand and crypto/rand.
//
//go:linkname SimNumber
func SimNumber() uint64 {
	if !SimInside() {
		return rand()
	}
	return sim.numbers.next()
}

// SimPick decides an order, such as that of the cases of a select.
func SimPick(options uint32) uint32 {
	if !SimInside() {
		return cheaprandn(options)
	}
	return uint32(sim.order.next() % uint64(options))
}

// simHold keeps a goroutine that becomes runnable from Go's scheduler, until it gets the baton.
func simHold(gp *g) bool {
	if gp.bubble == nil || gp == sim.baton.ptr() {
		return false
	}
	simRunnable[sim.waiting].set(gp)
	sim.waiting++
	return true
}

// simRests reports whether a goroutine has ended or waits for the program, and not for the runtime.
func simRests(gp *g) bool {
	if status := readgstatus(gp) &^ _Gscan; status != _Gwaiting {
		return status == _Gdead
	}
	switch gp.waitreason {
	case waitReasonSyncMutexLock, waitReasonSyncRWMutexLock, waitReasonSyncRWMutexRLock,
		waitReasonChanReceive, waitReasonChanSend, waitReasonSelect, waitReasonSyncWaitGroupWait:
		// A goroutine leaves the bubble while it works for the collector.
		return gp.bubble != nil
	}
	return gp.waitreason.isIdleInSynctest()
}

// simPass passes the baton on, if its holder rests.
func simPass() {
	if holder := sim.baton.ptr(); holder != nil && !simRests(holder) {
		return
	}
	if sim.waiting > 0 && !sim.isHalted {
		picked := sim.order.next() % uint64(sim.waiting)
		sim.waiting--
		sim.baton, simRunnable[picked] = simRunnable[picked], simRunnable[sim.waiting]
		runqput(getg().m.p.ptr(), sim.baton.ptr(), false)
	} else if sim.baton, sim.driver = sim.driver, 0; sim.baton != 0 {
		ready(sim.baton.ptr(), 0, false)
	}
}

// simYield is Gosched. A loop that keeps yielding lets time pass.
//
//go:yeswritebarrierrec
func simYield() {
	if sim.yields++; sim.yields > 1000 {
		timeSleep(1e6)
		return
	}
	gopark(simRequeue, nil, waitReasonSleep, traceBlockSleep, 0)
}

func simRequeue(gp *g, _ unsafe.Pointer) bool {
	sim.baton = 0
	ready(gp, 0, false)
	return true
}
