//go:build !go1.27

package highwater

func init() { isBeforeGo127 = true }
