package main

import (
	"fmt"
	"highwater/server"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"unsafe"
)

func init() {
	maps.Copy(traps, map[string]trap{
		"mtime": each(func() any { must(0, os.WriteFile("a", nil, 0o644)); return must(os.Stat("a")).ModTime() }),
		"absolute": func(self server.Node) func() any {
			folder := self.Text("address")
			must(0, os.MkdirAll(folder, 0o755))
			must(0, os.Chdir(folder))
			must(0, os.WriteFile(fmt.Sprint("of-", self.ID), nil, 0o644))
			must(0, os.WriteFile("../../../../../../../../escaped", nil, 0o644))
			return func() any {
				return fmt.Sprint(must(filepath.Glob(must(os.Getwd())+"/*")), must(filepath.Glob("/escaped")))
			}
		},
		"close-in-sync": each(func() any {
			file, done := must(os.CreateTemp("", "")), make(chan error)
			go func() { done <- file.Sync() }()
			go func() { done <- file.Close() }()
			return fmt.Sprint("closed ", <-done, <-done, os.Remove(file.Name()))
		}),
		"large": each(func() any { return os.WriteFile("large", []byte(strings.Repeat("x", 2<<20)), 0o644) }),
	})
}

// keeper stores a counter in the way that the words of its case name, and tells node 1 each stored value.
func keeper(self server.Node) func() any {
	if self.ID == 1 {
		go watchCounters(must(net.Listen("tcp", ":1")))
		return func() any { return "" }
	}
	has := func(word string) bool { return slices.Contains(strings.Split(self.Text("case"), "+"), word) }
	syncFolder := func(name string) {
		if has("dirsync") {
			folder := must(os.Open(name))
			must(0, folder.Sync())
			folder.Close()
		}
	}
	const name = "/data/count"
	must(0, os.MkdirAll("/data", 0o755))
	syncFolder("/")
	text, _ := os.ReadFile(name) // it is missing at first
	count := strings.Count(string(text), "x")
	flags := os.O_CREATE | os.O_RDWR | os.O_APPEND
	if has("osync") {
		flags |= os.O_SYNC
	}
	file := must(os.OpenFile(name, flags, 0o644))
	// A survivor tells only what it finds after a power loss, and trusts that without a sync.
	if !has("survivor") {
		must(0, file.Sync()) // a crash has left it in the cache
		syncFolder("/data")
	}
	var memory []byte
	if has("mmap") {
		must(0, syscall.Fallocate(int(file.Fd()), 0, 0, 1<<16))
		memory = must(syscall.Mmap(int(file.Fd()), 0, 1<<16, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
	}
	watcher, err := net.Dial("tcp", "node-1:1")
	if err != nil {
		return func() any { return err }
	}
	fmt.Fprintln(watcher, self.ID, os.Getenv("HIGHWATER_RESTARTS"), count)
	return func() any {
		switch count++; {
		case has("mmap"):
			memory[count] = 'x'
		case has("rename"):
			file.Close()
			file = must(os.Create(name + ".new"))
			must(file.WriteString(strings.Repeat("x", count)))
		default:
			must(file.WriteString("x"))
		}
		if has("sync") {
			must(0, file.Sync())
		}
		if has("msync") {
			syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&memory[0])), 1<<16, syscall.MS_SYNC)
		}
		if has("rename") {
			must(0, os.Rename(name+".new", name))
			syncFolder("/data")
		}
		if !has("survivor") {
			fmt.Fprintln(watcher, count)
		}
		return count
	}
}

// watchCounters panics if a node starts with less than an earlier start of it has stored.
func watchCounters(listener net.Listener) {
	stored := map[[2]int]int{}
	for {
		go func(c net.Conn) {
			var id, start, count int
			_, err := fmt.Fscan(c, &id, &start, &count)
			for earlier := range start {
				if err == nil && count < stored[[2]int{id, earlier}] {
					panic("a stored value is lost")
				}
			}
			for ; err == nil; _, err = fmt.Fscan(c, &count) {
				stored[[2]int{id, start}] = count
			}
		}(must(listener.Accept()))
	}
}
