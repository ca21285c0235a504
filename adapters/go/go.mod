module highwater

// The package server supports this release. Nodes of the package highwater need 1.27.
go 1.25
