// Package sim declares what highwater/server/build adds to the standard library. Without that patch the functions are
// nil, and harnesses still compile, so that editors and `go vet` work.
package sim

import (
	"context"
	"net"
	"time"
)

// Network stands behind the package net.
type Network interface {
	Listen(*net.TCPAddr) (net.Listener, error)
	Dial(context.Context, *net.TCPAddr) (net.Conn, error)
	// Lookup returns nil for an unknown host.
	Lookup(host string) net.IP
	OwnIP() net.IP
	// Refuse handles a socket of another network than TCP.
	Refuse(network string) error
}

// Disk learns what the server does to its files.
type Disk interface {
	// NamesChanged precedes each change by a path. That may also have truncated a file.
	NamesChanged()
	Changed(inode uint64)
	// Mapped says that a file can change without a call of Changed from now on.
	Mapped(inode uint64)
	// Sync may block.
	Sync(inode uint64)
	SyncAll()
}

var (
	// IsBuilt says whether the standard library has the patch.
	IsBuilt bool

	// Drive takes the main goroutine out of the simulation, as its driver. It then has real files, and must not use
	// the channels and timers of the other goroutines.
	Drive func()
	// Connect sets the hooks. The last one replaces os.Exit.
	Connect func(Network, Disk, func(code int))
	// Run starts a goroutine, and returns to the driver when the clock has advanced and all goroutines rest.
	// Their order depends on the seed, the clock and the salt.
	Run func(f func(), advance time.Duration, salt uint64)

	// Outside calls a function with real files. It must not block.
	Outside func(func())
	// Pick returns a seeded number below its argument.
	Pick func(uint32) uint32
	// Halt stops all goroutines but the driver for ever.
	Halt func()
	// Fatal ends the process with a message and a stack trace.
	Fatal func(string)
	// Refuse is like Fatal, for something that is not simulated.
	Refuse func(string)
)
