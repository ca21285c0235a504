// Command example is a log on one node, which loses writes under `--without sync`.
package main

import (
	"fmt"
	"highwater"
)

type store struct{ values []highwater.Value }

func start(_ *highwater.IO, disk highwater.Data) highwater.Node {
	s := &store{}
	disk.Decode(&s.values)
	fmt.Println("started with", s.values)
	return s
}

func (s *store) Write(io *highwater.IO, value highwater.Value) {
	s.values = append(s.values, value)
	io.Disk().Save(s.values)
	if io.Rule("sync") {
		io.Disk().Sync()
	}
	io.Acknowledge(value)
}

func (s *store) Read(io *highwater.IO, read highwater.Read) { io.AnswerLog(read, s.values) }

func (s *store) Receive(*highwater.IO, highwater.ID, string, highwater.Data) {}

func (s *store) View() highwater.View { return highwater.View{Summary: fmt.Sprint(s.values)} }

func main() {
	fmt.Println("HIGHWATER_STDERR=1 shows this line")
	highwater.Serve(highwater.Model{
		Name:    "store",
		Nodes:   1,
		Replica: highwater.Role{Start: start},
		Claims:  []highwater.Claim{highwater.Linearizable},
		Rules:   []highwater.Rule{{Name: "sync", Help: "The node syncs before it acknowledges."}},
	})
}
