// Package freeport finds ports for servers of tests and rehearsals that have to be told their port before they start, or that must find
// it again after a restart.
//
// Listening on port 0 and closing is not enough for them: until the server binds that port, the kernel may give it to any other listener
// or outgoing connection. The ports given here lie below the kernel's own range, and each process draws from blocks that it has reserved.
package freeport

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
)

// The range ends below payhub's default ports (26500) and those that kernels hand out (from 32768 on Linux).
const (
	firstPort = 12_000
	blocks    = 140
	blockSize = 100
)

var reserved struct {
	sync.Mutex
	guards    []net.Listener // each on the first port of a block, until the process ends: that keeps other processes out of it
	next, end int            // what is left of the latest block
}

// Port gives a port that nobody listens on at loopback, for TCP or UDP, and that no running process has been given by this package. It
// fails when all blocks are reserved.
func Port() (int, error) {
	reserved.Lock()
	defer reserved.Unlock()
	for {
		if reserved.next == reserved.end {
			if err := reserveBlock(); err != nil {
				return 0, err
			}
		}
		port := reserved.next
		reserved.next++
		if free(port) {
			return port, nil
		}
	}
}

// Address gives host:port with a port from Port.
func Address(host string) (string, error) {
	port, err := Port()
	if err != nil {
		return "", err
	}
	return net.JoinHostPort(host, strconv.Itoa(port)), nil
}

// reserveBlock tries the blocks in a random order, so that a process seldom gets the ports of one that has just ended.
func reserveBlock() (err error) {
	for _, block := range rand.Perm(blocks) {
		first := firstPort + block*blockSize
		var guard net.Listener
		if guard, err = net.Listen("tcp", loopback(first)); err == nil {
			reserved.guards = append(reserved.guards, guard)
			reserved.next, reserved.end = first+1, first+blockSize
			return nil
		}
	}
	return fmt.Errorf("no block of ports between %d and %d is free: %w", firstPort, firstPort+blocks*blockSize, err)
}

func free(port int) bool {
	tcp, err := net.Listen("tcp", loopback(port))
	if err != nil {
		return false
	}
	defer tcp.Close()
	udp, err := net.ListenPacket("udp", loopback(port))
	if err != nil {
		return false
	}
	defer udp.Close()
	return true
}

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }
