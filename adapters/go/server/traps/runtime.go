package main

import (
	"crypto/rand"
	"expvar"
	"fmt"
	"highwater/server"
	"iter"
	"log"
	"maps"
	mathrand "math/rand"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var (
	jobs    = make(chan chan time.Time)
	pool    = sync.Pool{New: func() any { return mathrand.Int() }}
	pokes   int
	garbage *[64]byte
	// Libraries draw identifiers as they are initialized.
	identifier = rand.Text()
)

func init() {
	go func() {
		for answer := range jobs {
			time.Sleep(time.Millisecond)
			answer <- time.Now()
		}
	}()
	time.Sleep(time.Millisecond)
	fmt.Println("a package prints as it is initialized")

	maps.Copy(traps, map[string]trap{
		"chance": each(chance),
		"mutex":  each(contend),
		"init":   each(func() any { answer := make(chan time.Time); jobs <- answer; return <-answer }),
		"pool":   each(func() any { x := pool.Get(); pool.Put(x); makeGarbage(); runtime.GC(); return fmt.Sprint("got ", x) }),
		"yield":  each(yield),
		"spin": each(func() any {
			for !new(atomic.Bool).Load() {
			}
			return nil
		}),
		"pointers": each(orderOfPointers),
		"clock":    each(useClock),
		"action":   each(func() any { return fmt.Sprint(pokes, " pokes") }),
		"address":  each(func() any { log.Printf("%p %s", new(int), must(os.ReadFile("/proc/self/stat"))); return "logged" }),
		"uuid":     each(func() any { return string(must(os.ReadFile("/proc/sys/kernel/random/uuid"))) }),
		"process": each(func() any {
			runtime.LockOSThread()
			return fmt.Sprint(os.Getpid(), " ", must(os.Hostname()), " ", runtime.GOMAXPROCS(8))
		}),
		"expvar": func(server.Node) func() any {
			count := expvar.NewInt("count")
			return func() any { count.Add(1); return count }
		},
		"signal": func(server.Node) func() any {
			signal.Notify(make(chan os.Signal, 1), os.Interrupt)
			return func() any { return time.Now() }
		},
		"fatal": each(func() any {
			log.Fatal("the last words") // fatal
			return nil
		}),
		"panic": each(func() any {
			go failDeeply() // caller
			return nil
		}),
		"unknown-rule": func(self server.Node) func() any {
			return func() any {
				return self.Rule("missing") // rule
			}
		},
		"unlock": each(func() any {
			new(sync.Mutex).Unlock() // unlock
			return nil
		}),
	})
}

func failDeeply() {
	log.Print("about to fail")
	var missing *int
	*missing = 1 // panic
}

// makeGarbage makes the collector run.
func makeGarbage() int { return len(strings.Repeat("x", 8<<20)) }

func chance() any {
	keys, one, other, order := map[int]bool{}, make(chan int, 1), make(chan int, 1), ""
	var all sync.WaitGroup
	for i := range 20 {
		keys[i] = true
		all.Go(func() { order += string(rune('a' + i)) })
	}
	all.Wait()
	one <- 1
	other <- 2
	var chosen int
	select {
	case chosen = <-one:
	case chosen = <-other:
	}
	next, stop := iter.Pull(maps.Keys(keys))
	defer stop()
	first, _ := next()
	return fmt.Sprint("map=", first, " select=", chosen, " go=", order, " math=", mathrand.Int(), " crypto=", rand.Text(), " init=", identifier)
}

func contend() any {
	var lock sync.Mutex
	var all sync.WaitGroup
	var order []int
	for i := range 4 {
		all.Go(func() {
			for range 4 {
				lock.Lock()
				runtime.Gosched()
				order = append(order, i+len(strings.Repeat("x", 1<<19))%2)
				lock.Unlock()
			}
		})
	}
	all.Wait()
	return fmt.Sprint(len(order), " turns ", order)
}

// orderOfPointers depends on addresses. They differ as soon as anything has allocated otherwise, here by chance.
func orderOfPointers() any {
	keys, noise := map[*[64]byte]int{}, must(os.ReadFile("/proc/sys/kernel/random/uuid"))
	for i := range 40 {
		for range noise[i%len(noise)] % 4 {
			garbage = new([64]byte)
		}
		keys[new([64]byte)] = i
	}
	return slices.Collect(maps.Values(keys))
}

// useClock never ends on a clock that stands still while goroutines run.
func useClock() any {
	began := time.Now()
	for time.Since(began) <= 50*time.Millisecond {
		<-time.After(50*time.Millisecond - time.Since(began))
	}
	for time.Since(began) < 52*time.Millisecond {
	}
	return fmt.Sprint("distinct ", time.Now() != time.Now())
}

func yield() any {
	var done atomic.Bool
	for time.AfterFunc(5*time.Millisecond, func() { done.Store(true) }); !done.Load(); {
		runtime.Gosched()
	}
	return time.Now()
}
