package mask

// holdsVariables reports whether the member of an object that is about to be read has variables of a flow. named reports that the
// object has a name or a scope, as a variable and a step of a history have. A list of variables is a list of such objects.
func (p *pass) holdsVariables(member []byte, named bool) bool {
	switch string(member) {
	case "value":
		return named
	case "variables":
		return p.at < len(p.in) && p.in[p.at] != '['
	case "decisionOutput", "outputValue", "customHeaders":
		return true
	}
	return false
}

// hidesNumber reports whether a JSON number is hidden. In an unlisted variable, one that is long enough for an account is.
func (p *pass) hidesNumber(word []byte, t treatment) bool {
	const shortestAccount = 7
	if t != unlisted || !p.inVariables {
		return t == hide
	}
	digits := 0
	for digits < len(word) && isDigit(word[digits]) {
		digits++
	}
	return digits >= shortestAccount && !isKey(word[:digits])
}
