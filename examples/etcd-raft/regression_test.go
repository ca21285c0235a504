package main

import (
	"testing"

	"highwater/highwatertest"
)

func TestFixedBugsStayFixed(t *testing.T) {
	highwatertest.Regression(t, "fixed", "go run .")
}
