package highwater_test

import (
	"fmt"
	"strings"
	"testing"

	"highwater"
)

func TestClaimsKeepTheirNames(t *testing.T) {
	claims := []highwater.Claim{
		highwater.Responsive, highwater.AnsweringEveryRequest, highwater.SurvivingOneWayFaults,
	}
	if got := fmt.Sprint(claims); got != "[responsive answering-every-request surviving-one-way-faults]" {
		t.Error(got)
	}
}

type idle struct{}

func (idle) Receive(*highwater.IO, highwater.ID, string, highwater.Data) {}
func (idle) View() highwater.View                                        { return highwater.View{} }

func TestBoundsAndFailedWritesAreSent(t *testing.T) {
	start := func(io *highwater.IO, _ highwater.Data) highwater.Node {
		io.FailWrite(7)
		return idle{}
	}
	model := highwater.Model{
		Replica:          highwater.Role{Start: start},
		RecoveryBudget:   [2]uint32{1000, 20},
		ResponsiveWithin: [2]uint32{10, 2},
	}
	input := `{"op":"hello"}` + "\n" + `{"op":"start","id":1,"nodes":1}` + "\n"
	var output strings.Builder
	if err := highwater.ServeStreams(model, strings.NewReader(input), &output); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`"recovery_budget":[1000,20]`, `"responsive_within":[10,2]`, `{"fail_write":7}`} {
		if !strings.Contains(output.String(), want) {
			t.Errorf("got %s, want %s", output.String(), want)
		}
	}
}
