//go:build !race

package query

const raceDivisor = 1
