package highwater_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	hw "highwater"
)

// probe runs a function for each message.
type probe struct {
	receive func(*hw.IO)
	view    hw.View
	closed  bool
}

func (p *probe) Receive(io *hw.IO, _ hw.ID, _ string, _ hw.Data) { p.receive(io) }
func (p *probe) View() hw.View                                   { return p.view }
func (p *probe) Close() error                                    { p.closed = true; return nil }

func (p *probe) model() hw.Model {
	role := hw.Role{Start: func(*hw.IO, hw.Data) hw.Node { return p }}
	return hw.Model{Replica: role, Controller: &role, ClockDrift: new(uint8), Claims: []hw.Claim{hw.Electable}}
}

const (
	start   = `{"op":"start","id":1,"nodes":2,"config":{"n":7,"t":"x"}}`
	receive = `{"op":"receive","choice":5,"failing":2,"now":3000}`
)

// expect checks a part of the last answer.
func expect(t *testing.T, model hw.Model, want string, lines ...string) {
	t.Helper()
	var output strings.Builder
	if err := hw.ServeStreams(model, strings.NewReader(strings.Join(lines, "\n")+"\n"), &output); err != nil {
		t.Fatal(err)
	}
	answers := strings.Split(output.String(), "\n")
	if got := answers[len(answers)-2]; !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestOptionsHaveValues(t *testing.T) {
	model := new(probe).model()
	refuse := func(string) error { return errors.New("unknown codec") }
	model.Options = []hw.Option{
		hw.Number{Name: "n", Default: 1}.Values(0, 8),
		hw.Text{Name: "t", Check: refuse}.Values("zip"),
	}
	expect(t, model, `{"name":"n","help":"","default":1,"values":[0,8]}`, `{"op":"hello"}`)
	expect(t, model, `{"name":"t","help":"","default":"","values":["zip"]}`, `{"op":"hello"}`)
	expect(t, model, "unknown codec", `{"op":"option","name":"t","value":"x"}`)
}

func TestHelloHasTiming(t *testing.T) {
	model := new(probe).model()
	model.Latency = 3
	model.FewCases = true
	model.Claims = []hw.Claim{hw.SurvivingSlowFollowers, hw.SurvivingGrayFailures}
	for _, want := range []string{`"latency":3`, `"few_cases":true`, `"surviving-slow-followers"`, `"surviving-gray-failures"`} {
		expect(t, model, want, `{"op":"hello"}`)
	}
}

func TestStep(t *testing.T) {
	show := func(io *hw.IO, values ...any) {
		io.CancelTimer(fmt.Sprintf("[%s]", strings.TrimSpace(fmt.Sprintln(values...))))
	}
	for name, test := range map[string]struct {
		want string
		run  func(*hw.IO)
	}{
		"omits an unchanged view": {`{"effects":[]}`, func(*hw.IO) {}},
		"broadcasts to peers": {`[{"send":{"to":2,"kind":"K","body":0}}]`, func(io *hw.IO) {
			io.Broadcast(hw.Message{Kind: "K", Body: 0})
		}},
		"splits the choice":     {`[1 2]`, func(io *hw.IO) { show(io, io.Choose(2), io.Choose(3)) }},
		"has clock and options": {`[3ms 7 x]`, func(io *hw.IO) { show(io, io.Now(), io.Number("n"), io.Text("t")) }},
		"fails one disk operation": {`[true false true]`, func(io *hw.IO) {
			show(io, io.Disk().TrySave(1) == nil, io.Disk().TrySync() == nil, io.Disk().TrySync() == nil)
		}},
		"stops at an unchecked failure": {`{"sync":{"file":"a"}},"stop"]`, func(io *hw.IO) {
			for range 3 {
				io.File("a").Sync()
			}
		}},
		"answers an empty log":    {`"values":[]`, func(io *hw.IO) { io.AnswerLog(1, nil) }},
		"attaches a line":         {`"output":["term 2"]`, func(io *hw.IO) { io.Logf("term %d", 2) }},
		"answers no value":        {`"value":null`, func(io *hw.IO) { io.AnswerValue(1, 0) }},
		"refuses an unknown rule": {`{"error":"serve_test.go:`, func(io *hw.IO) { io.Rule("typo") }},
	} {
		t.Run(name, func(t *testing.T) { expect(t, (&probe{receive: test.run}).model(), test.want, start, receive) })
	}
}

func TestOnlyARestartChangesRandomNumbers(t *testing.T) {
	var drawn []uint64
	model := (&probe{receive: func(io *hw.IO) { drawn = append(drawn, io.Rand().Uint64()) }}).model()
	expect(t, model, `"counts_restarts":true`, `{"op":"hello"}`)
	for _, restarts := range []int{0, 1, 2, 1} {
		expect(t, model, `{"effects":[]}`, fmt.Sprintf(`{"op":"start","id":1,"restarts":%d}`, restarts), receive)
	}
	if drawn[0] == drawn[1] || drawn[0] == drawn[2] || drawn[1] == drawn[2] || drawn[1] != drawn[3] {
		t.Errorf("got %v, want only the second and the last to be equal", drawn)
	}
}

func TestPanicNamesTheUsersLine(t *testing.T) {
	_, _, line, _ := runtime.Caller(0)
	for i, run := range []func(*hw.IO){
		func(io *hw.IO) { _ = io.Nodes()[9] },
		func(io *hw.IO) { io.Send(9, hw.Message{}) },
		func(io *hw.IO) { io.Rand().IntN(0) },
	} {
		expect(t, (&probe{receive: run}).model(), fmt.Sprintf(`"at":"serve_test.go:%d"`, line+2+i), start, receive)
	}
}

func TestMissingMethodIsNamed(t *testing.T) {
	expect(t, new(probe).model(), "must implement highwater.Reader", start, `{"op":"read","read":1}`)
}

func TestForgetClosesWithoutAnswer(t *testing.T) {
	p := &probe{}
	expect(t, p.model(), `"view":{}`, start, `{"op":"forget"}`)
	if !p.closed {
		t.Error("the node is not closed")
	}
}

func TestEmptyListsStayInTheView(t *testing.T) {
	p := &probe{view: hw.View{Log: &hw.Log{MinInsync: 1, Applied: &hw.Applied{}}}}
	expect(t, p.model(), `"isr":[],"min_insync":1,"entries":[],"applied":[0,[]]`, start)
	expect(t, p.model(), `"electable":[]`, `{"op":"start","id":0}`)
}

func TestEntriesMayLackEpochs(t *testing.T) {
	log := hw.Log{WithoutEpochs: true, Snapshot: hw.Snapshot{Entries: 2}, Entries: []hw.Entry{{Value: 3}}}
	p := &probe{view: hw.View{Log: &log}}
	expect(t, p.model(), `"entries":[[null,3]],"snapshot":[null,2]`, start)
}

func (p *probe) Assignment() hw.Assignment { return hw.Assignment{Epoch: 2} }

func TestOnlyTheClaimShowsTheAssignment(t *testing.T) {
	model := new(probe).model()
	expect(t, model, `"electable":[]}`, `{"op":"start","id":0}`)
	model.Claims = append(model.Claims, hw.Assigned)
	expect(t, model, `"assignment":{"epoch":2,"isr":[]}`, `{"op":"start","id":0}`)
}

func TestModelAnswersWithoutInstance(t *testing.T) {
	model := new(probe).model()
	model.Tear = func(before, after hw.Data) []any { return []any{string(before) + string(after)} }
	model.Corrupt = func(hw.Data) []any { return nil }
	model.Options = []hw.Option{hw.Text{Name: "t", Check: errors.New}}
	expect(t, model, `"torn-writes","corruption"`, `{"op":"hello"}`)
	expect(t, model, `{"disks":["12"]}`, `{"op":"tear","before":1,"disk":2}`)
	expect(t, model, `{"disks":[]}`, `{"op":"corrupt","disk":2}`)
	expect(t, model, `{"error":"bad"}`, `{"op":"option","name":"t","value":"bad"}`)
}

func TestOnlyEmptyClaimsAskForPanicsAlone(t *testing.T) {
	model := (&probe{}).model()
	model.Claims = []hw.Claim{}
	expect(t, model, `"controller":{},"claims":[],"clock_drift"`, `{"op":"hello"}`)
	model.Claims = nil
	expect(t, model, `"controller":{},"clock_drift"`, `{"op":"hello"}`)
}

func (*probe) LeaderWrite(io *hw.IO, value hw.Value) { io.Acknowledge(value) }
func (*probe) LeaderRead(io *hw.IO, read hw.Read)    { io.RefuseRead(read) }
func (*probe) LocalRead(io *hw.IO, read hw.Read)     { io.AnswerValue(read, 2) }

func TestEachLevelHasItsHandler(t *testing.T) {
	model := new(probe).model()
	expect(t, model, `{"acknowledge":3}`, start, `{"op":"write","value":3,"level":"leader"}`)
	expect(t, model, `{"refuse_read":1}`, start, `{"op":"read","read":1,"level":"leader"}`)
	expect(t, model, `{"read":1,"value":2}`, start, `{"op":"read","read":1,"level":"local"}`)
}

func TestNumberOutOfBoundsNamesTheUsersLine(t *testing.T) {
	_, _, line, _ := runtime.Caller(0)
	for i, run := range []func(*hw.IO){
		func(io *hw.IO) { io.Broadcast(hw.Message{Epoch: 1 << 32}) },
		func(io *hw.IO) { io.Acknowledge(0) },
		func(io *hw.IO) { io.RefuseWrite(60_001) },
		func(io *hw.IO) { io.FailWrite(0) },
		func(io *hw.IO) { io.RefuseRead(1 << 16) },
		func(io *hw.IO) { io.AnswerValue(1, 60_001) },
		func(io *hw.IO) { io.AnswerLog(1, []hw.Value{1, 0}) },
	} {
		expect(t, (&probe{receive: run}).model(), fmt.Sprintf(`{"error":"serve_test.go:%d: `, line+2+i), start, receive)
	}
}

func TestNumberOutOfBoundsInViewNamesItsField(t *testing.T) {
	for want, log := range map[string]hw.Log{
		"probe).View: Log.Epoch is 4294967296, but must be from 0 to 4294967295": {Epoch: 1 << 32},

		"Log.Quorum is -1":               {Quorum: -1},
		"Log.ISR is 0":                   {ISR: []hw.ID{0}},
		"Log.Entries is 60001":           {Entries: []hw.Entry{{Value: 60_001}}},
		`"entries":[[4294967295,60000]]`: {Entries: []hw.Entry{{Epoch: 1<<32 - 1, Value: 60_000}}},
	} {
		expect(t, (&probe{view: hw.View{Log: &log}}).model(), want, start)
	}
}

// fenced is a probe with further epochs.
type fenced struct {
	probe
	known hw.Epochs
}

func (f *fenced) KnownEpochs() hw.Epochs   { return f.known }
func (f *fenced) Metadata() *hw.Assignment { return &hw.Assignment{Epoch: 3, Leader: 1} }

func (f *fenced) model(claims ...hw.Claim) hw.Model {
	role := hw.Role{Start: func(*hw.IO, hw.Data) hw.Node { return f }}
	return hw.Model{Replica: role, Controller: &role, Claims: claims}
}

func TestOnlyTheClaimShowsFurtherEpochs(t *testing.T) {
	f := &fenced{known: hw.Epochs{}.WithBroker(2, 5).WithController(0).WithBroker(1, 0)}
	known := `"epochs":{"controller":0,"brokers":[[1,0],[2,5]]}`
	model := f.model(hw.Assigned, hw.Fenced)
	expect(t, model, `"assignment":{"epoch":3,"leader":1,"isr":[]},`+known, start)
	expect(t, model, `"assignment":{"epoch":2,"isr":[]},`+known, `{"op":"start","id":0}`)
	expect(t, f.model(hw.Assigned), `"view":{}`, start)

	f.receive = func(io *hw.IO) { io.SendWithEpochs(2, hw.Message{Kind: "a"}, f.known) }
	expect(t, model, `"kind":"a",`+known, start, receive)
	expect(t, f.model(), "SendWithEpochs needs the claim Fenced", start, receive)
}

func TestWrongFurtherEpochsAreNamed(t *testing.T) {
	f := &fenced{known: hw.Epochs{}.WithBroker(0, 1)}
	expect(t, f.model(hw.Fenced), "fenced).KnownEpochs: a broker is 0", start)
	f = &fenced{}
	f.receive = func(io *hw.IO) { io.SendWithEpochs(2, hw.Message{}, hw.Epochs{}.WithController(1<<32)) }
	expect(t, f.model(hw.Fenced), "the controller epoch is 4294967296", start, receive)

	model := new(probe).model()
	model.Claims = append(model.Claims, hw.Fenced)
	expect(t, model, "must implement highwater.Fencing", start)
}
