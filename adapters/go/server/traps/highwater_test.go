package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// program is this package, built for the simulation.
var program string

func TestMain(m *testing.M) {
	folder := must(os.MkdirTemp("", "traps"))
	defer os.RemoveAll(folder)
	program = filepath.Join(folder, "traps")
	if output, err := exec.Command("go", "run", "highwater/server/build", "-o", program).CombinedOutput(); err != nil {
		panic(fmt.Sprintf("%v\n%s", err, output))
	}
	m.Run()
}

func highwaterCommand(t *testing.T, arguments ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	command := exec.CommandContext(ctx, cmp.Or(os.Getenv("HIGHWATER"), "highwater"), arguments...)
	command.Dir = t.TempDir()
	return command
}

// expect runs Highwater on the program, and returns what it has printed, with all white space as single blanks.
func expect(t *testing.T, exitCode int, arguments []string, texts ...string) string {
	t.Helper()
	command := highwaterCommand(t, append(arguments, "--program", program)...)
	output, _ := command.CombinedOutput() // the exit code says more
	printed := strings.Join(strings.Fields(string(output)), " ")
	if code := command.ProcessState.ExitCode(); code != exitCode {
		t.Fatalf("%v: exit code %d, not %d:\n%s", arguments, code, exitCode, output)
	}
	for _, text := range texts {
		if !strings.Contains(printed, text) {
			t.Errorf("%v does not print %q:\n%s", arguments, text, output)
		}
	}
	return printed
}

func search(trap string, runs int, options ...string) []string {
	return append([]string{"search", "--threads", "1", "--shrink-for", "1s", "--case", trap, "--sequences", fmt.Sprint(runs)}, options...)
}

type step = map[string]any

var tick = step{"op": "timeout", "node": "node-1", "timer": "tick"}

// replay returns the command for a scenario of these steps.
func replay(t *testing.T, parameters map[string]any, steps ...step) []string {
	name := filepath.Join(t.TempDir(), "scenario.json")
	scenario := map[string]any{"format": "highwater-scenario/2", "model": "traps", "parameters": parameters, "operations": steps}
	must(0, os.WriteFile(name, must(json.Marshal(scenario)), 0o644))
	return []string{"replay", name}
}

// lineOf returns the place of the line that ends with this comment.
func lineOf(file, comment string) string {
	before, _, found := strings.Cut(string(must(os.ReadFile(file))), " // "+comment+"\n")
	if !found {
		panic("no line has " + comment)
	}
	return fmt.Sprint(file, ":", strings.Count(before, "\n")+1)
}
