// Package process has what the packages highwater and highwater/server share about the process that they serve in.
package process

import "sync"

// Answers returns the stream for Highwater's answers. From then on, standard output goes to standard error.
var Answers = sync.OnceValues(takeStdout)

// SimulatesGoroutines says that goroutines may outlive a step, because highwater/server schedules them.
var SimulatesGoroutines bool
