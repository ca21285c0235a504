//go:build !linux

package process

import "os"

// takeStdout returns standard output, and points os.Stdout at standard error.
func takeStdout() (*os.File, error) {
	output := os.Stdout
	os.Stdout = os.Stderr
	return output, nil
}

// Stdin reads standard input.
type Stdin struct{}

func (Stdin) Read(buffer []byte) (int, error) { return os.Stdin.Read(buffer) }
