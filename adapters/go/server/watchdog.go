//go:build linux

package server

import (
	"os"
	"strconv"
	"syscall"
	"time"
	"unsafe"
)

// limitVariable has the seconds after which Highwater gives a step up.
const limitVariable = "HIGHWATER_STEP_SECONDS"

// stepLimit is the processor time of a step. It is far below Highwater's limit, which a busy machine would reach first.
func stepLimit() time.Duration {
	seconds, err := strconv.ParseUint(os.Getenv(limitVariable), 10, 32)
	if err != nil {
		seconds = 60
	}
	return time.Duration(seconds) * time.Second / 10
}

// watchdog ends a node that loops by SIGQUIT, at which Go's runtime prints where it is. It is a timer of the kernel,
// because the node has no second thread.
type watchdog struct {
	id    int32
	limit syscall.Timespec
}

func newWatchdog() watchdog {
	const processorTime = 2
	event := struct {
		_      uintptr
		signal int32
		_      [52]byte
	}{signal: int32(syscall.SIGQUIT)}
	w := watchdog{limit: syscall.NsecToTimespec(int64(stepLimit()))}
	// If a sandbox refuses the timer, Highwater's own limit remains.
	_, _, _ = syscall.Syscall(syscall.SYS_TIMER_CREATE, processorTime, uintptr(unsafe.Pointer(&event)), uintptr(unsafe.Pointer(&w.id)))
	return w
}

func (w *watchdog) restart() {
	intervalAndValue := [2]syscall.Timespec{1: w.limit}
	_, _, _ = syscall.Syscall6(syscall.SYS_TIMER_SETTIME, uintptr(w.id), 0, uintptr(unsafe.Pointer(&intervalAndValue)), 0, 0, 0)
}
