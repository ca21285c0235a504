package highwater

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"reflect"
	"slices"
)

const protocol = "highwater-node/1"

// request is a line from Highwater. Its keys are these names in lower case.
type request struct {
	Op, Name, Kind, Scratch   string
	Level                     string
	Instance, Seed, Restarts  uint64
	ID, From, Peer            ID
	Nodes                     int
	Read                      Read
	Config                    map[string]any
	Body, Disk, Before, Value json.RawMessage
	circumstances
}

type circumstances struct {
	Now     int64 // in microseconds
	Choice  int
	Failing int // counts down to the save or sync that fails
}

// host holds the nodes of many runs.
type host struct {
	model      Model
	scratch    string
	instances  map[uint64]*instance
	goroutines *goroutineWatch
}

// instance is a node from its start to its crash.
type instance struct {
	node     Node
	io       IO
	lastView []byte
}

func (h *host) answer(r *request) (line []byte) {
	defer func() {
		if cause := recover(); cause != nil {
			line = failure(cause)
		}
		// No step answers for the goroutines of a panic, or of another request.
		h.goroutines.outliving()
	}()
	switch r.Op {
	case "hello":
		h.scratch = r.Scratch
		return hello(h.model)
	case "option":
		return h.checkOption(r)
	case "tear":
		return damaged("the result of Model.Tear", h.model.Tear(Data(r.Before), Data(r.Disk)))
	case "corrupt":
		return damaged("the result of Model.Corrupt", h.model.Corrupt(Data(r.Disk)))
	case "forget":
		h.forget(r.Instance)
		return nil
	case "start":
		h.instances[r.Instance] = &instance{io: IO{id: r.ID, nodes: r.Nodes, config: r.Config, random: r.random(), host: h}}
	}
	target := h.instances[r.Instance]
	if target == nil {
		panic(usageError(fmt.Sprintf("%s: there is no instance %d", r.Op, r.Instance)))
	}
	target.run(r, &h.model)
	effects := len(target.io.step.effects)
	line = target.reply(&h.model)
	if place := h.goroutines.outliving(); place != "" {
		return outlived(relative(place)+": a goroutine that starts here", r, target.node)
	}
	if len(target.io.step.effects) != effects {
		return outlived("a goroutine that uses IO", r, target.node)
	}
	return line
}

func outlived(goroutine string, r *request, node Node) []byte {
	return encode(object{"error": fmt.Sprintf("%s outlives the step %q of %T, so Highwater cannot simulate it; "+
		"wait for it in that step, or do its work in a timer of IO.SetTimer", goroutine, r.Op, node)})
}

// random returns the generator for a start. Saved findings depend on its numbers.
func (r *request) random() *rand.Rand {
	hash := fnv.New64a()
	fmt.Fprintf(hash, "%d %d %s", r.Seed, r.ID, r.Disk)
	if r.Restarts > 0 {
		fmt.Fprintf(hash, " restart %d", r.Restarts)
	}
	return rand.New(rand.NewPCG(r.Seed, hash.Sum64()))
}

func damaged(what string, disks []any) []byte {
	line, flaw := encodeWhole(object{"disks": orEmpty(disks)}, what, disks)
	if flaw != "" {
		return encode(object{"error": flaw})
	}
	return line
}

func hello(model Model) []byte {
	model.Claims = slices.Clone(model.Claims)
	if model.Tear != nil {
		model.Claims = append(model.Claims, "torn-writes")
	}
	if model.Corrupt != nil {
		model.Claims = append(model.Claims, "corruption")
	}
	return encode(struct {
		Protocol string `json:"protocol"`
		Model
		OmitsZeroEpoch bool   `json:"omits_zero_epoch"`
		CountsRestarts bool   `json:"counts_restarts"`
		Calls          object `json:"calls"`
	}{protocol, model, true, true, object{
		"except":     `Except: map[string]string{"NAME": reason}`,
		"no_log":     "View{Log: nil}",
		"recovering": "View.Recovering",
		"tear":       "Model.Tear",
		"corrupt":    "Model.Corrupt",
	}})
}

func (h *host) checkOption(r *request) []byte {
	var value string
	Data(r.Value).Decode(&value)
	for _, option := range h.model.Options {
		if varied, ok := option.(variedText); ok {
			option = varied.Text
		}
		if text, ok := option.(Text); ok && text.Name == r.Name && text.Check != nil {
			if err := text.Check(value); err != nil {
				return encode(object{"error": err.Error()})
			}
		}
	}
	return []byte("{}")
}

func (h *host) forget(number uint64) {
	if old := h.instances[number]; old != nil {
		delete(h.instances, number)
		if closer, ok := old.node.(io.Closer); ok {
			_ = closer.Close() // no run depends on it
		}
	}
}

func (i *instance) run(r *request, model *Model) {
	i.io.step = stepState{circumstances: r.circumstances, effects: i.io.step.effects[:0]}
	switch r.Op {
	case "start":
		role := &model.Replica
		if r.ID == Controller {
			role = model.Controller
		}
		i.node = role.Start(&i.io, Data(r.Disk))
	case "receive":
		i.node.Receive(&i.io, r.From, r.Kind, Data(r.Body))
	case "timeout":
		as[TimeoutHandler](i.node).Timeout(&i.io, r.Name)
	case "write":
		var value Value
		Data(r.Value).Decode(&value)
		if r.Level == "" {
			as[Writer](i.node).Write(&i.io, value)
		} else {
			as[LeaderWriter](i.node).LeaderWrite(&i.io, value)
		}
	case "read":
		switch r.Level {
		case "leader":
			as[LeaderReader](i.node).LeaderRead(&i.io, r.Read)
		case "local":
			as[LocalReader](i.node).LocalRead(&i.io, r.Read)
		default:
			as[Reader](i.node).Read(&i.io, r.Read)
		}
	case "act":
		as[Actor](i.node).Act(&i.io, r.Name, r.Peer)
	default:
		panic(usageError(fmt.Sprintf("unknown op %q; use the library of Highwater's release", r.Op)))
	}
}

func as[T any](node Node) T {
	handler, ok := node.(T)
	if !ok {
		panic(usageError(fmt.Sprintf("%T must implement %v", node, reflect.TypeFor[T]())))
	}
	return handler
}

func (i *instance) reply(model *Model) []byte {
	line := fmt.Appendf(make([]byte, 0, 512), `{"effects":[%s]`, bytes.TrimSuffix(i.io.step.effects, []byte(",")))
	if !i.io.step.stopped {
		view := i.node.View()
		if i.io.id == Controller && slices.Contains(model.Claims, Electable) {
			view.Electable = orEmpty(view.Electable)
		}
		var epochs *wireEpochs
		if slices.Contains(model.Claims, Fenced) {
			epochs = as[Fencing](i.node).KnownEpochs().wire()
		}
		assignment, method := i.assignment(model)
		if flaw := view.flaw(); flaw != "" {
			return encode(object{"error": fmt.Sprintf("(%T).View: %s", i.node, flaw)})
		}
		if flaw := assignment.flaw(); flaw != "" {
			return encode(object{"error": fmt.Sprintf("(%T).%s: %s", i.node, method, flaw)})
		}
		if flaw := epochs.flaw(); flaw != "" {
			return encode(object{"error": fmt.Sprintf("(%T).KnownEpochs: %s", i.node, flaw)})
		}
		if encoded := view.encode(assignment, epochs); !bytes.Equal(encoded, i.lastView) {
			i.lastView, line = encoded, fmt.Appendf(line, `,"view":%s`, encoded)
		}
	}
	if i.io.step.flaw != "" {
		return encode(object{"error": i.io.step.flaw})
	}
	if len(i.io.step.output) > 0 {
		line = fmt.Appendf(line, `,"output":%s`, encode(i.io.step.output))
	}
	return append(line, '}')
}

// assignment returns what the node shows under the model's claims, and the name of the method that has given it.
func (i *instance) assignment(model *Model) (*Assignment, string) {
	if it, is := i.node.(Assigning); is && i.io.id == Controller && slices.Contains(model.Claims, Assigned) {
		return it.Assignment().wire(), "Assignment"
	}
	if it, is := i.node.(MetadataKeeper); is && i.io.id != Controller && slices.Contains(model.Claims, Fenced) {
		if shown := it.Metadata(); shown != nil {
			return shown.wire(), "Metadata"
		}
	}
	return nil, ""
}
