package main

import (
	"embed"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

// added has a new file for some packages of the standard library. Its name is the package's path, with dots.
//
//go:embed _std/*.go
var added embed.FS

// edit changes one place of the standard library. It stays on its line, so that stack traces keep their numbers.
type edit struct {
	file  string
	place *regexp.Regexp
	// code replaces the place, which it can repeat as ${0}.
	code string
}

// first inserts code at the beginning of a function.
func first(file, function, code string) edit {
	return edit{file, regexp.MustCompile(`(?m)^func ` + regexp.QuoteMeta(function) + `\(.*\{$`), "${0} " + code + ";"}
}

func replace(file, old, code string) edit {
	return edit{file, regexp.MustCompile(regexp.QuoteMeta(old)), code}
}

var edits = []edit{
	// One thread, whatever the machine has.
	replace("runtime/proc.go", "newm(sysmon, nil, -1)", ""),
	replace("runtime/proc.go", "if procresize(procs) != nil", "if procs = 1; procresize(procs) != nil"),
	first("runtime/proc.go", "defaultGOMAXPROCSUpdateEnable", "return"),
	first("runtime/proc.go", "dolockOSThread", "return"),
	first("runtime/proc.go", "startTemplateThread", "return"),
	first("runtime/debug.go", "GOMAXPROCS", "return 1"),
	first("runtime/debug.go", "SetDefaultGOMAXPROCS", "return"),
	first("runtime/debug.go", "NumCPU", "return 2"),

	// A process lives for milliseconds, so a fault for each small page of its heap would take much of them.
	replace("runtime/mem_linux.go", "if debug.disablethp != 0 {", "madvise(v, n, _MADV_HUGEPAGE); ${0}"),

	// The scheduler.
	replace("runtime/proc.go", "\tgcenable()", "${0}; simMain()"),
	first("runtime/proc.go", "runqput", "if simHold(gp) { return }"),
	first("runtime/proc.go", "schedule", "simPass()"),
	first("runtime/proc.go", "Gosched", "if SimInside() { simYield(); return }"),
	first("runtime/synctest.go", "(bubble *synctestBubble) changegstatus",
		"if oldval == _Gwaiting && gp.waitreason == waitReasonCoroutine { sim.baton.set(gp) }"),
	first("runtime/time.go", "time_runtimeNow", "if SimInside() { simReadClock() }"),
	first("runtime/sema.go", "internal_sync_nanotime", "return sim.bubble.now"),
	first("runtime/sema.go", "poll_runtime_Semacquire",
		"semacquire1(addr, false, semaBlockProfile, 0, waitReasonSyncMutexLock); return"),

	// The program must not see when the collector runs.
	first("runtime/mgc.go", "GC", "return"),
	first("runtime/mgc.go", "sync_runtime_registerPoolCleanup", "return"),
	first("runtime/mfinal.go", "createfing", "return"),
	first("runtime/mcleanup.go", "(q *cleanupQueue) createGs", "return"),

	// Chance.
	replace("runtime/rand.go", "globalRand.state.Init(*seed)", "globalRand.state.Init([32]byte{1})"),
	first("runtime/rand.go", "rand", "if SimInside() && getg().goid != 0 { return sim.others.next() }"),
	first("runtime/rand.go", "maps_rand", "if SimInside() { return sim.order.next() }"),
	replace("runtime/select.go", "cheaprandn(", "SimPick("),
	replace("runtime/time.go", "t.rand = cheaprand()", "t.rand = uint32(sim.order.next())"),
	replace("math/rand/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.SimNumber"),
	replace("math/rand/v2/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.SimNumber"),
	first("crypto/internal/sysrand/rand.go", "Read", "simRead(b); return"),

	// The operating system.
	first("syscall/syscall_linux.go", "Syscall", "return RawSyscall6(trap, a1, a2, a3, 0, 0, 0)"),
	first("syscall/syscall_linux.go", "Syscall6", "return RawSyscall6(trap, a1, a2, a3, a4, a5, a6)"),
	first("syscall/syscall_linux.go", "RawSyscall6",
		"if trap&simRaw == 0 && runtime.SimInside() { return simSyscall(trap, a1, a2, a3, a4, a5, a6) }; trap &^= simRaw"),
	first("syscall/syscall_linux.go", "Getwd", "if runtime.SimInside() { return simFolder, nil }"),
	first("syscall/exec_unix.go", "forkExec", `if runtime.SimInside() { runtime.SimRefuse("a subprocess") }`),
	first("os/exec/exec.go", "(c *Cmd) Start", `runtime.SimRefuse("a subprocess")`),
	first("runtime/runtime.go", "syscall_Exit", "if SimInside() && SimExit != nil { SimExit(code) }"),
	first("os/signal/signal.go", "Notify", "return"),
	first("os/signal/signal.go", "Stop", "return"),
	first("os/sys.go", "Hostname", "return simHostname, nil"),
	replace("os/exec.go", "return syscall.Getpid()", "return 1"),
	replace("os/stat_linux.go", "fs.modTime = time.Unix(fs.sys.Mtim.Unix())", "${0}; fs.modTime = simStart"),

	// Sockets.
	replace("net/fd_posix.go", "type netFD struct {", "${0} simConn Conn; simListener Listener"),
	first("net/sock_posix.go", "socket", "return simSocket(ctx, net, family, laddr, raddr)"),
	first("net/fd_unix.go", "(fd *netFD) accept", "return fd.simAccept()"),
	first("net/fd_posix.go", "(fd *netFD) Read", "return fd.simConn.Read(p)"),
	first("net/fd_posix.go", "(fd *netFD) Write", "return fd.simConn.Write(p)"),
	first("net/writev_unix.go", "(fd *netFD) writeBuffers", "return v.WriteTo(fd.simConn)"),
	first("net/tcpsock_posix.go", "(c *TCPConn) readFrom", "return genericReadFrom(c, r)"),
	first("net/tcpsock_posix.go", "(c *TCPConn) writeTo", "return genericWriteTo(c, w)"),
	first("net/fd_posix.go", "(fd *netFD) Close", "return fd.simEnd().(interface{ Close() error }).Close()"),
	first("net/fd_posix.go", "(fd *netFD) closeRead", "return nil"),
	first("net/fd_posix.go", "(fd *netFD) closeWrite", "return fd.simConn.(interface{ CloseWrite() error }).CloseWrite()"),
	first("net/fd_posix.go", "(fd *netFD) SetDeadline",
		"return fd.simEnd().(interface{ SetDeadline(time.Time) error }).SetDeadline(t)"),
	first("net/fd_posix.go", "(fd *netFD) SetReadDeadline", "return fd.simConn.SetReadDeadline(t)"),
	first("net/fd_posix.go", "(fd *netFD) SetWriteDeadline", "return fd.simConn.SetWriteDeadline(t)"),
	first("net/rawconn.go", "(c *rawConn) Control", "return c.fd.simRaw(func(fd uintptr) bool { f(fd); return true })"),
	first("net/rawconn.go", "(c *rawConn) Read", "return c.fd.simRaw(f)"),
	first("net/rawconn.go", "(c *rawConn) Write", "return c.fd.simRaw(f)"),

	// Names and addresses.
	first("net/ipsock_posix.go", "(p *ipStackCapabilities) probe", "p.ipv4Enabled = true; return"),
	first("net/mptcpsock_linux.go", "supportsMultipathTCP", "return false"),
	first("net/interface_linux.go", "interfaceTable", "return simInterfaces(ifindex), nil"),
	first("net/interface_linux.go", "interfaceAddrTable", "return simAddresses(ifi)"),
	first("net/lookup.go", "(r *Resolver) lookupIPAddr", "return simLookup(host)"),
	first("net/lookup.go", "(r *Resolver) LookupHost", "return simLookupHost(host)"),
	first("net/dnsclient_unix.go", "(r *Resolver) lookup",
		`return dnsmessage.Parser{}, "", newDNSError(errNoSuchHost, name, "")`),
}

// patched returns the changed and the new files of a standard library, by their paths in it.
// It fails unless each edit has exactly one place.
func patched(source string) (map[string]string, error) {
	files := map[string]string{}
	for _, e := range edits {
		text, isRead := files[e.file]
		if !isRead {
			content, err := os.ReadFile(filepath.Join(source, e.file))
			if err != nil {
				return nil, err
			}
			text = string(content)
		}
		if places := len(e.place.FindAllString(text, -1)); places != 1 {
			return nil, fmt.Errorf("%s has %d places like `%s`", e.file, places, e.place)
		}
		files[e.file] = e.place.ReplaceAllString(text, e.code)
	}
	entries, err := added.ReadDir("_std")
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		content, err := added.ReadFile(path.Join("_std", entry.Name()))
		if err != nil {
			return nil, err
		}
		folder := strings.ReplaceAll(strings.TrimSuffix(entry.Name(), ".go"), ".", "/")
		files[path.Join(folder, "sim.go")] = string(content)
	}
	return files, nil
}

// writeOverlay writes the files to a folder, and returns the argument of `go build -overlay`.
func writeOverlay(folder, source string, files map[string]string) (string, error) {
	replacements := map[string]string{}
	for name, text := range files {
		replacement := filepath.Join(folder, strings.ReplaceAll(name, "/", "."))
		replacements[filepath.Join(source, name)] = replacement
		if err := os.WriteFile(replacement, []byte(text), 0o600); err != nil {
			return "", err
		}
	}
	overlay, err := json.Marshal(struct{ Replace map[string]string }{replacements})
	if err != nil {
		return "", err
	}
	name := filepath.Join(folder, "overlay.json")
	return name, os.WriteFile(name, overlay, 0o600)
}
