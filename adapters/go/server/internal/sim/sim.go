//go:build highwater_sim

package sim

import (
	"net"
	"runtime"
	"syscall"
	"time"
)

func init() {
	IsBuilt = true
	Drive, Halt, Outside = runtime.SimDrive, runtime.SimHalt, runtime.SimOutside
	Fatal, Refuse, Pick = runtime.SimFatal, runtime.SimRefuse, runtime.SimPick
	Run = func(f func(), d time.Duration, salt uint64) { runtime.SimRun(f, int64(d), salt) }
	Connect = func(network Network, disk Disk, exit func(code int)) {
		net.SimNetwork, syscall.SimDisk, runtime.SimExit = network, disk, exit
	}
}
