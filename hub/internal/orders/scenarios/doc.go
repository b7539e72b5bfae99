// Package scenarios tests the packages of orders on whole hubs. In their own folders, these tests would make Go compile most of the hub
// again for each package.
//
// Most are about messages that correlate with nothing: one test for each row of the list of such cases that payment hubs know (N1 to
// N15), judged by what both ledgers say in the end. Where plain publishing, with a TTL of 30 s or less, loses the money, a contrast
// shows it.
package scenarios
