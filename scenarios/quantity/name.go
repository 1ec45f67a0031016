package quantity

import (
	"errors"
	"fmt"
	"strconv"
)

// DecodeName validates a name against Kafka's rules for topic names
// (clients/.../internals/Topic.java): only LEGAL_CHARS, at most 249 characters, and neither "." nor
// "..".
func DecodeName(text string) (string, error) {
	const maxLength = 249
	switch {
	case text == "" || text == "." || text == "..":
		return "", errors.New("is not a valid name; use letters, digits, '.', '_' and '-'")
	case len(text) > maxLength:
		return "", fmt.Errorf("has %d characters; the maximum for a name is %d", len(text), maxLength)
	}
	for _, c := range text {
		if !IsNameRune(c) {
			return "", fmt.Errorf("contains %q; a name may contain only letters, digits, '.', '_' and '-'", string(c))
		}
	}
	return text, nil
}

// IsNameRune reports whether Kafka allows c in a topic name.
func IsNameRune(c rune) bool {
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' ||
		c == '-'
}

// Quote quotes text for a message and truncates it if it is long. A plain number is not quoted.
func Quote(text string) string {
	const maxRunes = 60
	if runes := []rune(text); len(runes) > maxRunes {
		text = string(runes[:maxRunes]) + "…"
	}
	if IsNumber(text) {
		return text
	}
	return strconv.Quote(text)
}

// QuoteName returns a valid name unchanged and quotes any other text, for use in a message.
func QuoteName(text string) string {
	if _, err := DecodeName(text); err != nil {
		return Quote(text)
	}
	return text
}
