package highwater_test

import (
	"fmt"
	"testing"

	"highwater"
)

func TestClaimsKeepTheirNames(t *testing.T) {
	claims := []highwater.Claim{
		highwater.ServingUnderLoad, highwater.FailingOver, highwater.LossesInTurn, highwater.ClockResets,
	}
	if got := fmt.Sprint(claims); got != "[serving-under-load failing-over losses-in-turn clock-resets]" {
		t.Error(got)
	}
}
