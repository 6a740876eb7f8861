package sources

import lru "github.com/hashicorp/golang-lru/v2"

func newCache[K comparable, V any](size int) *lru.Cache[K, V] {
	cache, _ := lru.New[K, V](size) // it refuses only a size below 1
	return cache
}
