package server

import (
	"encoding/base64"
	"fmt"
	"os"
	"strings"

	"github.com/payhub/payhub/hub/internal/config"
)

// gossipKeys decodes gossip.keys, or else the keys in gossip.keyFile.
func gossipKeys(c config.Gossip) (keys [][]byte, err error) {
	texts := c.Keys
	if len(texts) == 0 && c.KeyFile != "" {
		if texts, err = readGossipKeyFile(c.KeyFile); err != nil {
			return nil, fmt.Errorf("gossip.keyFile: %w", err)
		}
	}
	for i, text := range texts {
		key, err := base64.StdEncoding.DecodeString(text)
		if n := len(key); err != nil || n != 16 && n != 24 && n != 32 {
			return nil, fmt.Errorf("gossip key %d is not base64 of 16, 24 or 32 bytes", i+1)
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// readGossipKeyFile rejects a file without keys, which would turn encryption off. A # begins a comment.
func readGossipKeyFile(file string) (texts []string, err error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(content)) {
		line, _, _ = strings.Cut(line, "#")
		texts = append(texts, strings.Fields(line)...)
	}
	if len(texts) == 0 {
		return nil, fmt.Errorf("%s has no key", file)
	}
	return texts, nil
}
