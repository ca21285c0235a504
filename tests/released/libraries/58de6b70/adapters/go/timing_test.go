package highwater_test

import (
	"strings"
	"testing"

	"highwater"
)

// expectInHello checks parts of the description of a model.
func expectInHello(t *testing.T, model highwater.Model, parts ...string) {
	t.Helper()
	model.Replica.Start = func(*highwater.IO, highwater.Data) highwater.Node { return nil }
	var output strings.Builder
	if err := highwater.ServeStreams(model, strings.NewReader(`{"op":"hello"}`+"\n"), &output); err != nil {
		t.Fatal(err)
	}
	for _, want := range parts {
		if !strings.Contains(output.String(), want) {
			t.Errorf("got %s, want %s", output.String(), want)
		}
	}
}

func TestOptionsHaveValues(t *testing.T) {
	options := []highwater.Option{
		highwater.Number{Name: "n", Default: 1}.Values(0, 8),
		highwater.Text{Name: "t"}.Values("zip"),
	}
	expectInHello(t, highwater.Model{Options: options}, `"values":[0,8]`, `"values":["zip"]`)
}

func TestHelloHasTiming(t *testing.T) {
	model := highwater.Model{
		LongestTimeout: uint32(600),
		Latency:        uint16(3),
		FewCases:       true,
		Claims:         []highwater.Claim{highwater.SurvivingSlowFollowers},
	}
	expectInHello(t, model, `"longest_timeout":600`, `"latency":3`, `"few_cases":true`, `"surviving-slow-followers"`)
}
