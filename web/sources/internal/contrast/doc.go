// Package contrast finds when a group of failures began to rise, and which condition sets the failures since then
// apart from a baseline. It works on times and on rows of named values, and knows nothing of messages.
//
// A [Study] has two steps, because the second needs a sample that depends on the first:
//
//  1. [NewStudy] looks for a step or a burst in the times of each group. The baseline has a daily rhythm, and the
//     evidence is divided by how much more the group fluctuates than chance allows.
//  2. [Study.Explain] compares the rows in that window with the group's other rows by a G-test. A condition is
//     reported only if it accounts for the excess, does not follow the clock, and has not spread likewise in the
//     groups that did not rise.
//
// Healthy rows are a better baseline than a group's past. They, a small rise and the older failures of a queue are
// compared by an exact test (separation.go), which counts drifting values by episode (drift.go). What has gone from
// live traffic comes last (age.go), and what nothing explains is searched for oddities.
// [Differences] applies the same conditions and decoys to any two sets of rows.
//
// Nothing is random, and the order in which rows are given does not matter.
package contrast
