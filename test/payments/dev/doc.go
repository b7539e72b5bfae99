// Package dev runs payhub on free ports and a data folder of its own, for tests that use only its surface: command line, HTTP,
// gRPC, exit code and log. Inside hubtest.Test the hub runs in the test's process on a fake clock; elsewhere it is the binary.
package dev
