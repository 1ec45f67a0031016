package quantity

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// ParseDuration reads a duration such as 3 d or 1 h 30 min. The error quotes the text.
func ParseDuration(text string) (time.Duration, error) {
	v, err := DecodeDuration(text)
	if err != nil {
		return 0, fmt.Errorf("%q %w", text, err)
	}
	return v, nil
}

// ParseSize reads an amount of data such as 64 KiB or 2.5 TB. The error quotes the text.
func ParseSize(text string) (unit.Bytes, error) {
	v, err := DecodeBytes(text)
	if err != nil {
		return 0, fmt.Errorf("%q %w", text, err)
	}
	return unit.Bytes(v), nil
}

// ParseThroughput reads a rate in bytes per second, such as 200 MB/s. The error quotes the text.
func ParseThroughput(text string) (unit.ByteRate, error) {
	v, err := DecodeByteRate(text)
	if err != nil {
		return 0, fmt.Errorf("%q %w", text, err)
	}
	return unit.ByteRate(v), nil
}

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
