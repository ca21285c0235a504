package main

import "C" // cgo
