package broker

import "sync"

// roundTripLock is a mutex that may be held while the broker answers. Its zero value is unlocked.
//
// The clock of testing/synctest stands still while a goroutine waits for a sync.Mutex, so a reply that takes time
// would never come. Waiting for a channel lets it run.
type roundTripLock struct {
	made sync.Once
	slot chan struct{}
}

func (l *roundTripLock) Lock() {
	l.made.Do(func() { l.slot = make(chan struct{}, 1) })
	l.slot <- struct{}{}
}

func (l *roundTripLock) Unlock() { <-l.slot }
