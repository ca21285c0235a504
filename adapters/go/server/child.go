//go:build linux

package server

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"unsafe"
)

// A node's process gets these, because its packages are initialized before it reads its first request.
const (
	diskVariable     = "HIGHWATER_DISK"
	seedVariable     = "HIGHWATER_SEED"
	restartsVariable = "HIGHWATER_RESTARTS"
)

// child is the process of one start of a node. Its folder has the disk, the server's log, and the runtime's last words.
// It stays in Highwater's process group, and the folder in Highwater's scratch folder, so both end with a search.
type child struct {
	folder         string
	id             int // 0 once it is reaped
	requests       int // the descriptor of a pipe
	isInFirstStart bool
}

func startChild(folder string, start *request, saved *image, answers *os.File) *child {
	root := filepath.Join(folder, "disk")
	must(0, os.MkdirAll(root, 0o700))
	saved.write(root)
	var pipe [2]int
	must(0, syscall.Pipe2(pipe[:], syscall.O_CLOEXEC))
	defer syscall.Close(pipe[0])
	create := func(name string) int {
		flags := syscall.O_RDWR | syscall.O_CREAT | syscall.O_APPEND | syscall.O_CLOEXEC
		return must(syscall.Open(filepath.Join(folder, name), flags, 0o600))
	}
	crash, log := create("crash"), create("log")
	defer syscall.Close(crash)
	defer syscall.Close(log)
	id := must(syscall.ForkExec("/proc/self/exe", os.Args, &syscall.ProcAttr{
		Dir:   root,
		Env:   environment(root, start),
		Files: []uintptr{uintptr(pipe[0]), answers.Fd(), uintptr(crash), logDescriptor: uintptr(log)},
	}))
	return &child{folder: folder, id: id, requests: pipe[1]}
}

// environment is the launcher's, without what would differ between machines or lead to a proxy.
func environment(root string, start *request) []string {
	own := []string{
		diskVariable + "=" + root,
		fmt.Sprint(seedVariable, "=", start.Seed, " ", start.ID, " ", start.Restarts),
		fmt.Sprint(restartsVariable, "=", start.Restarts),
		"HOSTNAME=" + Host(start.ID), "HOME=/", "PWD=/", "TMPDIR=/tmp", "TZ=UTC", "GOTRACEBACK=single",
	}
	return append(own, slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return strings.HasSuffix(strings.ToLower(name), "_proxy") ||
			slices.ContainsFunc(own, func(one string) bool { return strings.HasPrefix(one, name+"=") })
	})...)
}

// send ignores errors, because diesBeforeInput reports a death.
func (c *child) send(line []byte) {
	for len(line) > 0 {
		written, err := syscall.Write(c.requests, line)
		if err != nil && err != syscall.EINTR {
			return
		}
		line = line[max(written, 0):]
	}
}

// diesBeforeInput waits until the launcher has input, or the child has closed its pipe.
func (c *child) diesBeforeInput() bool {
	const readable = 1
	type pollfd struct {
		descriptor       int32
		wanted, happened int16
	}
	watched := [2]pollfd{{descriptor: int32(c.requests)}, {descriptor: 0, wanted: readable}}
	for {
		_, _, err := syscall.Syscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&watched)), 2, 0, 0, 0, 0)
		if err != syscall.EINTR {
			return watched[0].happened != 0
		}
	}
}

func (c *child) reap() (status syscall.WaitStatus) {
	for c.id != 0 {
		if _, err := syscall.Wait4(c.id, &status, 0, nil); err != syscall.EINTR {
			c.id = 0
		}
	}
	return status
}

func (c *child) read(file string) string {
	return string(must(os.ReadFile(filepath.Join(c.folder, file))))
}

// postMortem returns the answer to the step in which the child has died.
func (c *child) postMortem() map[string]any {
	status := c.reap()
	if status.Signaled() {
		// It may have answered before, so no answer is safe.
		fail(fmt.Sprint("a node was ended by the signal: ", status.Signal()))
	}
	return readCrash(c.read("crash"), status.ExitStatus()).answer(lastLines(c.read("log")), c.isInFirstStart)
}

func (c *child) end() {
	if c.id != 0 {
		_ = syscall.Kill(c.id, syscall.SIGKILL) // it may have died already
		c.reap()
	}
	syscall.Close(c.requests)
	if os.Getenv("HIGHWATER_STDERR") != "" {
		fmt.Fprint(os.Stderr, c.read("log"), c.read("crash"))
	}
	_ = os.RemoveAll(c.folder) // Highwater removes the rest
}
