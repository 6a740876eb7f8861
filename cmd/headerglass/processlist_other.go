//go:build !linux

package main

// hideFromProcessList does nothing here.
func hideFromProcessList() {}
