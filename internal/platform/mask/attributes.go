package mask

import (
	"bytes"
	"encoding/hex"
)

// isAttributes reports whether a field has a payment's attributes, whose keys are a caller's free text as much as their values.
func isAttributes(name []byte) bool {
	return string(name) == "attributes" || string(name) == "metadata" || string(name) == "extensionList"
}

// attributes hides the rest of an object, with the keys of its strings. Any other key is structure, such as FSPIOP's extension.
func (p *pass) attributes() bool {
	if p.next('}') {
		return true
	}
	for {
		p.space()
		start := p.at
		key, ok := p.text()
		end := p.at
		if !ok || !p.next(':') {
			return false
		}
		if p.space(); p.atString() {
			value := p.at
			p.at = end
			p.hideKey(start, key)
			p.at = value
		}
		if !p.value(hide) {
			return false
		}
		if !p.next(',') {
			return p.next('}')
		}
	}
}

// hideKey keeps apart the keys that differ only in case or signs, because stores reject an object that has a key twice.
func (p *pass) hideKey(start int, key []byte) {
	if !bytes.HasPrefix(key, []byte(pseudonymPrefix)) {
		p.replace(start, quote(p.masker.appendPseudonym(nil, hex.AppendEncode(nil, key))))
	}
}
