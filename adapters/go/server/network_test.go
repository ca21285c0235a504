//go:build linux

package server

import (
	"bytes"
	"highwater"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// Both ends write all the time, while segments are lost, repeated and reordered. Once the network is whole, each must
// get exactly the other's bytes.
func TestStreamsArriveWholeAfterAnyFaults(t *testing.T) {
	for seed := range uint64(200) {
		synctest.Test(t, func(t *testing.T) {
			random, harness := rand.New(rand.NewPCG(seed, 0)), &Harness{}
			nodes := map[highwater.ID]*network{1: newNetwork(harness, 1, 2, "0"), 2: newNetwork(harness, 2, 2, "0")}
			listener := must(nodes[2].Listen(&net.TCPAddr{Port: 1}))
			var ends [2]net.Conn
			go func() { ends[0] = must(nodes[1].Dial(t.Context(), &net.TCPAddr{IP: nodes[2].OwnIP(), Port: 1})) }()
			go func() { ends[1] = must(listener.Accept()) }()
			var written, read [2][]byte
			var wire []outgoing
			const faulty, chatty, rounds = 20, 100, 104
			for round := range rounds {
				time.Sleep(500 * time.Millisecond)
				synctest.Wait()
				for i, end := range ends {
					if end == nil {
						continue
					}
					if round < chatty && random.IntN(4) > 0 {
						written[i] = append(written[i], byte(round))
						must(end.Write([]byte{byte(round)}))
					}
					data, _ := end.(*conn).ReadNow(1<<10, false)
					read[i] = append(read[i], data...)
				}
				for id := highwater.ID(1); id <= 2; id++ {
					nodes[id].keepAlive()
					wire = append(wire, nodes[id].takeSegments()...)
				}
				random.Shuffle(len(wire), func(i, j int) { wire[i], wire[j] = wire[j], wire[i] })
				wire = slices.DeleteFunc(wire, func(sent outgoing) bool {
					if round >= faulty || random.IntN(2) == 0 {
						nodes[sent.to].receive(3-sent.to, sent.segment)
						synctest.Wait()
					}
					return round >= faulty || random.IntN(2) == 0
				})
			}
			for i := range ends {
				if len(written[i]) == 0 || !bytes.Equal(read[1-i], written[i]) {
					t.Fatalf("seed %d: end %d has written %v, and the other has read %v", seed, i, written[i], read[1-i])
				}
			}
			must(0, ends[0].Close())
			nodes[2].receive(1, nodes[1].takeSegments()[0].segment)
			if _, err := ends[1].Read(make([]byte, 1)); err != io.EOF {
				t.Errorf("seed %d: the stream ends with %v", seed, err)
			}
		})
	}
}
