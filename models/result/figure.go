package result

import (
	"fmt"
	"math"
	"strconv"
)

// A Figure is a value in base units (seconds, bytes, records, ratios 0..1); NaN,
// which is null in JSON, where there is none. An infinite one is null as well.
type Figure float64

// MarshalJSON writes the shortest decimal that reads back as n.
func (n Figure) MarshalJSON() ([]byte, error) {
	return appendFigure(nil, float64(n)), nil
}

// UnmarshalJSON reads a number, or NaN for null.
func (n *Figure) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		*n = Figure(math.NaN())
		return nil
	}
	v, err := strconv.ParseFloat(string(text), 64)
	if err != nil {
		return fmt.Errorf("%s is not a number", text)
	}
	*n = Figure(v)
	return nil
}

// Known reports whether there is a number.
func (n Figure) Known() bool { return !math.IsNaN(float64(n)) }

// NoFigure is no number.
func NoFigure() Figure { return Figure(math.NaN()) }
