package highwater

import (
	"highwater/internal/process"
	"regexp"
	"runtime"
	"runtime/metrics"
	"strings"
	"time"
)

// goroutineWatch finds goroutines that outlive their step. No simulation would ever run them.
type goroutineWatch struct {
	// exempt has the IDs of the goroutines that no later step answers for.
	exempt map[string]bool
	// census is that of the last stack dump. A dump is too slow for each step.
	census census
}

// census changes when a goroutine starts or ends, unless the caller is alone.
type census struct{ alive, created uint64 }

func takeCensus() census {
	c := census{alive: uint64(runtime.NumGoroutine())}
	if c.alive > 1 {
		sample := []metrics.Sample{{Name: "/sched/goroutines-created:goroutines"}}
		metrics.Read(sample)
		c.created = sample[0].Value.Uint64()
	}
	return c
}

// goroutine is an entry of a stack dump.
type goroutine struct{ id, parent, state, creator, place, stack string }

var (
	goroutineEntry = regexp.MustCompile(
		`(?ms)\Agoroutine (\d+) [^\[]*\[([^\n]*)\]:\n(.*?)(?:^created by (\S+)(?: in goroutine (\d+))?\n\t([^\n]*?:\d+)|\z)`)
	// A goroutine that has not begun is at the entry of its only function, which has no offset such as +0x1d.
	notBegun = regexp.MustCompile(`\A.*\(\)\n\t.*:\d+\n(runtime\.goexit|\z)`)
	waiting  = regexp.MustCompile(`\A(sleep|chan |select)`)
)

// patience is the number of turns, some seconds in all, in which a running goroutine must end.
const patience = 200

// newGoroutineWatch returns nil if goroutines are simulated.
func newGoroutineWatch() *goroutineWatch {
	if process.SimulatesGoroutines {
		return nil
	}
	w := &goroutineWatch{exempt: map[string]bool{}}
	w.exemptAll(otherGoroutines())
	return w
}

// outliving returns the place at which a goroutine that outlives this step was started, or "".
// It reports each goroutine once.
func (w *goroutineWatch) outliving() (place string) {
	// A goroutine that its step has waited for may have yet to return, so the running ones get turns.
	for turn := 0; w != nil && takeCensus() != w.census; turn++ {
		all := otherGoroutines()
		runs, isUnawaited := false, false
		place = ""
		for _, g := range all {
			if !w.isExempt(g, all) {
				place = max(place, g.place) // a map has no fixed order
				runs = runs || !waiting.MatchString(g.state)
				isUnawaited = isUnawaited || notBegun.MatchString(g.stack)
			}
		}
		if !runs || isUnawaited || turn == patience {
			w.exemptAll(all)
			return place
		}
		runtime.Gosched()
		time.Sleep(time.Duration(turn) * 100 * time.Microsecond)
	}
	return ""
}

// isExempt reports whether a goroutine is not the work of a step. Those of timers have no parent.
// A coroutine of iter.Pull does no harm, because it runs only while it is called.
func (w *goroutineWatch) isExempt(g goroutine, all map[string]goroutine) bool {
	parent, isAlive := all[g.parent]
	return w.exempt[g.id] || w.exempt[g.parent] || g.parent == "" || strings.HasPrefix(g.creator, "runtime.") ||
		strings.HasPrefix(g.state, "coroutine") || isAlive && w.isExempt(parent, all)
}

func (w *goroutineWatch) exemptAll(all map[string]goroutine) {
	for id := range all {
		w.exempt[id] = true
	}
	w.census = takeCensus()
}

// otherGoroutines returns the goroutines by their IDs, without the caller.
func otherGoroutines() map[string]goroutine {
	dump := make([]byte, 1<<14)
	size := runtime.Stack(dump, true)
	for ; size == len(dump); size = runtime.Stack(dump, true) {
		dump = make([]byte, 4*size)
	}
	all := map[string]goroutine{}
	for _, entry := range strings.Split(string(dump[:size]), "\n\n")[1:] {
		if m := goroutineEntry.FindStringSubmatch(entry); m != nil {
			all[m[1]] = goroutine{id: m[1], state: m[2], stack: m[3], creator: m[4], parent: m[5], place: m[6]}
		}
	}
	return all
}
