// Package kit holds what the command packages share: the App with its terminal and global flags, the gRPC and HTTP clients,
// operator actions, flag validation, output and errors. It imports none of the command packages.
package kit
