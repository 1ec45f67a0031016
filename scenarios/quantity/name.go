package quantity

import (
	"errors"
	"fmt"
)

// DecodeName holds names to what Kafka allows in a topic's
// (clients/.../internals/Topic.java: LEGAL_CHARS, at most 249, not . and ..).
func DecodeName(text string) (string, error) {
	const most = 249
	switch {
	case text == "" || text == "." || text == "..":
		return "", errors.New("is not a name; write letters, digits, '.', '_' and '-'")
	case len(text) > most:
		return "", fmt.Errorf("has %d characters; a name has at most %d", len(text), most)
	}
	for _, c := range text {
		if !IsNameRune(c) {
			return "", fmt.Errorf("has %q in it; a name has only letters, digits, '.', '_' and '-'", string(c))
		}
	}
	return text, nil
}

// IsNameRune reports whether Kafka allows c in a topic name.
func IsNameRune(c rune) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '.' || c == '_' || c == '-'
}
