package highwater

import (
	"cmp"
	"fmt"
	"math"
)

// bounds are the numbers that Highwater accepts in a field whose type allows more.
type bounds struct {
	least, most uint64
	remedy      string
}

const valueMax = 60_000

var (
	epochBounds       = bounds{0, math.MaxUint32, "number the epochs from 0, in small steps"}
	valueBounds       = bounds{1, valueMax, "give a value that Write has received"}
	valueOrNoneBounds = bounds{0, valueMax, "give a value that Write has received, or 0 for none"}
	readBounds        = bounds{0, math.MaxUint16, "give the number that Read has received"}
	replicaBounds     = bounds{1, 8, "give a replica's ID"}
	leaderBounds      = bounds{0, 8, "give a replica's ID, or 0 for none"}
	countBounds       = bounds{0, math.MaxInt64, "give a number of replicas"}
	snapshotBounds    = bounds{0, math.MaxUint16, "give the number of entries in the snapshot"}
)

// outside describes the first number that is out of bounds, or returns "".
func outside[T ~uint64 | ~int](allowed bounds, name string, numbers ...T) string {
	for _, number := range numbers {
		if number < 0 || uint64(number) < allowed.least || uint64(number) > allowed.most {
			return fmt.Sprintf("%s is %d, but must be from %d to %d; %s",
				name, number, allowed.least, allowed.most, allowed.remedy)
		}
	}
	return ""
}

// noteFlaw keeps the step's first flaw, with the user's line. A panic here could be
// recovered by the node, or hide a later panic of its own.
func (io *IO) noteFlaw(flaw string) {
	if flaw != "" && io.step.flaw == "" {
		io.step.flaw = panicPlace() + ": " + flaw
	}
}

func (v View) flaw() string {
	return cmp.Or(outside(replicaBounds, "a member of Electable", v.Electable...), v.Log.flaw())
}

func (l *Log) flaw() string {
	if l == nil {
		return ""
	}
	flaw := cmp.Or(
		outside(epochBounds, "Log.Epoch", l.Epoch),
		outside(epochBounds, "Log.Snapshot.Epoch", l.Snapshot.Epoch),
		outside(snapshotBounds, "Log.Snapshot.Entries", l.Snapshot.Entries),
		outside(countBounds, "Log.MinInsync", l.MinInsync),
		outside(countBounds, "Log.Quorum", l.Quorum),
		outside(replicaBounds, "a member of Log.ISR", l.ISR...),
		outside(replicaBounds, "a member of Log.Voters", l.Voters...),
		outside(replicaBounds, "a member of Log.OutgoingVoters", l.OutgoingVoters...),
		outside(replicaBounds, "a member of Log.Learners", l.Learners...),
	)
	for _, entry := range l.Entries {
		flaw = cmp.Or(flaw, outside(epochBounds, "an epoch in Log.Entries", entry.Epoch))
		flaw = cmp.Or(flaw, outside(valueOrNoneBounds, "a value in Log.Entries", entry.Value))
	}
	if l.Applied != nil {
		flaw = cmp.Or(flaw, outside(valueBounds, "a value in Log.Applied", l.Applied.Values...))
	}
	return flaw
}

func (a *Assignment) flaw() string {
	if a == nil {
		return ""
	}
	return cmp.Or(
		outside(epochBounds, "Epoch", a.Epoch),
		outside(leaderBounds, "Leader", a.Leader),
		outside(replicaBounds, "a member of ISR", a.ISR...),
	)
}
