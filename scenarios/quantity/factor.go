package quantity

import (
	"errors"
	"strings"
)

// The range of a factor for a scenario's traffic.
const (
	MinFactor = 0.001
	MaxFactor = 1000
)

// ParseFactor parses a multiple, such as 3x or 1.5.
func ParseFactor(text string) (float64, error) {
	number, rest := CutLeadingNumber(strings.TrimSpace(text))
	factor, err := DecodeNumber(number)
	if suffix := strings.ToLower(strings.TrimSpace(rest)); err != nil ||
		(suffix != "" && suffix != "x" && suffix != "×") {
		return 0, errors.New("is not a multiple")
	}
	if factor < MinFactor || factor > MaxFactor {
		return 0, errors.New("is out of range")
	}
	return factor, nil
}
