package quantity

import "strconv"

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
