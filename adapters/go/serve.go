package highwater

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"highwater/internal/process"
	"io"
	"os"
	"runtime"
	"runtime/debug"
)

var isBeforeGo127 bool

// Highwater sets the variable, so that output before Serve is redirected too.
func init() {
	if os.Getenv("HIGHWATER_NODE") != "" {
		_, _ = process.Answers() // Serve reports an error
	}
}

// Serve answers Highwater on standard input and output, until the input ends.
// It redirects the program's own output to standard error.
func Serve(model Model) {
	// Highwater starts a process for each thread, and steps make short-lived garbage.
	runtime.GOMAXPROCS(1)
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
	output, err := process.Answers()
	if err == nil {
		err = ServeStreams(model, process.Stdin{}, output)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "%v; run this program by `highwater search --program`\n", err)
		os.Exit(2)
	}
}

// ServeStreams is like [Serve] on other streams, and leaves the process as it is.
func ServeStreams(model Model, input io.Reader, output io.Writer) error {
	if model.Replica.Start == nil || model.Controller != nil && model.Controller.Start == nil {
		return errors.New("each Role of the Model needs a Start")
	}
	// The checks of goroutines and of lost data rely on its runtime and its encoding/json.
	if isBeforeGo127 && !process.SimulatesGoroutines {
		return fmt.Errorf("nodes need Go 1.27 or later, not %s", runtime.Version())
	}
	h := &host{model: model, instances: map[uint64]*instance{}, goroutines: newGoroutineWatch()}
	reader, writer := bufio.NewReaderSize(input, 1<<16), bufio.NewWriterSize(output, 1<<16)
	for {
		// Lines that came together are answered in one write.
		if reader.Buffered() == 0 {
			if err := writer.Flush(); err != nil {
				return err
			}
		}
		line, err := reader.ReadBytes('\n')
		if err == io.EOF {
			return writer.Flush()
		}
		if err != nil {
			return err
		}
		var r request
		if err := json.Unmarshal(line, &r); err != nil {
			return fmt.Errorf("invalid request %q: %w", line, err)
		}
		if answer := h.answer(&r); r.Op != "forget" {
			if _, err := writer.Write(append(answer, '\n')); err != nil {
				return err
			}
		}
	}
}
