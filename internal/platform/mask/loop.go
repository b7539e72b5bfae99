package mask

import "bytes"

// atLoopItems reports whether the variables of a PROCESS_EVENT are the items of a loop. Those are named by their positions, so the
// record does not say which field they came from.
func (p *pass) atLoopItems() bool {
	rest, isObject := bytes.CutPrefix(p.in[p.at:], []byte(`{"`))
	name, _, _ := bytes.Cut(rest, []byte(`"`))
	return isObject && len(name) > 0 && len(bytes.Trim(name, "0123456789")) == 0
}
