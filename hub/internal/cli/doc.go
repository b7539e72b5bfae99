// Package cli is the payhub command line: it assembles the command tree, runs one command and returns its exit code.
//
// Only what concerns the whole tree belongs here: the global flags, the help, the manual pages and the version. A command belongs in
// the package of its subject (payments, instances, develop, nodes or backups), and what several of them share belongs in kit.
// Payment and engine logic belongs in none of them: a command reads its flags, calls a server or another package, and prints the result.
//
// The tests of all commands are here, because they run whole command lines and so share one test binary.
package cli
