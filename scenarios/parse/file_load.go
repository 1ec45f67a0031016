package parse

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// parseRecordRate parses a rate such as 2000/s or 60 MB/s and returns records per second. A rate in
// bytes is divided by meanRecordSize. If meanRecordSize is 0, a rate in bytes returns
// errAlreadyReported, because the invalid record size gets its own error.
func parseRecordRate(text string, meanRecordSize unit.Bytes) (float64, error) {
	if looksLikeFileName(text) {
		return 0, fmt.Errorf("looks like a file name; to read the rate from a file, write {shape: trace, file: %s}",
			scenariotree.FormatScalar(text, false))
	}
	if !isByteRate(text) {
		return quantity.DecodeRate(text)
	}
	value, err := quantity.DecodeByteRate(text)
	switch {
	case err != nil:
		return 0, err
	case meanRecordSize == 0:
		return 0, errAlreadyReported
	case value/float64(meanRecordSize) > quantity.MaxRatePerSecond:
		return 0, errors.New("is more than 1e9 records per second; lower the rate or raise record_size")
	}
	return value / float64(meanRecordSize), nil
}

// looksLikeFileName reports whether text ends with the extension of a traffic export.
func looksLikeFileName(text string) bool {
	return slices.Contains([]string{".csv", ".tsv", ".txt", ".json", ".xlsx"}, strings.ToLower(path.Ext(text)))
}

// isByteRate reports whether a rate is in bytes (60 MB/s) rather than in records (60M/s).
func isByteRate(text string) bool {
	_, rest := quantity.CutLeadingNumber(strings.TrimSpace(text))
	unitName, _, _ := strings.Cut(rest, "/")
	return strings.HasSuffix(strings.ToLower(strings.TrimSpace(unitName)), "b")
}

// recordRateDecoder decodes a rate in records per second or in bytes per second.
func recordRateDecoder(dst *yamlValue[unit.Rate], meanRecordSize unit.Bytes) decoder {
	both := quantity.EventRateDimension
	both.SchemaRegexp = "(" + both.SchemaRegexp + "|" + quantity.ByteRateDimension.SchemaRegexp + ")"
	return scalarDecoder(dst, func(text string) (unit.Rate, error) {
		v, err := parseRecordRate(text, meanRecordSize)
		return unit.Rate(v), err
	}, quantityJSONSchema(both))
}

// peekMeanRecordSize returns the mean record_size in a producer's node, or 0 if it is missing or
// invalid.
func peekMeanRecordSize(producer *node) unit.Bytes {
	size := producer.Use("record_size")
	if size.IsMap() {
		size = size.Use("mean")
	}
	bytes, err := quantity.DecodeBytes(size.TrimmedText())
	if err != nil {
		return 0
	}
	return unit.Bytes(bytes)
}
