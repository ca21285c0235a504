package highwater

import (
	"bytes"
	"encoding/json"
	"strconv"
)

// View is the part of a node's state that invariants and pictures use.
type View struct {
	// Log is nil for a node without one.
	Log *Log `json:"-"`
	// Summary is a short text for reports.
	Summary string `json:"summary,omitempty"`
	// Recovering marks a node that has yet to restore lost data.
	Recovering bool `json:"recovering,omitempty"`
	// Electable is for a controller under the claim [Electable].
	Electable []ID `json:"electable,omitzero"`
}

// Assigning is a controller under the claim [Assigned], so that stale-epoch-rejection is checked there.
type Assigning interface {
	Assignment() Assignment
}

// Assignment is what a controller has decided. A message of an earlier epoch must change none of it.
type Assignment struct {
	Epoch uint64 `json:"epoch"`
	// Leader is 0 while there is none.
	Leader ID   `json:"leader,omitempty"`
	ISR    []ID `json:"isr"`
}

// Log is a replica's log.
type Log struct {
	Epoch uint64 `json:"epoch"`
	Leads bool   `json:"leads,omitempty"`
	// Snapshot stands for the entries before Entries.
	Snapshot Snapshot `json:"-"`
	Entries  []Entry  `json:"-"`
	// WithoutEpochs says that the entries and the snapshot have no epochs, so they are compared by their values.
	WithoutEpochs bool `json:"-"`
	// Committed is the number of committed entries, including the snapshot's.
	Committed uint64 `json:"committed"`
	// Applied is for the claim [AppliedValues].
	Applied *Applied `json:"-"`
	// ISR and MinInsync go together, and exclude Quorum.
	ISR       []ID `json:"isr,omitzero"`
	MinInsync int  `json:"min_insync,omitempty"`
	// Quorum is the number of replicas that commit an entry, if not a majority.
	Quorum int `json:"quorum,omitempty"`
	// Voters, OutgoingVoters and Learners are for changing membership.
	Voters         []ID `json:"voters,omitempty"`
	OutgoingVoters []ID `json:"outgoing_voters,omitempty"`
	Learners       []ID `json:"learners,omitempty"`
}

// Entry is an entry of a log. Its Value is 0 if no client wrote it.
type Entry struct {
	Epoch uint64
	Value Value
}

// Snapshot is a number of compacted entries, with the epoch of the last one.
type Snapshot struct{ Epoch, Entries uint64 }

// Applied is a number of applied entries, with the values among them.
type Applied struct {
	Entries uint64
	Values  []Value
}

// wireLog adds the fields that the protocol has as arrays.
type wireLog struct {
	Log
	Entries  json.RawMessage `json:"entries"`
	Snapshot []any           `json:"snapshot,omitempty"`
	Applied  []any           `json:"applied,omitempty"`
}

func (l *Log) wire() *wireLog {
	if l == nil {
		return nil
	}
	w := &wireLog{Log: *l, Entries: l.encodeEntries()}
	epoch := func(epoch uint64) any {
		if l.WithoutEpochs {
			return nil
		}
		return epoch
	}
	if l.Snapshot != (Snapshot{}) {
		w.Snapshot = []any{epoch(l.Snapshot.Epoch), l.Snapshot.Entries}
	}
	if l.Applied != nil {
		w.Applied = []any{l.Applied.Entries, orEmpty(l.Applied.Values)}
	}
	if l.MinInsync > 0 {
		w.ISR = orEmpty(l.ISR)
	}
	return w
}

// encodeEntries does without reflection, because each step encodes the whole log.
func (l *Log) encodeEntries() []byte {
	text := append(make([]byte, 0, 2+12*len(l.Entries)), '[')
	add := func(number uint64, isNull bool) {
		if isNull {
			text = append(text, "null"...)
		} else {
			text = strconv.AppendUint(text, number, 10)
		}
	}
	for _, entry := range l.Entries {
		text = append(text, '[')
		add(entry.Epoch, l.WithoutEpochs)
		text = append(text, ',')
		add(uint64(entry.Value), entry.Value == 0)
		text = append(text, "],"...)
	}
	return append(bytes.TrimSuffix(text, []byte(",")), ']')
}

func (a Assignment) wire() *Assignment {
	a.ISR = orEmpty(a.ISR)
	return &a
}

func (v View) encode(assignment *Assignment, epochs *wireEpochs) []byte {
	return encode(struct {
		View
		Log        *wireLog    `json:"log,omitempty"`
		Assignment *Assignment `json:"assignment,omitempty"`
		Epochs     *wireEpochs `json:"epochs,omitempty"`
	}{v, v.Log.wire(), assignment, epochs})
}

func (v Value) orNull() any {
	if v == 0 {
		return nil
	}
	return v
}

// orEmpty keeps a nil slice from becoming null.
func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}
