package syscall

import (
	"path"
	"runtime"
	"unsafe"
)

// Each system call of the program passes through simSyscall. It makes the node's folder the root of the file system,
// reports what reaches the disk, and refuses all calls that it does not know. So no socket can be created.

// SimDisk learns what the program does to its files.
var SimDisk interface {
	NamesChanged()
	Changed(inode uint64)
	Mapped(inode uint64)
	Sync(inode uint64)
	SyncAll()
}

// SimSocket is the descriptor of all simulated sockets.
const SimSocket = 1 << 30

// SimConn is a connection as the callbacks of a [RawConn] use it.
type SimConn interface {
	ReadNow(size int, isPeek bool) ([]byte, Errno)
	AwaitReadable() error
	Write([]byte) (int, error)
}

// SimRawConn is the connection whose callback runs.
var SimRawConn SimConn

var (
	simRoot    string  // the real folder
	simFolder  = "/"   // the current one, as the program sees it
	simLog     uintptr // the descriptor that gets standard output and standard error
	simMapping []simFileMapping
)

type simFileMapping struct {
	start, length uintptr
	inode         uint64
}

func init() {
	simRoot, _ = Getenv("HIGHWATER_DISK")
	simLog = 3
	// The launcher is no node, but initializes the same packages.
	if simRoot == "" {
		simRoot, _ = Getenv("HIGHWATER_SCRATCH")
		simLog = 2
	}
	if simRoot == "" {
		print("run this program by `highwater search --program`, with the Highwater of its library's release\n")
		Exit(2)
	}
	_ = Mkdir("/tmp", 0o777) // a restarted node has it
}

// simRaw marks the number of a call that goes to the kernel as it is.
const simRaw = 1 << 20

type simCall struct {
	trap uintptr
	args [6]uintptr
	// An argument that points into the stack is kept as a pointer, because the stack moves when it grows.
	pointers [6]unsafe.Pointer
}

//go:nosplit
func simSyscall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	c := simCall{trap: trap, args: [6]uintptr{a1, a2, a3, a4, a5, a6}}
	for i := range c.args {
		if runtime.SimOnStack(c.args[i]) {
			c.pointers[i] = unsafe.Pointer(c.args[i])
		}
	}
	r1, err = c.simulate()
	return r1, 0, err
}

//go:nosplit
func (c *simCall) run() (uintptr, Errno) {
	a := &c.args
	for i := range a {
		if c.pointers[i] != nil {
			a[i] = uintptr(c.pointers[i])
		}
	}
	result, _, err := RawSyscall6(c.trap|simRaw, a[0], a[1], a[2], a[3], a[4], a[5])
	return result, err
}

// The calls that this package has no name for on both processors.
var (
	simFstatat, simStatx, simRenameat2      = simTrap(262, 79), simTrap(332, 291), simTrap(316, 276)
	simSyncfs, simCopyFileRange             = simTrap(306, 267), simTrap(326, 285)
	simOpenat2, simFaccessat2, simFchmodat2 = simTrap(437, 437), simTrap(439, 439), simTrap(452, 452)
)

func simTrap(amd64, arm64 uintptr) uintptr {
	if runtime.GOARCH == "arm64" {
		return arm64
	}
	return amd64
}

func (c *simCall) simulate() (uintptr, Errno) {
	descriptor := c.args[0]
	if descriptor == SimSocket {
		return c.onSocket()
	}
	switch c.trap {
	case SYS_READ, SYS_READV:
		if descriptor == 0 { // it has Highwater's requests
			return 0, 0
		}
	case SYS_WRITE, SYS_WRITEV, SYS_PWRITE64, SYS_PWRITEV, SYS_SENDFILE:
		return c.write()
	case SYS_FSYNC, SYS_FDATASYNC:
		return 0, simSync(descriptor)
	case SYS_SYNC, simSyncfs:
		simRequireDisk()
		SimDisk.SyncAll()
		return 0, 0
	case SYS_MMAP:
		return c.mmap()
	case SYS_MSYNC:
		return c.msync()
	case SYS_FALLOCATE:
		return c.allocate()
	case SYS_FTRUNCATE:
		simChanged(descriptor)
	case SYS_FCHMOD:
		simNamesChanged()
	case simCopyFileRange, simOpenat2: // callers have a fallback for old kernels
		return ^uintptr(0), ENOSYS

	case SYS_OPENAT:
		return c.open()
	case simFstatat, simStatx, SYS_READLINKAT, SYS_FACCESSAT, simFaccessat2:
		c.confine(1, false)
	case SYS_STATFS:
		c.confine(0, false)
	case SYS_MKDIRAT, SYS_UNLINKAT, SYS_FCHMODAT, simFchmodat2, SYS_FCHOWNAT, SYS_UTIMENSAT:
		c.confine(1, true)
	case SYS_TRUNCATE:
		c.confine(0, true)
	case SYS_RENAMEAT, simRenameat2, SYS_LINKAT:
		c.confine(1, true)
		c.confine(3, true)
	case SYS_CHDIR:
		return c.changeFolder()

	case SYS_CLOSE, SYS_PREAD64, SYS_PREADV, SYS_LSEEK, SYS_FSTAT, SYS_FSTATFS, SYS_GETDENTS64, SYS_FCNTL, SYS_FLOCK,
		SYS_IOCTL, SYS_DUP, SYS_DUP3, SYS_FCHOWN, SYS_FADVISE64, SYS_SYNC_FILE_RANGE, SYS_UMASK,
		SYS_MUNMAP, SYS_MADVISE, SYS_MPROTECT, SYS_MLOCK, SYS_MUNLOCK, SYS_MLOCKALL, SYS_MINCORE,
		SYS_GETRLIMIT, SYS_SETRLIMIT, SYS_PRLIMIT64, SYS_GETRUSAGE, SYS_UNAME, SYS_SYSINFO, SYS_GETGROUPS,
		SYS_SCHED_GETAFFINITY:
	case SYS_SOCKET, SYS_SOCKETPAIR:
		runtime.SimRefuse("a socket that does not come from the package net")
	case SYS_PIPE2:
		runtime.SimRefuse("a pipe of the operating system; use io.Pipe")
	case SYS_SYMLINKAT:
		runtime.SimRefuse("a symbolic link")
	case SYS_EXECVE:
		runtime.SimRefuse("a subprocess")
	default:
		runtime.SimRefuse("the system call number " + simDecimal(c.trap))
	}
	return c.run()
}

func simDecimal(number uintptr) string {
	if number < 10 {
		return string(rune('0' + number))
	}
	return simDecimal(number/10) + simDecimal(number%10)
}

// onSocket ignores options, and reads and writes as a socket that does not block.
func (c *simCall) onSocket() (uintptr, Errno) {
	switch {
	case c.trap == SYS_SETSOCKOPT || c.trap == SYS_GETSOCKOPT:
		return 0, 0
	case SimRawConn != nil && (c.trap == SYS_READ || c.trap == SYS_RECVFROM):
		data, err := SimRawConn.ReadNow(int(c.args[2]), c.trap == SYS_RECVFROM && c.args[3]&MSG_PEEK != 0)
		return uintptr(copy(unsafe.Slice((*byte)(c.pointer(1)), len(data)), data)), err
	case SimRawConn != nil && c.trap == SYS_WRITE:
		data := append([]byte{}, unsafe.Slice((*byte)(c.pointer(1)), c.args[2])...)
		if _, err := SimRawConn.Write(data); err != nil {
			return ^uintptr(0), EPIPE
		}
		return c.args[2], 0
	}
	runtime.SimRefuse("the system call number " + simDecimal(c.trap) + " on the descriptor of a socket")
	return 0, 0
}

func simChanged(descriptor uintptr) {
	var file Stat_t
	if SimDisk != nil && Fstat(int(descriptor), &file) == nil {
		SimDisk.Changed(file.Ino)
	}
}

func simNamesChanged() {
	if SimDisk != nil {
		SimDisk.NamesChanged()
	}
}

func simRequireDisk() {
	if SimDisk == nil {
		runtime.SimRefuse("a sync or a file mapping before Start, as in an init function")
	}
}

func simSync(descriptor uintptr) Errno {
	simRequireDisk()
	var file Stat_t
	if err := Fstat(int(descriptor), &file); err != nil {
		return err.(Errno)
	}
	SimDisk.Sync(file.Ino)
	return 0
}

func (c *simCall) write() (uintptr, Errno) {
	descriptor := c.args[0]
	if descriptor == 1 || descriptor == 2 {
		c.args[0] = simLog
		return c.run()
	}
	simChanged(descriptor)
	written, err := c.run()
	if flags, _ := fcntl(int(descriptor), F_GETFL, 0); err == 0 && flags&O_DSYNC != 0 {
		err = simSync(descriptor)
	}
	return written, err
}

// allocate only extends the file, because its folder is in memory, where 64 MiB would take 50 ms.
func (c *simCall) allocate() (uintptr, Errno) {
	const keepSize = 1
	simChanged(c.args[0])
	descriptor, mode, end := int(c.args[0]), c.args[1], int64(c.args[2]+c.args[3])
	var file Stat_t
	if mode > keepSize || Fstat(descriptor, &file) != nil {
		return c.run()
	}
	if mode == 0 && end > file.Size && Ftruncate(descriptor, end) != nil {
		return c.run()
	}
	return 0, 0
}

func (c *simCall) mmap() (uintptr, Errno) {
	start, err := c.run()
	var file Stat_t
	if err == 0 && c.args[3]&MAP_SHARED != 0 && Fstat(int(c.args[4]), &file) == nil {
		simRequireDisk()
		simMapping = append(simMapping, simFileMapping{start, c.args[1], file.Ino})
		if c.args[2]&PROT_WRITE != 0 {
			SimDisk.Mapped(file.Ino)
		}
	}
	return start, err
}

// msync syncs the whole file. The latest mapping of an address is the one that exists.
func (c *simCall) msync() (uintptr, Errno) {
	for i := len(simMapping) - 1; i >= 0 && c.args[2]&MS_SYNC != 0; i-- {
		if mapping := simMapping[i]; c.args[0]-mapping.start < mapping.length {
			SimDisk.Sync(mapping.inode)
			break
		}
	}
	return 0, 0
}

func (c *simCall) open() (uintptr, Errno) {
	switch c.path(1) {
	case "/dev/stdout", "/dev/stderr":
		c.trap, c.args[0] = SYS_DUP, simLog
	case "/dev/null":
	default:
		c.confine(1, c.args[2]&(O_WRONLY|O_RDWR|O_CREAT|O_TRUNC) != 0)
	}
	return c.run()
}

func (c *simCall) changeFolder() (uintptr, Errno) {
	folder := c.confine(0, false)
	result, err := c.run()
	if err == 0 {
		simFolder = folder
	}
	return result, err
}

// pointer returns an argument that is a pointer.
func (c *simCall) pointer(argument int) unsafe.Pointer {
	if c.pointers[argument] != nil {
		return c.pointers[argument]
	}
	return unsafe.Pointer(c.args[argument])
}

// path returns an argument that is a path.
func (c *simCall) path(argument int) string {
	start := c.pointer(argument)
	var name []byte
	for start != nil && *(*byte)(unsafe.Add(start, len(name))) != 0 {
		name = append(name, *(*byte)(unsafe.Add(start, len(name))))
	}
	return string(name)
}

// confine points a path at the node's folder, and returns it as the program sees it. The argument before a path is
// the folder that it is relative to.
func (c *simCall) confine(argument int, changes bool) string {
	if changes {
		simNamesChanged()
	}
	name := c.path(argument)
	switch {
	case path.IsAbs(name):
		name = path.Clean(name)
	case name != "" && (argument == 0 || int32(c.args[argument-1]) == _AT_FDCWD):
		name = path.Join(simFolder, name)
	default:
		return name
	}
	for _, real := range []string{"/proc/", "/sys/", "/dev/", "/usr/share/zoneinfo/"} {
		if len(name) < len(real) || name[:len(real)] != real {
			continue
		}
		if changes {
			runtime.SimRefuse("a change of " + name)
		}
		c.pointers[argument] = unsafe.Pointer(unsafe.StringData(name + "\x00"))
		return name
	}
	c.pointers[argument] = unsafe.Pointer(unsafe.StringData(simRoot + name + "\x00"))
	return name
}
