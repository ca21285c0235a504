package main

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestTrapsWorkAndRepeat(t *testing.T) {
	results := map[string]string{
		"http": "1 got ok from 2", "grpc": "SERVING <nil>", "tls": "secret", "stream": "1 whole", "interfaces": "10.0.0.2/24",
		"chance": "select=2", "mutex": "16 turns", "expvar": "3", "init": "2025-", "pool": "got", "signal": "2025-",
		"yield": "2025-", "process": "1 node-2 1", "address": "logged", "action": "2 pokes",
		"mtime": "2025-01-01", "clock": "distinct true", "close-in-sync": "closed <nil> <nil> <nil>",
	}
	for trap, result := range results {
		t.Run(trap, func(t *testing.T) {
			t.Parallel()
			expect(t, 0, search(trap, 6, "--check-determinism"))
			expect(t, 1, search(trap, 100, "--until", result), "panics: reached", result)
		})
	}
}

func TestStreamsKeepTheirOrder(t *testing.T) {
	t.Parallel()
	expect(t, 0, search("stream", 60, "--ops", "300..400", "--profile", "chaos"))
}

func TestChanceVariesByRunNodeAndStart(t *testing.T) {
	t.Setenv("COLUMNS", "1000")
	var steps []step
	for range 4 {
		for _, node := range []string{"node-1", "node-2", "node-3"} {
			steps = append(steps, step{"op": "timeout", "node": node, "timer": "tick"},
				step{"op": "crash", "node": node}, step{"op": "restart", "node": node})
		}
	}
	var printed string
	for seed := range 2 {
		printed += expect(t, 0, replay(t, map[string]any{"case": "chance", "system_seed": seed, "counts_restarts": true}, steps...))
	}
	for name, fewest := range map[string]int{"map": 5, "select": 2, "go": 24, "math": 24, "crypto": 24, "init": 24} {
		values := regexp.MustCompile(name+`=\w+`).FindAllString(printed, -1)
		slices.Sort(values)
		if different := len(slices.Compact(values)); different < fewest {
			t.Errorf("%s has only %d values in 24 starts:\n%s", name, different, printed)
		}
	}
}

func TestPowerLossKeepsWhatWasSynced(t *testing.T) {
	for way, isSafe := range map[string]bool{
		"append+sync": true, "append+osync": true, "mmap+sync": true, "mmap+msync": true, "rename+sync+dirsync": true,
		"survivor": true, "append": false, "mmap": false, "rename+sync": false, "rename+dirsync": false,
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			options := []string{"--faults", "power_loss", "--profile", "power-loss", "--weights", "power_loss=8,timeout=64", "--ops", "150..250"}
			if isSafe {
				expect(t, 0, search(way, 25, options...))
			} else {
				expect(t, 1, search(way, 25, options...), "a stored value is lost")
			}
		})
	}
}

func TestCrashDoesNotMakeDataDurable(t *testing.T) {
	t.Parallel()
	expect(t, 1, search("survivor", 200, "--faults", "crash,power_loss", "--profile", "power-loss",
		"--weights", "crash=8,power_loss=8,timeout=64"), "a stored value is lost")
}

func TestReportsShowFilesAndNamedMessages(t *testing.T) {
	at := func(op string) step { return step{"op": op, "node": "node-2"} }
	dial := step{"op": "deliver", "from": "node-2", "to": "node-1", "message": "Dial"}
	accept := step{"op": "deliver", "from": "node-1", "to": "node-2", "message": "Accept"}
	second := step{"op": "timeout", "node": "node-2", "timer": "tick"}
	loss := step{"op": "power_loss", "node": "node-2", "keep": 0}
	printed := expect(t, 0, replay(t, map[string]any{"case": "append"}, dial, accept, second, second, loss, at("restart")),
		`/data/count: "2 B`, `→ "0 B`)
	if strings.Contains(printed, "Live") {
		t.Errorf("the report has the image of the disk:\n%s", printed)
	}
	expect(t, 1, search("http", 100, "--until", "1 got ok from 2"), "Request GET / HTTP/1.1")
}

func TestFilesStayOnTheNodesDisk(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "data")
	want := fmt.Sprintf("[%s/of-2] [/escaped]", folder)
	expect(t, 1, search("absolute", 5, "--address", folder, "--until", want), "panics: reached")
	if _, err := os.Stat(folder); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a node has made the real folder: %v", err)
	}
	expect(t, 2, search("large", 1), "more than 1 MiB of data, most of all /large")
}

func TestDialsFail(t *testing.T) {
	dial := step{"op": "deliver", "from": "node-1", "to": "node-2", "message": "Dial"}
	answer := func(kind string) step {
		return step{"op": "deliver", "from": "node-2", "to": "node-1", "message": kind}
	}
	for _, c := range []struct {
		address, result string
		steps           []step
	}{
		{"second.example:1", "dialed: <nil>", []step{tick, dial, answer("Accept")}},
		{"node-2:1", "i/o timeout", []step{{"op": "crash", "node": "node-2"}, tick, dial, answer("Accept"), tick, tick}},
		{"node-2:1", "i/o timeout", []step{{"op": "cut", "from": "node-2", "to": "node-1"}, tick, dial, answer("Accept"), tick, tick}},
		{"node-2:2", "connection refused", []step{tick, dial, answer("Reset")}},
		{"node-4:1", "no such host", []step{tick}},
		{"10.0.0.4:1", "network is unreachable", []step{tick}},
	} {
		expect(t, 1, replay(t, map[string]any{"case": "dial", "address": c.address, "until": "dialed"}, c.steps...), c.result)
	}
}

func TestControllerHasAName(t *testing.T) {
	t.Setenv("WITH_CONTROLLER", "1")
	expect(t, 1, search("dial", 20, "--address", "controller:7", "--until", "dialed: <nil>"), "controller → node-1: Accept")
}

func TestNoNodeReachesARealSocket(t *testing.T) {
	listener := must(net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	defer listener.Close()
	address := listener.Addr().String()
	t.Setenv("EARLY_ADDRESS", address)
	expect(t, 1, search("dial", 5, "--address", address, "--until", "dialed"), "connection refused")
	expect(t, 1, search("early-dial", 5, "--until", "dial"), "the network before Start")

	// The kernel queues connections in their order.
	own := must(net.Dial("tcp", address))
	defer own.Close()
	if first := must(listener.Accept()); first.RemoteAddr().String() != own.LocalAddr().String() {
		t.Error("a node has connected from", first.RemoteAddr())
	}
}

func TestRefusalsNameTheCallersLine(t *testing.T) {
	for trap, what := range map[string]string{
		"udp": "a socket of the network udp", "unix": "a socket of the network unix", "raw-socket": "a socket that",
		"subprocess": "a subprocess", "symlink": "a symbolic link", "recovered": "the system call",
	} {
		expect(t, 2, search(trap, 1), lineOf("sockets.go", trap)+": not simulated: "+what)
	}
	output, err := exec.Command("go", "run", "highwater/server/build", "-o", os.DevNull, "./testdata/cgo").CombinedOutput()
	if want := lineOf("testdata/cgo/c.go", "cgo") + ": not simulated: cgo"; err == nil || !strings.Contains(string(output), want) {
		t.Errorf("the build does not print %q: %v\n%s", want, err, output)
	}
}

func TestDeathsAreFindingsWithLogAndStack(t *testing.T) {
	place := func(comment string) string { return "at " + lineOf("runtime.go", comment) }
	expect(t, 1, search("panic", 1), "nil pointer dereference "+place("panic"), "> about to fail", "> "+place("caller"))
	expect(t, 1, search("fatal", 1), "exits with code 1", place("fatal"), "> the last words")
	expect(t, 1, search("unlock", 1), "unlock of unlocked mutex "+place("unlock"))
}

func TestMistakesOfAHarnessAreNoFindings(t *testing.T) {
	expect(t, 2, search("configured", 1), "its first start", "open server.yml: no such file", lineOf("main.go", "configured"))
	expect(t, 2, search("unknown-rule", 1), lineOf("runtime.go", "rule")+`: there is no Rule "missing"`)
}

func TestHarnessMayTolerateExitsAndUDP(t *testing.T) {
	t.Setenv("TOLERANT", "1")
	expect(t, 0, replay(t, map[string]any{"case": "fatal"}, tick), "> the last words", "stops")
	expect(t, 1, search("udp", 1, "--until", "udp"), "protocol not supported")
}

func TestBareSpinIsUndecided(t *testing.T) {
	t.Setenv("HIGHWATER_STEP_SECONDS", "10")
	expect(t, 3, search("spin", 1), "undecided", "has computed for 1s without an end, last at runtime.go:")
}

func TestRunThatDoesNotRepeatNamesCauses(t *testing.T) {
	expect(t, 4, search("uuid", 5), "not deterministic", "files in /proc")
	expect(t, 4, search("pointers", 5), "not deterministic", "a map with pointers")
}

func TestNothingOutlivesAKilledSearch(t *testing.T) {
	// The nodes spin, so they do not notice that their input ends. The copy tells them from those of other tests.
	folder := t.TempDir()
	own, note := filepath.Join(folder, "own"), filepath.Join(folder, "scratch")
	must(0, os.WriteFile(own, must(os.ReadFile(program)), 0o755))
	command := highwaterCommand(t, append(search("spin", 1), "--program", fmt.Sprintf(`printf "$HIGHWATER_SCRATCH" >%s; %s`, note, own))...)
	processes := func() (count int) {
		for _, link := range must(filepath.Glob("/proc/*/exe")) {
			if target, _ := os.Readlink(link); target == own {
				count++
			}
		}
		return count
	}
	await := func(what string, isDone func() bool) {
		for deadline := time.Now().Add(time.Minute); !isDone(); time.Sleep(10 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatal("waited in vain until", what)
			}
		}
	}
	must(0, command.Start())
	await("the launcher and three nodes run", func() bool { return processes() >= 4 })
	scratch := string(must(os.ReadFile(note)))
	must(os.Stat(scratch))
	must(0, command.Process.Kill())
	_ = command.Wait() // it is killed
	await("they have ended", func() bool { return processes() == 0 })
	await("their folder is gone", func() bool { _, err := os.Stat(scratch); return errors.Is(err, fs.ErrNotExist) })
}
