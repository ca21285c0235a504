package net

import (
	"context"
	"errors"
	"syscall"
)

// SimNetwork stands behind the real types TCPConn and TCPListener.
var SimNetwork interface {
	Listen(*TCPAddr) (Listener, error)
	Dial(context.Context, *TCPAddr) (Conn, error)
	Lookup(host string) IP
	OwnIP() IP
	Refuse(network string) error
}

// Some packages look for a daemon as they are initialized, and do without it.
var errSimTooEarly = errors.New("not simulated: the network before Start, as in an init function")

func simSocket(ctx context.Context, network string, family int, laddr, raddr sockaddr) (fd *netFD, err error) {
	if SimNetwork == nil {
		return nil, errSimTooEarly
	}
	fd = &netFD{family: family, sotype: syscall.SOCK_STREAM, net: network}
	fd.pfd.Sysfd = syscall.SimSocket
	if remote, ok := raddr.(*TCPAddr); ok {
		conn, err := SimNetwork.Dial(ctx, remote)
		if err != nil {
			return nil, mapErr(err)
		}
		return fd.simConnected(conn), nil
	}
	local, ok := laddr.(*TCPAddr)
	if !ok {
		return nil, SimNetwork.Refuse(network)
	}
	if fd.simListener, err = SimNetwork.Listen(local); err != nil {
		return nil, err
	}
	fd.laddr = fd.simListener.Addr()
	return fd, nil
}

// simConnected returns a connection of the same network.
func (fd *netFD) simConnected(conn Conn) *netFD {
	other := &netFD{family: fd.family, sotype: fd.sotype, net: fd.net, simConn: conn}
	other.pfd.Sysfd = syscall.SimSocket
	other.laddr, other.raddr = conn.LocalAddr(), conn.RemoteAddr()
	return other
}

func (fd *netFD) simAccept() (*netFD, error) {
	conn, err := fd.simListener.Accept()
	if err != nil {
		return nil, err
	}
	return fd.simConnected(conn), nil
}

// simRaw calls back until that returns true. A write never has to wait.
func (fd *netFD) simRaw(callback func(descriptor uintptr) bool) error {
	conn, _ := fd.simConn.(syscall.SimConn) // a listener has none
	for {
		syscall.SimRawConn = conn
		isDone := callback(syscall.SimSocket)
		syscall.SimRawConn = nil
		if isDone {
			return nil
		}
		if err := conn.AwaitReadable(); err != nil {
			return &OpError{Op: "raw-read", Net: fd.net, Source: fd.laddr, Addr: fd.raddr, Err: err}
		}
	}
}

// simEnd returns the connection or the listener. Both have Close and SetDeadline.
func (fd *netFD) simEnd() any {
	if fd.simListener != nil {
		return fd.simListener
	}
	return fd.simConn
}

func simLookup(host string) ([]IPAddr, error) {
	ip := ParseIP(host)
	if ip == nil && SimNetwork != nil {
		ip = SimNetwork.Lookup(host)
	}
	if ip == nil {
		return nil, newDNSError(errNoSuchHost, host, "")
	}
	return []IPAddr{{IP: ip}}, nil
}

func simLookupHost(host string) ([]string, error) {
	addresses, err := simLookup(host)
	if err != nil {
		return nil, err
	}
	return []string{addresses[0].String()}, nil
}

// simInterfaces returns the interface of an index, or all for 0.
func simInterfaces(index int) (matching []Interface) {
	for _, one := range []Interface{
		{Index: 1, MTU: 65536, Name: "lo", Flags: FlagUp | FlagRunning | FlagLoopback},
		{Index: 2, MTU: 1500, Name: "eth0", Flags: FlagUp | FlagRunning | FlagBroadcast},
	} {
		if index == 0 || index == one.Index {
			matching = append(matching, one)
		}
	}
	return matching
}

// simAddresses returns the addresses of an interface, or of all for nil.
func simAddresses(of *Interface) ([]Addr, error) {
	if SimNetwork == nil {
		return nil, errSimTooEarly
	}
	all := []Addr{&IPNet{IPv4(127, 0, 0, 1), CIDRMask(8, 32)}, &IPNet{SimNetwork.OwnIP(), CIDRMask(24, 32)}}
	if of == nil {
		return all, nil
	}
	return all[of.Index-1 : of.Index], nil
}
