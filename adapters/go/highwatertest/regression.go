// Package highwatertest runs saved findings under `go test`.
package highwatertest

import (
	"cmp"
	"os"
	"os/exec"
	"testing"
)

// Regression fails the test unless all findings in a folder, or one file, pass.
// The program is a shell command that serves the nodes, such as "go run .".
// Further options go to `highwater replay --regression`.
//
// It takes Highwater from the variable HIGHWATER, or else from PATH.
// Go's test cache does not see other processes, so use `go test -count=1`.
func Regression(t testing.TB, folder, program string, options ...string) {
	t.Helper()
	binary, err := exec.LookPath(cmp.Or(os.Getenv("HIGHWATER"), "highwater"))
	if err != nil {
		t.Fatalf("%v; install Highwater, or set HIGHWATER to its path", err)
	}
	arguments := append([]string{"replay", "--regression", folder, "--program", program}, options...)
	command := exec.CommandContext(t.Context(), binary, arguments...)
	if output, err := command.CombinedOutput(); err != nil {
		t.Errorf("%v: %v\n%s", command, err, output)
	}
}
