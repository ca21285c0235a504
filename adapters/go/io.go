package highwater

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// IO is a node's access to the network, its disk, its timers and its clients.
// A node gets the same IO in every step. It may keep it, for use in its own steps.
type IO struct {
	id     ID
	nodes  int
	config map[string]any
	random *rand.Rand
	host   *host
	step   stepState
}

// stepState is reset before each step.
type stepState struct {
	circumstances
	effects []byte
	output  []string
	stopped bool
	flaw    string // describes the first argument that Highwater cannot take
}

type object = map[string]any

func (io *IO) emit(name string, argument any) {
	io.step.effects = fmt.Appendf(io.step.effects, `{"%s":%s},`, name, encode(argument))
}

// emitWhole is emit for an argument that holds a value of the user's.
func (io *IO) emitWhole(name string, argument any, what string, value any) {
	data, flaw := encodeWhole(argument, what, value)
	io.noteFlaw(flaw)
	io.step.effects = fmt.Appendf(io.step.effects, `{"%s":%s},`, name, data)
}

// ID returns the ID of this node.
func (io *IO) ID() ID { return io.id }

// Nodes returns all replicas.
func (io *IO) Nodes() []ID { return io.replicasExcept(Controller) }

// Peers returns all replicas but this one.
func (io *IO) Peers() []ID { return io.replicasExcept(io.id) }

func (io *IO) replicasExcept(omitted ID) []ID {
	ids := make([]ID, 0, io.nodes)
	for id := ID(1); id <= ID(io.nodes); id++ {
		if id != omitted {
			ids = append(ids, id)
		}
	}
	return ids
}

// Majority returns the size of the smallest majority of replicas.
func (io *IO) Majority() int { return io.nodes/2 + 1 }

// Rule reports whether a declared [Rule] is enabled.
func (io *IO) Rule(name string) bool { return setting[bool](io, "Rule", name) }

// Number returns the value of a declared [Number].
func (io *IO) Number(name string) int { return int(setting[float64](io, "Number", name)) }

// Text returns the value of a declared [Text].
func (io *IO) Text(name string) string { return setting[string](io, "Text", name) }

func setting[T any](io *IO, kind, name string) T {
	value, ok := io.config[name].(T)
	if !ok {
		panic(usageError(fmt.Sprintf("there is no %s %q; declare it in the Model", kind, name)))
	}
	return value
}

// Rand returns random numbers that depend on the run's seed and the node, and differ after each restart.
func (io *IO) Rand() *rand.Rand { return io.random }

// Choose returns a number from 0 to n-1 that Highwater picks. It needs [Role.Chooses].
// The choices of one step may have 256 outcomes in all.
func (io *IO) Choose(n int) int {
	if n < 1 || n > 256 {
		panic("Choose needs 1 to 256 options")
	}
	io.emit("choose", n)
	chosen := io.step.Choice % n
	io.step.Choice /= n
	return chosen
}

// Now returns the node's clock, on which a tick is a millisecond. It needs [Model.ClockDrift].
func (io *IO) Now() time.Duration {
	if io.host.model.ClockDrift == nil {
		panic(usageError("Now needs a clock; set Model.ClockDrift"))
	}
	return time.Duration(io.step.Now) * time.Microsecond
}

// ScratchDir returns a temporary folder, which all nodes of this process share.
func (io *IO) ScratchDir() string { return io.host.scratch }

// Logf attaches a line to this step in reports.
func (io *IO) Logf(format string, arguments ...any) {
	io.step.output = append(io.step.output, fmt.Sprintf(format, arguments...))
}

// Message is an outgoing message. Only Kind is required.
type Message struct {
	Kind string `json:"kind"`
	// Body is encoded by encoding/json. Data that it would lose, such as an unexported
	// field that is not zero, is an error. Tag a field `json:"-"` if it may be lost.
	Body any `json:"body,omitempty"`
	// Epoch is the sender's epoch, or 0 for none. From a node in epoch 0, it means that epoch
	// once a message of this kind has arrived with a later one.
	Epoch uint64 `json:"epoch,omitempty"`
	// Text stands for the body in scenario files, and Summary in pictures.
	Text    string `json:"text,omitempty"`
	Summary string `json:"summary,omitempty"`
}

// Send sends a message. A message to this node itself travels like any other.
func (io *IO) Send(to ID, message Message) { io.send(to, message, nil) }

func (io *IO) send(to ID, message Message, epochs *wireEpochs) {
	if to > ID(io.nodes) || to == Controller && io.host.model.Controller == nil {
		panic(fmt.Sprintf("there is no node %d", to))
	}
	io.noteFlaw(outside(epochBounds, "Message.Epoch", message.Epoch))
	io.noteFlaw(epochs.flaw())
	io.emitWhole("send", struct {
		To ID `json:"to"`
		Message
		Epochs *wireEpochs `json:"epochs,omitempty"`
	}{to, message, epochs}, "the message's body", message.Body)
}

// Broadcast sends a message to all [IO.Peers].
func (io *IO) Broadcast(message Message) {
	for _, peer := range io.Peers() {
		io.Send(peer, message)
	}
}

// SetTimer starts or restarts a timer, which fires once. Without [Model.ClockDrift]
// it may fire at any moment. With 0 ticks it stands for work in progress.
func (io *IO) SetTimer(name string, ticks uint16) {
	io.emit("set_timer", struct {
		Name  string `json:"name"`
		Ticks uint16 `json:"ticks"`
	}{name, ticks})
}

// CancelTimer cancels a timer, if it is set.
func (io *IO) CancelTimer(name string) { io.emit("cancel_timer", name) }

// Stop ends the node after this step, as a crash does. The step's messages and
// answers never leave, and its further writes fail.
func (io *IO) Stop() {
	io.step.effects = append(io.step.effects, `"stop",`...)
	io.step.stopped = true
}

// Acknowledge tells the client that its write has succeeded.
func (io *IO) Acknowledge(value Value) {
	io.noteFlaw(outside(valueBounds, "the value", value))
	io.emit("acknowledge", value)
}

// RefuseWrite tells the client that its write will never take effect.
func (io *IO) RefuseWrite(value Value) {
	io.noteFlaw(outside(valueBounds, "the value", value))
	io.emit("refuse_write", value)
}

// FailWrite tells the client that its write has failed, but may take effect.
func (io *IO) FailWrite(value Value) {
	io.noteFlaw(outside(valueBounds, "the value", value))
	io.emit("fail_write", value)
}

// RefuseRead tells the client that its read has failed.
func (io *IO) RefuseRead(read Read) {
	io.noteFlaw(outside(readBounds, "the read", read))
	io.emit("refuse_read", read)
}

// AnswerValue answers a read with the last written value, or 0 for none.
func (io *IO) AnswerValue(read Read, value Value) {
	io.noteFlaw(outside(readBounds, "the read", read))
	io.noteFlaw(outside(valueOrNoneBounds, "the value", value))
	io.emit("answer_value", object{"read": read, "value": value.orNull()})
}

// AnswerLog answers a read with all written values, in order.
func (io *IO) AnswerLog(read Read, values []Value) {
	io.noteFlaw(outside(readBounds, "the read", read))
	io.noteFlaw(outside(valueBounds, "a value", values...))
	io.emit("answer_log", object{"read": read, "values": orEmpty(values)})
}
