// Package timerslack raises the Linux timer slack of the process that imports it from 50 µs to 300 µs, unless it was set otherwise.
//
// The Go runtime's monitor thread sleeps for 20 µs at a time whenever a timer is due or a system call blocks. A node does both all the
// time, and on a virtual machine those wake-ups cost a seventh of its CPU. The slack coalesces them; timers fire at most that much later.
package timerslack
