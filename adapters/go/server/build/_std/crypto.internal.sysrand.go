package sysrand

import "runtime"

func simRead(buffer []byte) {
	for i := range buffer {
		buffer[i] = byte(runtime.SimNumber())
	}
}
