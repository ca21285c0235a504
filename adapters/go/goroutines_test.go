package highwater_test

import (
	"fmt"
	"iter"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	hw "highwater"
)

// expectOfStep checks the answer to a step on one processor, as under Serve.
func expectOfStep(t *testing.T, want string, step func(*hw.IO)) {
	t.Helper()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	expect(t, (&probe{receive: step}).model(), want, start, receive)
}

// begun starts a goroutine, and returns once that runs.
func begun(work func()) {
	runs := make(chan bool)
	go func() { close(runs); work() }()
	<-runs
}

func TestOutlivingGoroutineIsAnError(t *testing.T) {
	var ended atomic.Bool
	end := make(chan bool)
	defer func() { ended.Store(true); close(end) }()
	for name, work := range map[string]func(){
		"sleeps":      func() { time.Sleep(time.Hour) },
		"receives":    func() { <-end },
		"has a child": func() { go func() { <-end }() },
		"never blocks": func() {
			for !ended.Load() {
				runtime.Gosched()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			expectOfStep(t, `outlives the step \"receive\" of *highwater_test.probe`, func(*hw.IO) { begun(work) })
		})
	}
}

func TestOutlivingGoroutineNamesTheUsersLine(t *testing.T) {
	_, _, line, _ := runtime.Caller(0)
	step := func(*hw.IO) { go time.Sleep(time.Hour) }
	expectOfStep(t, fmt.Sprintf(`{"error":"goroutines_test.go:%d: a goroutine that starts here`, line+1), step)
}

func TestAwaitedGoroutinesAreAccepted(t *testing.T) {
	for name, step := range map[string]func(){
		"by a group": func() {
			var group sync.WaitGroup
			for range 100 {
				group.Add(1)
				go group.Done()
			}
			group.Wait()
		},
		"that return late": func() {
			begun(func() {
				for range 10 {
					runtime.Gosched()
				}
			})
		},
		"coroutines": func() {
			next, stop := iter.Pull(slices.Values([]int{1, 2}))
			next()
			t.Cleanup(stop)
		},
	} {
		t.Run(name, func(t *testing.T) { expectOfStep(t, `{"effects":[]}`, func(*hw.IO) { step() }) })
	}
}

func TestGoroutinesFromOutsideOfStepsAreAccepted(t *testing.T) {
	asked, started, end := make(chan bool), make(chan bool), make(chan bool)
	defer close(end)
	go func() {
		<-asked
		begun(func() { begun(func() { <-end }); close(started); <-end })
	}()
	expectOfStep(t, `{"effects":[]}`, func(*hw.IO) { close(asked); <-started })
}

func TestGoroutinesOfAPanicAreNotBlamedOnTheNextStep(t *testing.T) {
	end := make(chan bool)
	defer close(end)
	model := (&probe{receive: func(*hw.IO) { begun(func() { <-end }); panic("bug") }}).model()
	expect(t, model, `{"failed":"bug"`, start, receive)
	expect(t, model, `{"effects":[],"view"`, start, receive, start)
}

// viewed is a probe that runs a function for each view.
type viewed struct {
	probe
	run func()
}

func (v *viewed) View() hw.View { v.run(); return hw.View{} }

func TestEffectAfterTheHandlerIsAnError(t *testing.T) {
	returned, synced := make(chan bool), make(chan bool)
	node := &viewed{run: func() { close(returned); <-synced }}
	model := hw.Model{Replica: hw.Role{Start: func(io *hw.IO, _ hw.Data) hw.Node {
		go func() { <-returned; io.Disk().Sync(); close(synced) }()
		return node
	}}}
	expect(t, model, `{"error":"a goroutine that uses IO outlives the step \"start\"`, start)
}
