package highwatertest

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// BuildServer builds a harness of the package highwater/server, such as ".", and returns the command that runs it.
func BuildServer(t testing.TB, harness string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "sim")
	command := exec.CommandContext(t.Context(), "go", "run", "highwater/server/build", "-o", program, harness)
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", command, err, output)
	}
	return "'" + strings.ReplaceAll(program, "'", `'\''`) + "'"
}
