//go:build !linux

package server

func adviseHugePages() {}
