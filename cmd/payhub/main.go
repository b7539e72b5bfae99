// Command payhub is the payment hub: the server, and the commands to use and operate it.
package main

import "github.com/payhub/payhub/internal/cli"

// version is set by the linker.
var version = "unknown"

func main() { cli.Main(version) }
