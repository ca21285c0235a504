//go:build linux

package server

import (
	"cmp"
	"context"
	"fmt"
	"highwater"
	"highwater/server/internal/sim"
	"net"
	"os"
	"slices"
	"syscall"
	"time"
)

// Host returns the host name of a node: "node-1" and so on, or "controller".
func Host(id highwater.ID) string {
	if id == highwater.Controller {
		return "controller"
	}
	return fmt.Sprint("node-", id)
}

// IP returns the address of a node: "10.0.0.1" and so on, or "10.0.0.100" for the controller.
func IP(id highwater.ID) string { return fmt.Sprint("10.0.0.", cmp.Or(id, 100)) }

// network is one node's TCP. Its connections exchange segments, which are Highwater's messages.
type network struct {
	id           highwater.ID
	hosts        map[string]highwater.ID // by name and by address
	ports        map[int]highwater.ID
	needsOnlyTCP bool
	// incarnation and opened make the names of connections unique.
	incarnation string
	opened      int

	listeners map[int]*listener
	conns     []*conn
	resets    []outgoing
}

func newNetwork(h *Harness, id highwater.ID, nodes int, incarnation string) *network {
	n := &network{id: id, ports: h.Ports, needsOnlyTCP: h.NeedsOnlyTCP, incarnation: incarnation}
	n.hosts, n.listeners = map[string]highwater.ID{}, map[int]*listener{}
	for other := range highwater.ID(nodes + 1) {
		if other != highwater.Controller || h.Controller != nil {
			n.hosts[Host(other)], n.hosts[IP(other)] = other, other
		}
	}
	for host, other := range h.Hosts {
		if other <= highwater.ID(nodes) {
			n.hosts[host] = other
		}
	}
	return n
}

func (n *network) OwnIP() net.IP { return net.ParseIP(IP(n.id)) }

func (n *network) Refuse(network string) error {
	if !n.needsOnlyTCP {
		sim.Refuse("a socket of the network " + network + "; if the server can do without it, set NeedsOnlyTCP")
	}
	return os.NewSyscallError("socket", syscall.EPROTONOSUPPORT)
}

func (n *network) Lookup(host string) net.IP {
	if id, isKnown := n.hosts[host]; isKnown {
		return net.ParseIP(IP(id))
	} else if host == "localhost" {
		return net.IPv4(127, 0, 0, 1)
	}
	return nil
}

// owner returns the node that has an address.
func (n *network) owner(address *net.TCPAddr) (id highwater.ID, exists bool) {
	if id, exists = n.hosts[address.IP.String()]; exists {
		return id, true
	}
	if len(address.IP) > 0 && !address.IP.IsLoopback() && !address.IP.IsUnspecified() {
		return 0, false
	}
	if id, exists = n.ports[address.Port]; !exists {
		return n.id, true
	}
	_, exists = n.hosts[Host(id)] // --nodes may have left it out
	return id, exists
}

// freePort also counts the sockets, whose number names a connection. So it is called even if a port is given.
func (n *network) freePort() int {
	n.opened++
	return 32768 + n.opened%28000
}

// Listen takes a port on all of the node's addresses.
func (n *network) Listen(address *net.TCPAddr) (net.Listener, error) {
	local := &net.TCPAddr{IP: address.IP, Port: cmp.Or(address.Port, n.freePort())}
	if len(local.IP) == 0 {
		local.IP = net.IPv4zero
	}
	if old := n.listeners[local.Port]; old != nil && !old.isClosed {
		return nil, os.NewSyscallError("bind", syscall.EADDRINUSE)
	}
	n.listeners[local.Port] = &listener{address: local}
	return n.listeners[local.Port], nil
}

// Dial waits for the peer's answer. A node that is down or cut off gives none.
func (n *network) Dial(ctx context.Context, address *net.TCPAddr) (net.Conn, error) {
	peer, exists := n.owner(address)
	if !exists {
		return nil, os.NewSyscallError("connect", syscall.ENETUNREACH)
	}
	c := n.open(peer, 0, address)
	c.transmitLocally()
	defer context.AfterFunc(ctx, c.wake)()
	_ = c.await(func() bool { return c.peerName != "" || c.err != 0 || ctx.Err() != nil }) // it has no deadline
	if c.peerName != "" {
		return c, nil
	}
	err := cmp.Or(ctx.Err(), os.NewSyscallError("connect", c.err))
	c.abort(syscall.ECONNABORTED)
	return nil, err
}

// open adds an end of a connection. Without a port, it dials.
func (n *network) open(peer highwater.ID, port int, remote *net.TCPAddr) *conn {
	local := &net.TCPAddr{IP: n.OwnIP(), Port: cmp.Or(port, n.freePort())}
	c := &conn{network: n, peer: peer, local: local, remote: remote, isAccepted: port != 0, mustSend: true}
	c.name = fmt.Sprint(n.incarnation, ".", n.opened)
	c.heard, c.progressed = time.Now(), time.Now()
	n.conns = append(n.conns, c)
	return c
}

func (n *network) receive(from highwater.ID, s segment) {
	if s.To == "" {
		n.receiveDial(from, s)
		return
	}
	index := slices.IndexFunc(n.conns, func(c *conn) bool { return c.name == s.To && c.err == 0 })
	if index >= 0 && cmp.Or(n.conns[index].peerName, s.From) == s.From {
		n.conns[index].receive(s)
	} else if len(s.Data) > 0 || s.IsProbe {
		n.reset(from, s)
	}
}

func (n *network) receiveDial(from highwater.ID, s segment) {
	if index := slices.IndexFunc(n.conns, func(c *conn) bool { return c.peer == from && c.peerName == s.From }); index >= 0 {
		n.conns[index].mustSend = true // its answer may be lost
		return
	}
	l := n.listeners[s.ToPort]
	if l == nil || l.isClosed {
		n.reset(from, s)
		return
	}
	c := n.open(from, s.ToPort, &net.TCPAddr{IP: net.ParseIP(IP(from)), Port: s.FromPort})
	c.peerName = s.From
	l.backlog = append(l.backlog, c)
	l.wake()
	c.transmitLocally()
}

// reset answers a segment that has no connection.
func (n *network) reset(peer highwater.ID, unwanted segment) {
	s := segment{From: unwanted.To, To: unwanted.From, IsReset: true}
	if peer == n.id {
		n.receive(peer, s)
	} else {
		n.resets = append(n.resets, outgoing{segment: s, to: peer})
	}
}

// keepAlive runs in each tick.
func (n *network) keepAlive() {
	for _, c := range n.conns {
		c.keepAlive(time.Now())
	}
}

// takeSegments returns what the node sends at the end of a step: at most one segment for each connection.
func (n *network) takeSegments() []outgoing {
	all := n.resets
	n.resets = nil
	for _, c := range n.conns {
		if sent, ok := c.takeSegment(); ok {
			all = append(all, sent)
		}
	}
	n.conns = slices.DeleteFunc(n.conns, (*conn).isOver)
	return all
}
