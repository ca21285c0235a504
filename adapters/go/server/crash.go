//go:build linux

package server

import (
	"cmp"
	"fmt"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
)

const (
	// These begin the message of a fatal error that is no bug of the server.
	mistakePrefix = "highwater/server: "
	refusalPrefix = "not simulated: "
	// framesMax limits the stack in a report.
	framesMax = 12
)

// crash is what Go's runtime has printed about the death of a node.
type crash struct {
	message string
	// isLoop says that the watchdog has ended the process.
	isLoop bool
	// stack has the calls outside of the standard library and this package, the innermost first.
	stack []frame
}

type frame struct{ function, place string }

func readCrash(report string, exitCode int) (c crash) {
	// Earlier headings are of panics that were under way.
	headings := regexp.MustCompile(`(?m)^\t?(?:panic|fatal error|(SIGQUIT)): (.*)`).FindAllStringSubmatch(report, -1)
	if headings == nil {
		return crash{message: fmt.Sprint("the server exits with code ", exitCode)}
	}
	heading := headings[len(headings)-1]
	c.message, c.isLoop = heading[2], heading[1] != ""
	failed := regexp.MustCompile(`(?m)^goroutine .*\[running.*\n(.+\n)*`).FindString(report)
	// The driver's stack would only lead to main.
	failed, _, _ = strings.Cut(failed, "\nhighwater/server.Serve(")
	calls := regexp.MustCompile(`(?m)^(.+?)(?:\([^()]*\)| in goroutine \d+)?\n\t(.+:\d+)`)
	for _, call := range calls.FindAllStringSubmatch(failed, -1) {
		if place, isShown := shownPlace(call[1], call[2]); isShown {
			c.stack = append(c.stack, frame{call[1], place})
		}
	}
	return c
}

// shownPlace returns a place as the user would name it. The build has replaced each module's folder by its path.
func shownPlace(function, place string) (string, bool) {
	function = strings.TrimPrefix(function, "created by ")
	if strings.HasPrefix(function, "highwater.") || strings.HasPrefix(function, "highwater/server.") ||
		strings.HasPrefix(function, "highwater/server/internal/") {
		return "", false
	}
	if build, ok := debug.ReadBuildInfo(); ok {
		if relative, isOwn := strings.CutPrefix(place, build.Main.Path+"/"); isOwn {
			return relative, true
		}
	}
	folder, _, _ := strings.Cut(place, "/")
	return place, strings.ContainsAny(folder, ".@")
}

// place is that of the innermost call, apart from a logger's function that ends the process.
func (c crash) place() string {
	ends := regexp.MustCompile(`\.(Fatal|Panic)(f|ln|w)?$`)
	for i, call := range slices.Backward(c.stack) {
		if ends.MatchString(call.function) && i+1 < len(c.stack) {
			return c.stack[i+1].place
		}
	}
	if len(c.stack) == 0 {
		return ""
	}
	return c.stack[0].place
}

// answer returns the answer to the step, with the last lines of the server's log.
// A server that cannot start from an empty disk has a mistake in its harness or its configuration.
func (c crash) answer(log []string, isFirstStart bool) map[string]any {
	if c.isLoop {
		return map[string]any{"limit": fmt.Sprintf("has computed for %v without an end, last at %s. Only a goroutine that "+
			"blocks or yields lets others run. If it is only slow, raise %s", stepLimit(), cmp.Or(c.place(), "no line of yours"), limitVariable)}
	}
	var stack []string
	for _, call := range c.stack[:min(len(c.stack), framesMax)] {
		name := call.function[strings.LastIndex(call.function, "/")+1:]
		stack = append(stack, fmt.Sprintf("at %s (%s)", call.place, name))
	}
	if why, isMistake := strings.CutPrefix(c.message, mistakePrefix); isMistake || strings.HasPrefix(why, refusalPrefix) {
		if place := c.place(); place != "" {
			why = strings.Join(append([]string{place + ": " + why}, stack...), "\n  ")
		}
		return map[string]any{"error": why}
	}
	if isFirstStart {
		heading := "a node fails at its first start, when its file system is empty: " + c.message
		return map[string]any{"error": strings.Join(slices.Concat([]string{heading}, log, stack), "\n  ")}
	}
	answer := map[string]any{"failed": c.message, "output": append(append([]string{}, log...), stack...)}
	if place := c.place(); place != "" {
		answer["at"] = place
	}
	return answer
}
