package install

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
)

// RotateAuditKey replaces the audit key, and adds its public half to the earlier ones.
func (f *Folder) RotateAuditKey() (Rotation, error) {
	earlier, err := f.read(auditPublicFile)
	if err != nil {
		return Rotation{}, fmt.Errorf("put %s back, whose keys verify what was signed so far: %w", auditPublicFile, err)
	}
	public, private, err := newSigningKey()
	if err != nil {
		return Rotation{}, err
	}
	// Its name sorts before the nodes' folders, so an interruption leaves no key that cannot be verified.
	files := map[string][]byte{auditPublicFile: slices.Concat(public, earlier)}
	for folder, s := range f.nodes {
		if s.Mask.Key == "" || path.Base(s.Mask.Key) == auditKeyFile {
			return Rotation{}, errors.New("every pseudonym would change: first set mask.key to a copy of the audit key, on all nodes")
		}
		files[path.Join(folder, auditKeyFile)] = private
	}
	return f.apply("audit-key", files, "Replace every copy of audit.pub, which a restore needs too. Then run payhub cluster restart.")
}

// These comments mark the second key of a file, so that a step can be repeated but not skipped.
const newKeyMark, oldKeyMark = "#new", "#old"

// RotateGossipKey takes the step add, use or drop.
func (f *Folder) RotateGossipKey(step string) (Rotation, error) {
	for _, s := range f.nodes {
		if path.Base(s.Gossip.KeyFile) != gossipKeyFile {
			return Rotation{}, errors.New("first move the key from secrets.env into the file gossip.key, and name that in gossip.keyFile")
		}
	}
	text, err := f.read(path.Join(f.nodeFolders()[0], gossipKeyFile))
	if err != nil {
		return Rotation{}, err
	}
	next, err := nextGossipKeys(string(text), step)
	if err != nil {
		return Rotation{}, err
	}
	files := map[string][]byte{}
	for folder := range f.nodes {
		files[path.Join(folder, gossipKeyFile)] = []byte(next)
	}
	return f.apply("gossip-key", files, "Activate the keys with payhub cluster gossip-keys --reload.")
}

func nextGossipKeys(text, step string) (string, error) {
	words := strings.Fields(text)
	var last, due string
	switch {
	case len(words) == 1:
		last, due = "drop", "add"
	case len(words) == 3 && words[2] == newKeyMark:
		last, due = "add", "use"
	case len(words) == 3 && words[2] == oldKeyMark:
		last, due = "use", "drop"
	default:
		return "", errors.New("gossip.key was edited by hand: leave only the key that is in use")
	}
	switch {
	case step == last:
		return text, nil
	case step != due:
		return "", fmt.Errorf("--step is %q, and the next step is %s", step, due)
	case step == "add":
		return fmt.Sprintf("%s\n%s %s\n", words[0], newGossipKey(), newKeyMark), nil
	case step == "use":
		return fmt.Sprintf("%s\n%s %s\n", words[1], words[0], oldKeyMark), nil
	}
	return words[0] + "\n", nil
}
