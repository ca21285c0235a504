package highwater

import (
	"cmp"
	"maps"
	"slices"
)

// Fencing is a replica or a controller under the claim [Fenced]. It sends by [IO.SendWithEpochs].
type Fencing interface {
	// KnownEpochs returns the latest epochs that the node knows, and must not change the node.
	KnownEpochs() Epochs
}

// MetadataKeeper is a [Fencing] replica that keeps what the controller has told it.
type MetadataKeeper interface {
	// Metadata returns the assignment of the replica's controller epoch, or nil.
	Metadata() *Assignment
}

// Epochs are the epochs beside the leader epoch that a message carries, or that a node knows.
// The zero value has none.
type Epochs struct {
	controller *uint64
	brokers    map[ID]uint64
}

// WithController returns a copy with this controller epoch, which numbers the controller's decisions.
func (e Epochs) WithController(epoch uint64) Epochs {
	e.controller = &epoch
	return e
}

// WithBroker returns a copy with this broker epoch, which numbers the processes of a replica.
func (e Epochs) WithBroker(broker ID, epoch uint64) Epochs {
	brokers := map[ID]uint64{}
	maps.Copy(brokers, e.brokers)
	brokers[broker] = epoch
	return Epochs{e.controller, brokers}
}

type wireEpochs struct {
	Controller *uint64     `json:"controller,omitempty"`
	Brokers    [][2]uint64 `json:"brokers,omitempty"`
}

func (e Epochs) wire() *wireEpochs {
	w := &wireEpochs{Controller: e.controller}
	for _, broker := range slices.Sorted(maps.Keys(e.brokers)) {
		w.Brokers = append(w.Brokers, [2]uint64{broker, e.brokers[broker]})
	}
	return w
}

func (w *wireEpochs) flaw() (flaw string) {
	if w == nil {
		return ""
	}
	if w.Controller != nil {
		flaw = outside(epochBounds, "the controller epoch", *w.Controller)
	}
	for _, it := range w.Brokers {
		flaw = cmp.Or(flaw, outside(replicaBounds, "a broker", it[0]), outside(epochBounds, "a broker epoch", it[1]))
	}
	return flaw
}

// SendWithEpochs is [IO.Send] for a message that its receiver must ignore if it knows a later
// value of any of these epochs. It needs the claim [Fenced].
func (io *IO) SendWithEpochs(to ID, message Message, epochs Epochs) {
	if !slices.Contains(io.host.model.Claims, Fenced) {
		panic(usageError("SendWithEpochs needs the claim Fenced"))
	}
	io.send(to, message, epochs.wire())
}
