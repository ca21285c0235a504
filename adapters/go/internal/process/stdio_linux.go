package process

import (
	"os"
	"syscall"
	"unsafe"
)

// takeStdout returns standard output, and points its descriptor at standard error.
// That also redirects loggers that hold os.Stdout already.
func takeStdout() (*os.File, error) {
	descriptor, err := syscall.Dup(syscall.Stdout)
	if err != nil {
		return nil, err
	}
	syscall.CloseOnExec(descriptor)
	return os.NewFile(uintptr(descriptor), "answers"), syscall.Dup3(syscall.Stderr, syscall.Stdout, 0)
}

// Stdin reads without telling Go's scheduler, which would wake other threads for each step.
type Stdin struct{}

func (Stdin) Read(buffer []byte) (int, error) {
	for {
		count, _, errno := syscall.RawSyscall(syscall.SYS_READ, uintptr(syscall.Stdin),
			uintptr(unsafe.Pointer(unsafe.SliceData(buffer))), uintptr(len(buffer)))
		switch {
		case errno == syscall.EINTR:
			continue
		case errno != 0 || count == 0:
			return os.Stdin.Read(buffer) // it reports the error or the end
		}
		return int(count), nil
	}
}
