// Command traps has small servers, each with something that is hard to simulate. Its tests run Highwater on them.
package main

import (
	"fmt"
	"highwater"
	"highwater/server"
	"log"
	"net"
	"os"
	"strings"
	"time"
)

// A trap starts a node, and returns what the node does each second. The result is the node's summary.
type trap func(server.Node) func() any

var traps = map[string]trap{}

var summary string

func main() {
	server.Serve(server.Harness{
		Name: "traps", Nodes: 3, Tick: time.Second, Steps: [2]uint32{60, 120}, Start: start,
		Summary: func() string { return summary },
		Actions: map[string]func(){"poke": func() { pokes++ }},
		Ports:   map[int]highwater.ID{8001: 1, 8002: 2, 8003: 3},
		Hosts:   map[string]highwater.ID{"second.example": 2},
		Options: []highwater.Option{
			highwater.Text{Name: "case", Help: "a trap, or a way to store, as in rename+sync+dirsync", Default: "http"},
			highwater.Text{Name: "until", Help: "panic at a result with this text, to show that it is reached"},
			highwater.Text{Name: "address", Help: "what the trap dial dials"},
		},
		NameMessage: func(data []byte, isReply bool) string {
			if line, _, _ := strings.Cut(string(data), "\r"); strings.HasPrefix(line, "GET ") && !isReply {
				return "Request " + line
			}
			return ""
		},
		Controller:   controller(),
		MayExit:      os.Getenv("TOLERANT") != "",
		NeedsOnlyTCP: os.Getenv("TOLERANT") != "",
	})
}

func controller() func(server.Node) {
	if os.Getenv("WITH_CONTROLLER") == "" {
		return nil
	}
	return func(server.Node) { must(net.Listen("tcp", ":7")) }
}

func start(self server.Node) {
	begin := traps[self.Text("case")]
	if self.Text("case") == "configured" {
		log.Fatal(os.ReadFile("server.yml")) // configured
	}
	if begin == nil {
		begin = keeper
	}
	go func() {
		each := begin(self)
		for range time.Tick(time.Second) {
			summary = fmt.Sprint(each())
			if until := self.Text("until"); until != "" && strings.Contains(summary, until) {
				panic("reached " + summary)
			}
		}
	}()
}

// each is a trap without a start of its own.
func each(f func() any) trap { return func(server.Node) func() any { return f } }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
