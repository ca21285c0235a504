//go:build linux

package server

import (
	"fmt"
	"hash/crc32"
	"highwater"
	"strings"
	"unicode"
)

// segment is a message between the ends of a connection.
type segment struct {
	// From and To name the ends. A dial has ports in place of To.
	From, To         string `json:",omitempty"`
	FromPort, ToPort int    `json:",omitempty"`
	// Data begins at Offset in the sender's stream.
	Offset int    `json:",omitempty"`
	Data   []byte `json:",omitempty"`
	// Received acknowledges so many bytes of the opposite stream.
	Received int `json:",omitempty"`
	// HasEnded says that the stream ends after Data.
	HasEnded bool `json:",omitempty"`
	// IsProbe asks for an acknowledgment.
	IsProbe bool `json:",omitempty"`
	IsReset bool `json:",omitempty"`
}

// outgoing is a segment with what its sender knows of it.
type outgoing struct {
	segment
	to      highwater.ID
	isReply bool
}

// message names the segment for reports, and for findings, which must tell it from the others on its link.
func (o outgoing) message(name func(data []byte, isReply bool) string) highwater.Message {
	m := highwater.Message{Body: o.segment, Summary: " "}
	m.Text = fmt.Sprintf("%s>%s %d+%d %d %08x", o.From, o.To, o.Offset, len(o.Data), o.Received, crc32.ChecksumIEEE(o.Data))
	switch {
	case o.IsReset:
		m.Kind = "Reset"
	case o.To == "":
		m.Kind, m.Summary = "Dial", fmt.Sprint("port ", o.ToPort)
	case len(o.Data) > 0:
		m.Kind, m.Summary = o.describe(name)
	case o.IsProbe:
		m.Kind = "Probe"
	case o.HasEnded:
		m.Kind = "Close"
	case o.isReply && o.Offset == 0 && o.Received == 0:
		m.Kind = "Accept"
	default:
		m.Kind = "Ack"
	}
	return m
}

// describe returns the harness's name for the data, or else its size and its printable words.
func (o outgoing) describe(name func([]byte, bool) string) (kind, summary string) {
	if o.IsProbe {
		return "Resend", fmt.Sprint(len(o.Data), " B")
	}
	if name != nil {
		words := name(o.Data, o.isReply)
		end := strings.IndexFunc(words+" ", func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
		if 0 < end && end <= 64 {
			return words[:end], strings.TrimSpace(words[end:]) + " "
		} else if words != "" {
			return "Data", words
		}
	}
	var words []string
	for word := range strings.FieldsFuncSeq(string(o.Data[:min(len(o.Data), 256)]), func(r rune) bool { return r <= ' ' || r > '~' }) {
		if len(word) > 2 {
			words = append(words, word)
		}
	}
	return "Data", fmt.Sprintf("%d B %.48s", len(o.Data), strings.Join(words, " "))
}
