package params

import (
	"container/list"
	"sync"
)

// maxCacheBytes limits each cache.
const maxCacheBytes = 2 << 20

// cache holds values that URLs name by a key. When it is full, it evicts the least recently used
// value of the client that has the most, so that one client cannot push out the others.
type cache[V any] struct {
	mu     sync.Mutex
	all    map[string]*list.Element // guarded by mu; of *entry[V], by key
	recent list.List                // guarded by mu; the most recently used first
	owners map[string]int           // guarded by mu; bytes by owner, no zeros
	bytes  int                      // guarded by mu; the sum of owners
}

type entry[V any] struct {
	key, owner string
	value      V
	size       int
}

func (c *cache[V]) get(key string) (value V, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.all[key]
	if e == nil {
		return value, false
	}
	c.recent.MoveToFront(e)
	return e.Value.(*entry[V]).value, true
}

// put stores a value of size bytes for a client. If the key is there already, only its value is
// replaced.
func (c *cache[V]) put(key string, value V, size int, owner string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.all[key]; e != nil {
		e.Value.(*entry[V]).value = value
		c.recent.MoveToFront(e)
		return
	}
	if c.all == nil {
		c.all, c.owners = make(map[string]*list.Element), make(map[string]int)
	}
	c.all[key] = c.recent.PushFront(&entry[V]{key, owner, value, size})
	c.owners[owner] += size
	c.bytes += size
	for c.bytes > maxCacheBytes {
		most := owner
		for other, n := range c.owners {
			if n > c.owners[most] {
				most = other
			}
		}
		e := c.recent.Back()
		for e.Value.(*entry[V]).owner != most {
			e = e.Prev()
		}
		c.evict(e)
	}
}

func (c *cache[V]) evict(e *list.Element) {
	old := c.recent.Remove(e).(*entry[V])
	delete(c.all, old.key)
	c.bytes -= old.size
	if c.owners[old.owner] -= old.size; c.owners[old.owner] == 0 {
		delete(c.owners, old.owner)
	}
}
