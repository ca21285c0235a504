// Command quirks is a log on one node, which sends each write to itself. Its argument selects a quirk.
package main

import (
	"highwater"
	"math"
	"os"
	"slices"
	"sync"
	"time"
)

var quirk = os.Args[1]

type put struct {
	Value   highwater.Value
	Process uint64
	Extra   any `json:",omitempty"`
	hurry   bool
}

var extras = map[string]any{
	"binary-string": "\xff",
	"struct-keys":   map[struct{ Epoch int }]bool{{1}: true},
	"infinity":      math.Inf(1),
}

type store struct {
	values, sent []highwater.Value
	process      uint64
}

func start(io *highwater.IO, disk highwater.Data) highwater.Node {
	s := &store{process: io.Rand().Uint64()}
	disk.Decode(&s.values)
	if quirk == "background" {
		go func() { time.Sleep(time.Minute); s.values = nil }()
	}
	return s
}

func (s *store) Write(io *highwater.IO, value highwater.Value) {
	s.sent = append(s.sent, value)
	body := put{value, s.process, extras[quirk], quirk == "unexported-message"}
	io.Send(io.ID(), highwater.Message{Kind: "put", Body: body})
}

func (s *store) Receive(io *highwater.IO, _ highwater.ID, _ string, data highwater.Data) {
	var body put
	data.Decode(&body)
	if body.Process == s.process && !slices.Contains(s.sent, body.Value) {
		panic("an earlier process had the same random number")
	}
	if !slices.Contains(s.values, body.Value) {
		s.values = append(s.values, body.Value)
	}
	io.Disk().Save(s.values)
	switch quirk {
	case "unexported-disk":
		io.Disk().Save(s)
	case "awaited", "goroutine-panics":
		var group sync.WaitGroup
		group.Add(1)
		go func() {
			if quirk == "goroutine-panics" {
				panic("bug")
			}
			io.Disk().Sync()
			group.Done()
		}()
		group.Wait()
	case "unawaited":
		go func() { s.values = slices.Clone(s.values) }()
		fallthrough
	default:
		io.Disk().Sync()
	}
	io.Acknowledge(body.Value)
}

func (s *store) Read(io *highwater.IO, read highwater.Read) {
	values := s.values
	if quirk == "map-order" {
		set := map[highwater.Value]bool{}
		for _, value := range values {
			set[value] = true
		}
		values = nil
		for value := range set {
			values = append(values, value)
		}
	}
	io.AnswerLog(read, values)
}

func (s *store) View() highwater.View { return highwater.View{} }

func main() {
	highwater.Serve(highwater.Model{
		Name:    "quirks",
		Nodes:   1,
		Replica: highwater.Role{Start: start},
		Claims:  []highwater.Claim{highwater.Linearizable},
	})
}
