package os

import (
	"runtime"
	"time"
)

var simHostname = Getenv("HOSTNAME")

// simStart is the time of all files.
var simStart = time.Unix(0, runtime.SimNow())
