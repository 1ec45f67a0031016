package guess

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// The plausible ranges of guesses are judgement calls, and docs/planning.md states them.
const (
	usualFactor       = 10
	clusterSizeFactor = 2
	// slowProcessing is always plausible, because importers guess a time at which the group keeps up.
	slowProcessing = 10 * time.Millisecond
)

var (
	sections = []string{"cluster", "clusters", "topics", "producers", "consumers", "users"}
	// fixedKeys may have a number as their value, but it is not an amount of load or capacity.
	fixedKeys = []string{
		"name", "group", "topic", "kafka", "client_version", "acks", "rack", "racks", "zones", "controllers",
		"min.insync.replicas", "phase",
	}
	// ratioKeys accept fractions, even if the guess is a whole number.
	ratioKeys = []string{"compression_ratio", "peak_to_trough", "skew", "factor", "weekend", "speed"}
)

// A Value is a positive number in a file that is marked as a guess.
type Value struct {
	scenario.Guess

	// RateLine is the line with the rate of the value's producer, including its comment, or "".
	RateLine string

	file   int
	kind   string // the path without the names of list entries
	node   *yamltree.Node
	number float64
	unit   string
}

// newValue reports false if the guess is not an amount. lines is the text of the file.
func newValue(g *parse.MarkedGuess, file int, lines []string) (Value, bool) {
	v := Value{Guess: g.Guess, file: file, kind: g.Keys, node: g.Entry.Value}
	if rate := g.Owner.Get("rate"); rate != nil && strings.HasPrefix(g.Keys, "producers.") {
		v.RateLine = lines[rate.Line-1]
	}
	text := quantity.StripThousandsSeparators(v.node.Text)
	digits, _ := quantity.CutLeadingNumber(text)
	number, err := strconv.ParseFloat(digits, 64)
	v.number = number
	v.unit = text[len(digits):]
	return v, err == nil && number > 0 && !slices.Contains(fixedKeys, v.Key())
}

// plausibleFactors returns the lowest and the highest multiple of the guess that the real value may be.
func (v *Value) plausibleFactors() (low, high float64) {
	switch v.kind {
	case "cluster.brokers", "clusters.brokers", "topics.replication_factor":
		return 1.0 / clusterSizeFactor, clusterSizeFactor
	case "producers.compression_ratio":
		return max(1.0/usualFactor, min(1, 1/v.number)), usualFactor
	case "consumers.processing", "consumers.processing.time":
		if d, err := quantity.ParseDuration(v.node.Text); err == nil && d > 0 {
			return 1.0 / usualFactor, max(usualFactor, slowProcessing.Seconds()/d.Seconds())
		}
	}
	return 1.0 / usualFactor, usualFactor
}

// scale returns a multiple of the value as a scenario accepts it, with three significant digits. The
// result stays within the plausible range.
func (v *Value) scale(factor float64) string {
	low, high := v.plausibleFactors()
	factor = min(high, max(low, factor))
	round := func(x float64) float64 { return format.RoundSignificant(x*factor, 3) }
	whole := func(x float64) string { return format.Decimal(max(1, math.Round(round(x)))) }
	if v.unit == "" && v.number == math.Trunc(v.number) && !slices.Contains(ratioKeys, v.Key()) {
		return whole(v.number)
	}
	if size, err := quantity.ParseSize(v.node.Text); err == nil && v.unit != "" {
		return whole(float64(size)) + " B"
	}
	return format.Decimal(round(v.number)) + v.unit
}

// describe formats a multiple of the value for people.
func (v *Value) describe(factor float64) string {
	text := v.scale(factor)
	if size, err := quantity.ParseSize(text); err == nil && v.unit != "" {
		if size >= 1e9 {
			return format.DiskSize(float64(size))
		}
		return format.Bytes(float64(size))
	}
	if v.unit == "" && strings.HasSuffix(v.Key(), ".ms") {
		return text + " (" + format.RoundedSeconds(v.number*factor/1000) + ")"
	}
	return text
}
