//go:build slow

package production

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
)

// 127.0.0.2 stands for a container's own interface, because a listener on 127.0.0.1 does not serve it either.
func TestAPublishedPortReachesOnlyTheDemo(t *testing.T) {
	s, port := newSite(t, 1), consecutivePorts(t, 3)
	const listen = "--http-listen 127.0.0.1:%d --grpc-listen 127.0.0.1:%d --management-listen 127.0.0.1:%d"
	command := "payhub dev --publish " + fmt.Sprintf(listen, port, port+1, port+2)
	if _, err := s.try("", "timeout 60 "+command); err == nil || !strings.Contains(err.Error(), "needs --demo") {
		t.Fatalf("without --demo: %v", err)
	}
	must(t, os.WriteFile(s.dir+"/start.sh", []byte("#!/bin/sh\nexec "+command+" --demo >&2\n"), 0o700))
	s.launch(0)
	s.until("", "cat "+s.log(0), fmt.Sprintf("Open http://127.0.0.1:%d/console/", port))

	for host, isServed := range map[string]bool{"127.0.0.1:8080": true, "other.example": false} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, fmt.Sprintf("http://127.0.0.2:%d/sim/demo", port), nil)
		must(t, err)
		request.Host, request.Close = host, true
		response, err := new(http.Transport).RoundTrip(request)
		must(t, err)
		must(t, response.Body.Close())
		if (response.StatusCode == http.StatusOK) != isServed {
			t.Errorf("the host %s gets %s", host, response.Status)
		}
	}
	for _, other := range []int{port + 1, port + 2} {
		if conn, err := net.Dial("tcp", fmt.Sprint("127.0.0.2:", other)); err == nil {
			t.Errorf("the port %d is published too", other)
			must(t, conn.Close())
		}
	}
}
