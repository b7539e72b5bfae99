// Command payhub is the payment hub: the server, and the commands to use and operate it.
package main

import "github.com/payhub/payhub/hub"

func main() { hub.Main() }
