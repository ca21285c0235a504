//go:build linux

package server

import (
	"encoding/binary"
	"io/fs"
	"os"
)

// sparse is a file's content without its runs of zeros, which databases and preallocated logs are full of.
// It has the size, and then each extent as its offset, its length and its bytes. It is empty for an empty file.
type sparse []byte

// block is the shortest run of zeros that is left out.
const block = 32

var readBuffer [1 << 16]byte

func readSparse(file *os.File) (content sparse) {
	const seekData = 3
	size := must(file.Stat()).Size()
	if size > 0 {
		content = binary.AppendUvarint(nil, uint64(size))
	}
	for offset := int64(0); offset < size; offset += int64(len(readBuffer)) {
		var err error
		if offset, err = file.Seek(offset, seekData); err != nil {
			break // the rest is a hole
		}
		data := readBuffer[:min(int64(len(readBuffer)), size-offset)]
		must(file.ReadAt(data, offset))
		for start := 0; start < len(data); start += block {
			end := start
			for end < len(data) && !beginsWithZeros(data[end:]) {
				end = min(end+block, len(data))
			}
			if end > start {
				content = binary.AppendUvarint(content, uint64(offset)+uint64(start))
				content = append(binary.AppendUvarint(content, uint64(end-start)), data[start:end]...)
			}
			start = end
		}
	}
	return content
}

func beginsWithZeros(data []byte) bool {
	return len(data) >= block && [block]byte(data) == [block]byte{}
}

func (s *sparse) takeNumber() int64 {
	number, length := binary.Uvarint(*s)
	*s = (*s)[length:]
	return int64(number)
}

func (s sparse) size() int64 { return s.takeNumber() }

func (s sparse) write(name string, mode fs.FileMode) {
	file := must(os.OpenFile(name, os.O_WRONLY|os.O_CREATE, mode.Perm()))
	defer file.Close()
	must(0, file.Truncate(s.takeNumber()))
	for len(s) > 0 {
		offset, length := s.takeNumber(), s.takeNumber()
		must(file.WriteAt(s[:length], offset))
		s = s[length:]
	}
}
