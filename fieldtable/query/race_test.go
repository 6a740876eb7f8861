//go:build race

package query

// raceDivisor cuts the random rounds of the longest tests, which the race detector slows tenfold.
const raceDivisor = 5
