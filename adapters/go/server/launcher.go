//go:build linux

package server

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"highwater"
	"highwater/internal/process"
	"io"
	"os"
	"path/filepath"
)

func init() { process.SimulatesGoroutines = true }

// request has what the launcher needs of a line from Highwater.
type request struct {
	Op, Scratch                            string
	Instance, ID, Seed, Restarts, Unsynced uint64
	Disk                                   json.RawMessage
}

// launcher is the process that Highwater starts. It gives each start of a node a process of its own, so that nodes
// share no variables and a crash leaves nothing behind. It hands them their requests, and they answer Highwater
// directly.
type launcher struct {
	model    highwater.Model
	answers  *os.File
	scratch  string
	children map[uint64]*child
	// busy has got the last step.
	busy *child
}

func launch(model highwater.Model) {
	l := &launcher{model: model, answers: must(process.Answers()), children: map[uint64]*child{}}
	for input := bufio.NewReaderSize(l, 1<<16); ; {
		line, err := input.ReadBytes('\n')
		if err != nil {
			break
		}
		l.handle(line)
	}
	for _, c := range l.children {
		c.end()
	}
}

// Read waits for requests. If the busy node dies meanwhile, it answers for that.
func (l *launcher) Read(buffer []byte) (int, error) {
	if l.busy != nil && l.busy.diesBeforeInput() {
		l.answer(l.busy.postMortem())
		l.busy = nil
	}
	return process.Stdin{}.Read(buffer)
}

func (l *launcher) handle(line []byte) {
	var r request
	must(0, json.Unmarshal(line, &r))
	switch r.Op {
	case "hello":
		l.scratch = r.Scratch
		l.answer(l.hello(line))
	case "option":
		l.serve(line, l.answers)
	case "forget":
		l.children[r.Instance].end()
		if l.children[r.Instance] == l.busy {
			l.busy = nil
		}
		delete(l.children, r.Instance)
	case "start":
		folder := filepath.Join(l.scratch, fmt.Sprint("instance-", r.Instance))
		image := readImage(highwater.Data(r.Disk))
		if r.Unsynced == 0 {
			// The node cannot tell a crash from a power loss, which has made the rest of its disk durable.
			line = withDisk(line, r.Disk, image.settled())
		}
		l.children[r.Instance] = startChild(folder, &r, image, l.answers)
		fallthrough
	default:
		l.busy = l.children[r.Instance]
		l.busy.isInFirstStart = r.Op == "start" && r.Restarts == 0 && string(r.Disk) == "null"
		l.busy.send(line)
	}
}

// withDisk returns a start with another disk.
func withDisk(line []byte, old json.RawMessage, disk *image) []byte {
	if disk == nil {
		return line
	}
	return bytes.Replace(line, old, must(json.Marshal(disk.shown())), 1)
}

func (l *launcher) serve(line []byte, answer io.Writer) {
	must(0, highwater.ServeStreams(l.model, bytes.NewReader(line), answer))
}

func (l *launcher) answer(fields map[string]any) {
	must(0, json.NewEncoder(l.answers).Encode(fields))
}

func (l *launcher) hello(line []byte) (fields map[string]any) {
	const noSuchFault = "the disk of a Go server has no such fault"
	var usual bytes.Buffer
	l.serve(line, &usual)
	must(0, json.Unmarshal(usual.Bytes(), &fields))
	fields["counts_unsynced"] = true
	fields["refused_faults"] = map[string]string{
		"duplicate":  "TCP delivers each byte once",
		"torn_write": noSuchFault,
		"corruption": noSuchFault,
		"io_error":   noSuchFault,
	}
	fields["nondeterminism"] = "the order of a map with pointers or channels as keys, an address in a message or " +
		"a file, statistics of the runtime, an inode's number, and files in /proc, /sys or /dev"
	return fields
}
