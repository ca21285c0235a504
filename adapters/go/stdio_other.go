//go:build !linux

package highwater

import "os"

// takeStdout returns standard output, and points os.Stdout at standard error.
func takeStdout() (*os.File, error) {
	output := os.Stdout
	os.Stdout = os.Stderr
	return output, nil
}

type stdin struct{}

func (stdin) Read(buffer []byte) (int, error) { return os.Stdin.Read(buffer) }
