// Package instances implements the commands that operate the workflow engine: process instances, jobs, user tasks, incidents,
// messages, signals, timers, decisions and deployed resources.
package instances
