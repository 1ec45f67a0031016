package parse

import (
	"errors"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// parseLoad reads what a producer offers, in records a second: 2000/s, or 60 MB/s of
// records that have this size on average. Without a size, whose problem is reported where
// it stands, bytes cannot be told in records.
func parseLoad(text string, record unit.Bytes) (float64, error) {
	if !inBytes(text) {
		return quantity.DecodeRate(text)
	}
	value, err := quantity.DecodeByteRate(text)
	switch {
	case err != nil:
		return 0, err
	case record == 0:
		return 0, errFollows
	case value/float64(record) > quantity.MaxRate:
		return 0, errors.New("is more than 1e9 records a second; write less, or larger records")
	}
	return value / float64(record), nil
}

// inBytes tells 60 MB/s from 60M/s.
func inBytes(text string) bool {
	_, rest := quantity.CutNumber(strings.TrimSpace(text))
	unitName, _, _ := strings.Cut(rest, "/")
	return strings.HasSuffix(strings.ToLower(strings.TrimSpace(unitName)), "b")
}

// loadForm is a rate in records or in bytes a second.
func loadForm(dst *value[unit.Rate], record unit.Bytes) form {
	both := quantity.RateKind()
	both.Pattern = "(" + both.Pattern + "|" + quantity.ByteRateKind().Pattern + ")"
	return scalar(dst, func(text string) (unit.Rate, error) {
		v, err := parseLoad(text, record)
		return unit.Rate(v), err
	}, quantitySchema(both))
}
