//go:build linux

package server

import (
	"cmp"
	"highwater"
	"highwater/server/internal/sim"
	"io"
	"net"
	"os"
	"slices"
	"syscall"
	"time"
)

const (
	// An end repeats what is not acknowledged after resendTime, and then ever more slowly, up to idleTime.
	// An idle end asks after idleTime, like Go's keep-alive. After silenceTime without an answer, it gives up.
	resendTime, idleTime, silenceTime = 2 * time.Second, 15 * time.Second, 150 * time.Second
	// unacknowledgedMax limits a connection's buffer. A write never blocks.
	unacknowledgedMax = 4 << 20
)

// conn is one end of a connection. Like TCP, it delivers each byte once and in order, whatever the network does.
// Segments carry acknowledgments along, because a message for each would double the steps of a run.
type conn struct {
	waiter
	network       *network
	peer          highwater.ID
	local, remote *net.TCPAddr
	// The names of the two ends. That of the peer is empty while this end dials.
	name, peerName string
	isAccepted     bool
	// err says why the connection is broken, or is 0.
	err syscall.Errno

	// unacknowledged begins at the offset acknowledged. The peer has been sent all before the offset sent.
	unacknowledged      []byte
	acknowledged, sent  int
	hasEnded            bool // no further bytes will be written
	mustSend, mustProbe bool
	writeDeadline       time.Time

	unread       []byte
	received     int
	early        []segment
	hasPeerEnded bool

	heard, probed time.Time
	// progressed is the last time at which the peer has acknowledged something, or had nothing to acknowledge.
	progressed time.Time
}

func (c *conn) isReadable() bool { return len(c.unread) > 0 || c.hasPeerEnded || c.err != 0 }

func (c *conn) AwaitReadable() error { return c.await(c.isReadable) }

// ReadNow reads like the system call on a socket that does not block. Libraries such as gRPC make that call themselves.
func (c *conn) ReadNow(size int, isPeek bool) ([]byte, syscall.Errno) {
	switch {
	case !c.isReadable():
		return nil, syscall.EAGAIN
	case len(c.unread) == 0 && !c.hasPeerEnded:
		return nil, c.err
	}
	data := c.unread[:min(size, len(c.unread))]
	if !isPeek {
		c.unread = c.unread[len(data):]
	}
	return data, 0
}

func (c *conn) Read(buffer []byte) (int, error) {
	if len(buffer) == 0 {
		return 0, nil
	}
	if err := c.AwaitReadable(); err != nil {
		return 0, err
	}
	data, err := c.ReadNow(len(buffer), false)
	switch {
	case err != 0:
		return 0, os.NewSyscallError("read", err)
	case len(data) == 0:
		return 0, io.EOF
	}
	return copy(buffer, data), nil
}

func (c *conn) Write(data []byte) (int, error) {
	switch {
	case c.isClosed:
		return 0, net.ErrClosed
	case hasPassed(c.writeDeadline):
		return 0, os.ErrDeadlineExceeded
	case c.err != 0 || c.hasEnded:
		return 0, os.NewSyscallError("write", cmp.Or(c.err, syscall.EPIPE))
	case len(c.unacknowledged)+len(data) > unacknowledgedMax:
		sim.Refuse("more than 4 MiB on their way in one connection; make the server's batches smaller")
	}
	if len(c.unacknowledged) == 0 {
		c.progressed = time.Now()
	}
	c.unacknowledged = append(c.unacknowledged, data...)
	c.transmitLocally()
	return len(data), nil
}

func (c *conn) CloseWrite() error {
	if c.isClosed {
		return net.ErrClosed
	}
	c.mustSend, c.hasEnded = c.mustSend || !c.hasEnded, true
	c.transmitLocally()
	return nil
}

func (c *conn) Close() error {
	_ = c.CloseWrite() // the waiter has the same error
	return c.waiter.Close()
}

func (c *conn) LocalAddr() net.Addr                { return c.local }
func (c *conn) RemoteAddr() net.Addr               { return c.remote }
func (c *conn) SetReadDeadline(t time.Time) error  { return c.waiter.SetDeadline(t) }
func (c *conn) SetWriteDeadline(t time.Time) error { c.writeDeadline = t; return nil }
func (c *conn) SetDeadline(t time.Time) error      { c.writeDeadline = t; return c.SetReadDeadline(t) }

func (c *conn) abort(err syscall.Errno) {
	c.err = err
	c.wake()
}

// isOver reports whether the network can forget this end. It then answers the peer by a reset.
func (c *conn) isOver() bool { return c.err != 0 || c.isClosed && len(c.unacknowledged) == 0 }

func (c *conn) receive(s segment) {
	switch {
	case s.IsReset && c.peerName == "":
		c.abort(syscall.ECONNREFUSED)
		return
	case s.IsReset:
		c.abort(syscall.ECONNRESET)
		return
	}
	c.peerName, c.mustSend = s.From, c.mustSend || s.IsProbe
	c.heard = time.Now()
	c.acknowledge(s.Received)
	if len(s.Data) > 0 || s.HasEnded {
		c.early = append(c.early, s)
	}
	slices.SortStableFunc(c.early, func(one, other segment) int { return one.Offset - other.Offset })
	for ; len(c.early) > 0 && c.early[0].Offset <= c.received; c.early = c.early[1:] {
		next := c.early[0]
		fresh := next.Data[min(c.received-next.Offset, len(next.Data)):]
		c.unread, c.received = append(c.unread, fresh...), c.received+len(fresh)
		c.hasPeerEnded = c.hasPeerEnded || next.HasEnded
	}
	c.wake()
}

func (c *conn) acknowledge(offset int) {
	if offset > c.acknowledged {
		c.unacknowledged, c.acknowledged = c.unacknowledged[offset-c.acknowledged:], offset
		c.progressed = time.Now()
	}
}

func (c *conn) keepAlive(now time.Time) {
	since, interval := c.heard, idleTime
	if len(c.unacknowledged) > 0 || c.peerName == "" {
		// The peer may keep sending although it misses these bytes.
		since, interval = c.progressed, min(resendTime+max(c.probed.Sub(c.progressed), 0), idleTime)
	}
	switch {
	case c.peer == c.network.id || c.err != 0:
	case now.Sub(c.heard) >= silenceTime:
		c.abort(syscall.ETIMEDOUT)
	case now.Sub(since) >= interval && now.Sub(c.probed) >= interval:
		c.probed, c.mustProbe = now, true
	}
}

// takeSegment returns what this end has to send, if anything.
func (c *conn) takeSegment() (outgoing, bool) {
	end := c.acknowledged + len(c.unacknowledged)
	if c.err != 0 || !c.mustSend && !c.mustProbe && c.sent == end {
		return outgoing{}, false
	}
	s := segment{From: c.name, To: c.peerName, Offset: c.sent, Received: c.received, HasEnded: c.hasEnded, IsProbe: c.mustProbe}
	if c.mustProbe {
		s.Offset = c.acknowledged
	}
	if s.Data = c.unacknowledged[s.Offset-c.acknowledged:]; c.peerName == "" {
		s.FromPort, s.ToPort = c.local.Port, c.remote.Port
	}
	c.sent, c.mustSend, c.mustProbe = end, false, false
	return outgoing{segment: s, to: c.peer, isReply: c.isAccepted}, true
}

// transmitLocally serves a connection within the node at once, and without loss.
func (c *conn) transmitLocally() {
	if c.peer != c.network.id {
		return
	}
	if sent, ok := c.takeSegment(); ok {
		c.acknowledge(c.sent)
		c.network.receive(c.peer, sent.segment)
	}
}
