package highwater_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"net/netip"
	"runtime"
	"sync"
	"testing"
	"time"

	hw "highwater"
)

type (
	put struct {
		Value int
		hurry bool
		cache []int
	}
	header  struct{ Term int }
	trailer struct{ Term int }
	renamed struct {
		Epoch int `json:"Term"`
	}
	counter int
	chain   struct {
		Next  *chain
		depth int
	}
	nested struct{ *nested }
	// stamped inherits the marshaler of its time.
	stamped struct {
		time.Time
		Term int
	}
	// dated has its own.
	dated struct {
		time.Time
		term int
	}
	// generated has the shape of a message of protobuf.
	generated struct {
		state, sizeCache, unknownFields int
	}
)

func (d dated) MarshalJSON() ([]byte, error) { return json.Marshal([]any{d.Time, d.term}) }
func (*generated) ProtoReflect()             {}

// expectOfValue checks the answers to sending and to saving a value.
func expectOfValue(t *testing.T, value any, ofSend, ofSave string) {
	t.Helper()
	send := func(io *hw.IO) { io.Send(1, hw.Message{Body: value}) }
	expect(t, (&probe{receive: send}).model(), ofSend, start, receive)
	expect(t, (&probe{receive: func(io *hw.IO) { io.Disk().Save(value) }}).model(), ofSave, start, receive)
}

func TestLostDataIsNamed(t *testing.T) {
	hurried, cycle := put{hurry: true}, &chain{}
	cycle.Next = cycle
	for want, value := range map[string]any{
		"put).hurry is unexported":               hurried,
		"put).cache is unexported":               &put{cache: []int{0}},
		")[1][0].hurry is unexported":            [][1]put{{}, {hurried}},
		")[a].hurry is unexported":               map[string]put{"c": hurried, "a": hurried, "b": hurried},
		").Any[0].hurry is unexported":           struct{ Any any }{[]any{&hurried}},
		").put.hurry is unexported":              struct{ *put }{&hurried},
		").counter is unexported":                struct{ counter }{1},
		").Next.Next.depth is unexported":        chain{Next: &chain{Next: &chain{depth: 1}}},
		").Err.s is unexported":                  struct{ Err error }{errors.New("full")},
		").nested has the JSON name":             nested{&nested{}},
		"stamped).Term is dropped":               stamped{Term: 1},
		").stamped.Term is dropped":              struct{ stamped }{stamped{Term: 1}},
		").N has a marshaler only for its point": struct{ N big.Int }{*big.NewInt(1)},
		").Text is not UTF-8":                    struct{ Text string }{"\xff"},
		") has a key that is not UTF-8":          map[string]int{"\xff": 1},
		"unknownFields is unexported":            &generated{unknownFields: 1},
		"unsupported value: +Inf":                math.Inf(1),
		"header]bool, cannot be encoded":         map[header]bool{{1}: true},
		"unsupported type: func()":               func() {},
		"encountered a cycle":                    cycle,
		"error calling MarshalJSON":              json.RawMessage("{"),

		").trailer.Term has the JSON name": struct {
			header
			trailer
		}{trailer: trailer{1}},
		").header.Term has the JSON name": struct {
			header
			Term int
		}{header: header{1}},
		"renamed }).header.Term has the JSON name": struct {
			header
			renamed
		}{header: header{1}},
	} {
		t.Run(want, func(t *testing.T) {
			expectOfValue(t, value, want, want)
			expectOfValue(t, value, `{"error":"loss_test.go:`, `{"error":"loss_test.go:`)
		})
	}
}

func TestWholeValuesAreAccepted(t *testing.T) {
	day := time.Date(2020, 1, 2, 0, 0, 0, 0, time.UTC)
	locked := &struct {
		sync.RWMutex
		mu    sync.Mutex
		cache int `json:"-"`
		Hint  int `json:"-"`
		Dash  int `json:"-,"`
	}{cache: 1, Hint: 2, Dash: 3}
	locked.Lock()
	locked.mu.Lock()
	for want, value := range map[string]any{
		`{"Value":1}`:                put{Value: 1, cache: []int{}},
		`{"-":3}`:                    locked,
		`{"Term":2}`:                 struct{ header }{header{2}},
		`{"Any":null}`:               struct{ Any any }{},
		`{}`:                         struct{ *put }{},
		`[{}]`:                       []*generated{{state: 1, sizeCache: 1}},
		`{"N":1}`:                    &struct{ N big.Int }{*big.NewInt(1)},
		`{"::1":"/w=="}`:             map[netip.Addr][]byte{netip.IPv6Loopback(): {0xff}},
		`{"b":1.50,"a":2}`:           json.RawMessage(`{"b":1.50,"a":2}`),
		`[0.1,"é"]`:                  []any{0.1, "é"},
		`["2020-01-02T00:00:00Z"]`:   []time.Time{day},
		`"2020-01-02T00:00:00Z"`:     stamped{Time: day},
		`["2020-01-02T00:00:00Z",1]`: dated{day, 1},
		`{"Term":3}`: struct {
			header
			renamed
		}{renamed: renamed{3}},
	} {
		t.Run(want, func(t *testing.T) { expectOfValue(t, value, `"body":`+want+"}", `"disk":`+want+"}") })
	}
}

func TestRecoverDoesNotHideLostData(t *testing.T) {
	p := &probe{receive: func(io *hw.IO) {
		defer func() { _ = recover() }()
		io.Disk().Save(math.NaN())
	}}
	expect(t, p.model(), "the saved value, a float64, cannot be encoded", start, receive)
}

func TestDamagedDisksMustBeWhole(t *testing.T) {
	model := new(probe).model()
	model.Tear = func(_, _ hw.Data) []any { return []any{put{hurry: true}} }
	model.Corrupt = func(hw.Data) []any { return []any{math.NaN()} }
	expect(t, model, `{"error":"in the result of Model.Tear, ([]interface {})[0].hurry`, `{"op":"tear"}`)
	expect(t, model, `{"error":"the result of Model.Corrupt`, `{"op":"corrupt"}`)
}

func TestDecodeNamesATargetThatCannotBeFilled(t *testing.T) {
	type both struct{ Term, term int }
	for _, test := range []struct {
		data   string
		target any
		want   string
	}{
		{`{"Value":1,"Hurry":true}`, new(put), "put).hurry is unexported"},
		{`{"a":[{"next":{"depth":1}}]}`, new(map[string][]*chain), ")[][].Next.depth is unexported"},
		{`{"S":{}}`, new(struct{ S fmt.Stringer }), "Decode cannot fill"},
		{`{"1":1}`, new(map[header]int), "Decode cannot fill"},
		{`{"A": {"true" : 1}}`, new(struct{ A map[bool]int }), "Decode cannot fill"},
		{`{"x":1}`, new(map[int]int), `{"failed":"cannot decode`},
		{`{"1":"text"}`, new(map[string]header), `{"failed":"cannot decode`},
		{`{"Term":1}`, new(struct{ *header }), "Decode cannot fill"},
		{`{}`, put{}, "Decode cannot fill"},
		{`"text"`, new(put), `{"failed":"cannot decode`},
		{`{"Value":1,"Other":2}`, new(put), `{"effects":[]}`},
		{`{"term":1}`, new(both), `{"effects":[]}`},
	} {
		p := &probe{receive: func(*hw.IO) { hw.Data(test.data).Decode(test.target) }}
		expect(t, p.model(), test.want, start, receive)
	}
}

func TestLostDataNamesTheUsersLine(t *testing.T) {
	_, _, line, _ := runtime.Caller(0)
	p := &probe{receive: func(io *hw.IO) { io.Broadcast(hw.Message{Body: put{hurry: true}}) }}
	expect(t, p.model(), fmt.Sprintf(`{"error":"loss_test.go:%d: in the message's body, (`, line+1), start, receive)
}
