// Command payhub is the payment hub: the server, and the commands to use and operate it.
package main

import (
	"github.com/payhub/payhub/hub"
	_ "github.com/payhub/payhub/internal/platform/timerslack" // here and not in hub, because it changes the whole process
)

func main() { hub.Main() }
