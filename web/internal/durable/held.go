package durable

import (
	"os"
	"time"
)

// Windows refuses to rename, replace or remove a file while a process has it open, unless that process allowed it when it
// opened the file. Virus scanners and indexers open each new file for a moment, so a refusal is tried again.
const (
	heldTimeout = 2 * time.Second
	firstPause  = time.Millisecond
)

// Open is os.Open for a file that another process may remove or replace meanwhile. On Windows, os.Open would prevent that.
func Open(name string) (*os.File, error) { return OpenFile(name, os.O_RDONLY) }

// OpenFile is Open with the flags of os.OpenFile. A file that it creates is private to the user.
func OpenFile(name string, flag int) (f *os.File, err error) {
	err = retryWhile(isOpenElsewhere, func() error {
		f, err = openFile(name, flag)
		return err
	})
	return f, err
}

// Rename is os.Rename, but waits for a program that holds either file for a moment.
func Rename(from, to string) error {
	return retryWhile(isHeld, func() error { return rename(from, to) })
}

// Remove is os.Remove, but waits for a program that holds the file for a moment.
func Remove(name string) error {
	return retryWhile(isHeld, func() error { return os.Remove(name) })
}

// retryWhile repeats an operation for as long as its error may pass, but gives up after heldTimeout.
func retryWhile(mayPass func(error) bool, operation func() error) error {
	deadline := time.Now().Add(heldTimeout)

	for pause := firstPause; ; pause *= 2 {
		err := operation()
		left := time.Until(deadline)
		if err == nil || !mayPass(err) || left <= 0 {
			return err
		}
		time.Sleep(min(pause, left))
	}
}
