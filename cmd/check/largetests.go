package main

import "strings"

// largeTests are left to -all. Each repeats, over a matrix or under load, what a smaller test shows in the default tier.
func largeTests() []string {
	return []string{
		// Every state of every page.
		"TestAxe",
		"TestScreens",

		// Floods and large amounts.
		"TestLiveFlood",
		"TestNodeCompatMessageLargerThanTheHistory",
		"TestNodeRequestsAndConnectionsOfManyQueues",

		// Generated cases.
		"TestBlockScansChangeNoAnswer",
		"TestEveryFlippedBitOfASealedFile",
		"TestMigrate_SurvivesACrashAnywhere",
		"TestNodeCompatRoutingModelAgreesWithTheBroker",
		"TestNodeCompatSimulation",

		// Restarts in real time, on nodes of their own.
		"TestNodeCompatBystander_Restarts",
		"TestNodeCompatThePageStaysTrue",
	}
}

// anyOf returns the value of -run or -skip that matches exactly these tests.
func anyOf(tests []string) string { return "^(" + strings.Join(tests, "|") + ")$" }
