// Package highwater runs nodes written in Go under the model checker Highwater.
//
// A program describes its nodes in a [Model] and calls [Serve]. Then
// `highwater search --program ./yours` tests them. Nodes must be deterministic:
// they reach the network, the disk, time and random numbers only through [IO],
// and share no variables.
package highwater

// Model describes a protocol. Name, Nodes and Replica are required.
type Model struct {
	Name string `json:"name"`
	// Version is recorded in findings, which replay with any other version.
	Version string `json:"version,omitempty"`
	// Nodes is the number of replicas, from 1 to 8.
	Nodes int `json:"nodes"`
	// FewestNodes lets a search also try smaller clusters.
	FewestNodes int   `json:"fewest_nodes,omitempty"`
	Replica     Role  `json:"replica"`
	Controller  *Role `json:"controller,omitempty"`
	// Seeds is the number of seeds for [IO.Rand]. Fewer seeds give more cache hits.
	Seeds   uint32   `json:"seeds,omitempty"`
	Rules   []Rule   `json:"rules,omitempty"`
	Options []Option `json:"options,omitempty"`
	// Claims are the properties to check. An empty slice asks for panics alone.
	// With nil, a search is undecided.
	Claims []Claim `json:"claims,omitzero"`
	// Except maps each invariant that does not apply to the reason.
	Except map[string]string `json:"except,omitempty"`
	// Faults is the default of --faults, as in "drop,crash", "+lose_disk=1" or "-controller".
	Faults string `json:"faults,omitempty"`
	// ServingWhileDown claims progress while this many replicas stay down.
	ServingWhileDown Limit `json:"serving_while_down,omitzero"`
	// ClockDrift enables [IO.Now], and bounds the drift of clocks in percent.
	ClockDrift *uint8 `json:"clock_drift,omitempty"`
	// Files splits a replica's disk into two files that are synced separately.
	Files [2]string `json:"files,omitzero"`
	// Steps is the minimum and maximum length of a run.
	Steps [2]uint32 `json:"steps,omitzero"`
	// WarmStart begins most runs after a first write has succeeded without faults.
	WarmStart bool `json:"warm_start,omitempty"`
	// RecoveryTicks limits the recovery phase.
	RecoveryTicks uint32 `json:"recovery_ticks,omitempty"`
	// RecoveryBudget is the most steps of a recovery, and the messages in flight that can be a storm.
	RecoveryBudget [2]uint32 `json:"recovery_budget,omitzero"`
	// LongestTimeout is the longest timeout on which progress depends, if that is not the longest timer.
	LongestTimeout uint32 `json:"longest_timeout,omitempty"`
	// ResponsiveWithin claims [Responsive] with these ticks to settle and for an answer.
	ResponsiveWithin [2]uint32 `json:"responsive_within,omitzero"`
	// Latency claims [Responsive] while healthy messages take up to these ticks, instead of one.
	Latency uint16 `json:"latency,omitempty"`
	// FewCases gives fewer runs a case of [Responsive], for code whose steps are very slow.
	FewCases bool `json:"few_cases,omitempty"`
	// Epoch is the protocol's word for an epoch, such as "term".
	Epoch string `json:"epoch,omitempty"`
	// Tear returns the disks that a torn write from before to after can leave.
	Tear func(before, after Data) []any `json:"-"`
	// Corrupt returns the disks that corruption can leave.
	Corrupt func(disk Data) []any `json:"-"`
}

// Role describes the replicas or the controller.
type Role struct {
	// Start creates a node, also after a crash. With [Model.Files], a replica's
	// disk is an object with a field for each file.
	Start func(io *IO, disk Data) Node `json:"-"`
	// Actions need a node that is an [Actor].
	Actions []Action `json:"actions,omitempty"`
	// Chooses enables [IO.Choose].
	Chooses bool `json:"chooses,omitempty"`
}

// Action is an operator's command, which can come at any moment.
type Action struct {
	Name     string `json:"name"`
	WithPeer bool   `json:"with_peer,omitempty"`
	// Needs names an option that must not be 0.
	Needs string `json:"needs,omitempty"`
}

// Rule is a guard of the protocol that --without disables.
type Rule struct {
	Name string `json:"name"`
	Help string `json:"help"`
	// Off disables the rule unless --with names it.
	Off bool `json:"off,omitempty"`
	// Workaround marks a rule that only hides a known bug, so that a search can find others. A nightly run enables it.
	Workaround bool `json:"workaround,omitempty"`
}

// Option is a [Number] or a [Text] on the command line.
type Option interface{ isOption() }

// Number is an option from Min to Max. A Max of 0 sets no limit.
type Number struct {
	Name    string `json:"name"`
	Help    string `json:"help"`
	Default uint32 `json:"default"`
	Min     uint32 `json:"min,omitempty"`
	Max     uint32 `json:"max,omitempty"`
}

// Text is an option that takes a string.
type Text struct {
	Name    string `json:"name"`
	Help    string `json:"help"`
	Default string `json:"default"`
	// Check, if set, refuses invalid values.
	Check func(value string) error `json:"-"`
}

// Values returns the option with the values that must work beside its default.
// A search draws them, unless the option is given.
func (n Number) Values(values ...uint32) Option { return variedNumber{n, values} }

// Values is like [Number.Values].
func (t Text) Values(values ...string) Option { return variedText{t, values} }

type variedNumber struct {
	Number
	Drawn []uint32 `json:"values,omitempty"`
}

type variedText struct {
	Text
	Drawn []string `json:"values,omitempty"`
}

func (Number) isOption() {}
func (Text) isOption()   {}

// Claim is a promise of the protocol that Highwater checks.
type Claim string

// The claims. [Model.Tear] and [Model.Corrupt] imply those about damaged disks.
const (
	Clients                 Claim = "clients"                    // replicas are [Writer] and [Reader]
	Linearizable            Claim = "linearizable"               // the clients' history is linearizable
	LogInvariants           Claim = "log"                        // [View.Log] is a replicated log
	AppliedValues           Claim = "applied-values"             // [Log.Applied] matches the committed entries
	Electable               Claim = "electable"                  // [View.Electable] have all committed entries
	Assigned                Claim = "assignment"                 // the controller is [Assigning]
	Fenced                  Claim = "fencing"                    // also, all nodes are [Fencing]; it needs [Assigned]
	RefusingBelowMinInsync  Claim = "refusing-below-min-insync"  // a leader with a small ISR refuses writes
	CatchingUpWithoutWrites Claim = "catching-up-without-writes" // followers catch up in an idle cluster
	WithoutReads            Claim = "without-reads"              // clients only write
	LeaderWrites            Claim = "leader-writes"              // replicas are [LeaderWriter]
	LeaderReads             Claim = "leader-reads"               // replicas are [LeaderReader]
	LocalReads              Claim = "local-reads"                // replicas are [LocalReader]
	CommittedReads          Claim = "committed-reads"            // those two return only committed values
	Responsive              Claim = "responsive"                 // while enough nodes are healthy, clients are served
	AnsweringEveryRequest   Claim = "answering-every-request"    // also, no earlier request is forgotten
	SurvivingOneWayFaults   Claim = "surviving-one-way-faults"   // also while a follower can only send, or only receive
	SurvivingSlowFollowers  Claim = "surviving-slow-followers"   // and a slow follower does not slow the clients
	SurvivingGrayFailures   Claim = "surviving-gray-failures"    // also while a link stays broken, or a disk hangs
	ServingUnderLoad        Claim = "serving-under-load"         // sustained writes succeed, and nobody leaves the ISR
	FailingOver             Claim = "failing-over"               // a whole cluster serves again after one node dies
	LossesInTurn            Claim = "losses-in-turn"             // a repaired replica does not count against the limits of losses
	ClockResets             Claim = "clock-resets"               // [IO.Now] begins anew at a restart
)

// Limit is a number of replicas, or [Minority].
type Limit int

// Minority is the largest minority of a cluster.
const Minority Limit = -1

// MarshalJSON encodes the limit for Highwater.
func (l Limit) MarshalJSON() ([]byte, error) {
	if l == Minority {
		return encode("minority"), nil
	}
	return encode(int(l)), nil
}
