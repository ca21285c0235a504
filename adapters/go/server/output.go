//go:build linux

package server

import (
	"fmt"
	"regexp"
	"strings"
	"syscall"
)

const (
	// logDescriptor is the file that gets a node's standard output and standard error.
	logDescriptor = 3
	// linesMax and lineMax limit what a report shows of one step.
	linesMax, lineMax = 10, 300
)

var timestamp = regexp.MustCompile(`^\d{4}[-/]\d\d[-/]\d\d[T ][\d:.]+Z?\s+`)

// output follows what the server prints.
type output struct{ taken int64 }

// take returns the lines since the last call.
func (o *output) take() []string {
	var file syscall.Stat_t
	if syscall.Fstat(logDescriptor, &file) != nil || file.Size <= o.taken {
		return nil
	}
	text := make([]byte, file.Size-o.taken)
	o.taken += int64(must(syscall.Pread(logDescriptor, text, o.taken)))
	return lastLines(string(text))
}

// lastLines returns as much of a text's end as a report shows.
func lastLines(text string) (shown []string) {
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
	if omitted := len(lines) - linesMax; omitted > 1 {
		shown, lines = []string{fmt.Sprintf("(%d earlier lines)", omitted)}, lines[omitted:]
	}
	for _, line := range lines {
		// The time of a simulated clock says little, and takes a quarter of a row.
		line = timestamp.ReplaceAllString(line, "")
		if len(line) > lineMax {
			line = strings.ToValidUTF8(line[:lineMax], "") + "…"
		}
		shown = append(shown, strings.ReplaceAll(line, "\t", " "))
	}
	return shown
}
