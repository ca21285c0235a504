//go:build linux

package server

import (
	"net"
	"os"
	"syscall"
	"time"
)

type listener struct {
	waiter
	address *net.TCPAddr
	backlog []*conn
}

func (l *listener) Accept() (net.Conn, error) {
	if err := l.await(func() bool { return len(l.backlog) > 0 }); err != nil {
		return nil, err
	}
	next := l.backlog[0]
	l.backlog = l.backlog[1:]
	return next, nil
}

func (l *listener) Close() error {
	for _, c := range l.backlog {
		c.abort(syscall.ECONNRESET)
		c.network.reset(c.peer, segment{From: c.peerName, To: c.name})
	}
	l.backlog = nil
	return l.waiter.Close()
}

func (l *listener) Addr() net.Addr { return l.address }

// waiter blocks the readers of a connection or a listener. It needs no lock, because one goroutine runs at a time.
type waiter struct {
	changed  chan struct{}
	deadline time.Time
	isClosed bool
}

func (w *waiter) wake() {
	if w.changed != nil {
		close(w.changed)
		w.changed = nil
	}
}

func (w *waiter) await(isReady func() bool) error {
	for {
		switch {
		case w.isClosed:
			return net.ErrClosed
		case hasPassed(w.deadline):
			return os.ErrDeadlineExceeded
		case isReady():
			return nil
		case w.changed == nil:
			w.changed = make(chan struct{})
		}
		if w.deadline.IsZero() {
			<-w.changed
		} else {
			timer := time.AfterFunc(time.Until(w.deadline), w.wake)
			<-w.changed
			timer.Stop()
		}
	}
}

func (w *waiter) SetDeadline(deadline time.Time) error {
	w.deadline = deadline
	w.wake()
	return nil
}

func (w *waiter) Close() error {
	if w.isClosed {
		return net.ErrClosed
	}
	w.isClosed = true
	w.wake()
	return nil
}

func hasPassed(deadline time.Time) bool { return !deadline.IsZero() && !time.Now().Before(deadline) }
