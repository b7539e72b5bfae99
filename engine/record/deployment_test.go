package record

import (
	"bytes"
	"testing"
)

func TestADeploymentOfProcessesKeepsTheLayoutOfFormat1(t *testing.T) {
	stored := []byte{1, 1, 'x', 1, 'n', 0, 14, 1, 't'}
	var v Deployment
	in, out := NewDecoder(stored), NewEncoder(nil)
	v.Fields(&in)
	v.Fields(&out)
	if in.Err() != nil || v.DeploymentKey != 7 || v.Resources[0].ResourceName != "n" || !bytes.Equal(out.Bytes(), stored) {
		t.Errorf("read %+v (%v), wrote %v", v, in.Err(), out.Bytes())
	}
}
