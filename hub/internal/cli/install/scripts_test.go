package install

import (
	"regexp"
	"testing"
)

// test/production runs the scripts of the other targets against real nodes.
func TestTheAuditStreamIsVerifiedAtEachPod(t *testing.T) {
	const forward = `case $3 in get) echo 2 ;; *) echo "Forwarding from 127.0.0.1:1${4#payhub-} -> 9600"; exec sleep 600 ;; esac; exit`
	const want = `^payhub audit verify .* --fetch \S+ --management-address 127.0.0.1:10 --management-address 127.0.0.1:11\n$`
	out, err := written(t, optionsFor(t, Helm)).run(t, map[string]string{"kubectl": forward}, "verify-audit.sh")
	if err != nil || !regexp.MustCompile(want).MatchString(out) {
		t.Errorf("%v\n%s", err, out)
	}
}
