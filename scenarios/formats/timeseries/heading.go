package timeseries

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// A MeasuredQuantity identifies what a column measures, such as incoming traffic or consumer lag.
type MeasuredQuantity uint8

// The quantities that a column heading can name.
const (
	UnknownQuantity   MeasuredQuantity = iota // the heading does not indicate what the column measures
	IngressTraffic                            // data that producers write
	EgressTraffic                             // data that consumers read, and other traffic leaving a broker
	ConsumerLag                               // records that consumers have yet to read
	ConsumerGroupSize                         // size of a consumer group
	OtherQuantity                             // anything else, such as CPU usage, errors or deployments
)

// A Unit is the base unit of a column's values.
type Unit uint8

// Values of Unit.
const (
	Records Unit = iota // records, or any other countable item
	Bytes
	Seconds
)

// A HeadingInfo describes how to interpret the numbers under a column heading. All code that reads
// tables relies on it, so that headings are interpreted in one place.
type HeadingInfo struct {
	Quantity       MeasuredQuantity
	Unit           Unit
	UnitMultiplier float64       // factor that converts the column's values to base units, such as 1000 for "k/s"
	RatePeriod     time.Duration // time base of a rate, such as a minute for "messages/min"; 0 if none
	// the heading has a word such as "count", so each value may be a total for its row's period rather than a rate
	MayBePerRowCount bool
	// IsCumulativeCounter is true for a counter that grows from the start of a process, such as "…_total".
	IsCumulativeCounter bool
	// Note explains a non-obvious interpretation of the numbers, and Warning points out that they
	// may mean something else. Both may be empty.
	Note, Warning string
	// Err is set if the numbers cannot be interpreted without guessing. It describes how to correct
	// the heading.
	Err error
}

// baseUnitFactor returns the factor that converts a value to records, bytes or seconds, per second
// if it is a rate.
func (h HeadingInfo) baseUnitFactor() float64 {
	if h.RatePeriod == 0 {
		return h.UnitMultiplier
	}
	return h.UnitMultiplier / h.RatePeriod.Seconds()
}

// ParseHeading infers from a column's heading which quantity the column measures, its unit and its
// rate period.
func ParseHeading(heading string) HeadingInfo {
	name, fn := parseSeriesName(heading)
	words := splitWords(name)
	h := HeadingInfo{Quantity: quantityNamedBy(words), UnitMultiplier: 1}
	if unrecognized := h.parseRatePeriod(words); unrecognized != "" {
		h.Warning = fmt.Sprintf(
			"%q has the unknown time unit %q and is read as records per second; use a unit such as records/min",
			heading, unrecognized,
		)
	}
	h.parseUnit(words)
	switch {
	case fn.period > 0:
		h.RatePeriod = fn.period
		h.UnitMultiplier = h.UnitMultiplier * fn.scaleFactor
	case isCounterName(name, words):
		h.IsCumulativeCounter = true
		h.RatePeriod = 0
		h.Warning = ""
	}
	h.MayBePerRowCount = h.RatePeriod == 0 && !h.IsCumulativeCounter && h.Unit == Records && hasWord(words, countWords)
	if h.Quantity == UnknownQuantity && h.RatePeriod > 0 {
		h.Quantity = IngressTraffic
	}
	return h
}

// A promQLRateFunction describes a PromQL function applied to a counter: the increase over a period,
// scaled by a factor.
type promQLRateFunction struct {
	// period over which the counter's increase is measured; 0 if the query has no rate function
	period      time.Duration
	scaleFactor float64
}

var (
	labelSelectorRegex = regex.Lazy(`\{[^{}]*\}`)
	rangeSelectorRegex = regex.Lazy(`\[(\d+)([smhd])[^\]]*\]`)
	rateFunctionRegex  = regex.Lazy(`\b(i?rate|deriv|increase)\(`)
	scaleFactorRegex   = regex.Lazy(`([*/]) *(\d+)`)
)

// parseSeriesName returns a series name without its labels, and the rate function applied to it, if
// any.
func parseSeriesName(heading string) (name string, fn promQLRateFunction) {
	if !strings.ContainsAny(heading, "{(") {
		return heading, fn
	}
	name = labelSelectorRegex().ReplaceAllString(heading, " ")
	window := rangeSelectorRegex().FindStringSubmatch(name)
	name = rangeSelectorRegex().ReplaceAllString(name, " ")
	switch call := rateFunctionRegex().FindStringSubmatch(name); {
	case call == nil:
		return name, fn
	case call[1] != "increase":
		fn.period = time.Second
	case window != nil:
		unit, _ := parseTimeUnit(strings.Replace(window[2], "m", "min", 1))
		fn.period = time.Duration(parseDigits(window[1])) * unit
	}
	fn.scaleFactor = 1
	// Undo constant factors in the query, such as "* 60", which turns a per-second rate into a per-minute rate.
	for _, operation := range scaleFactorRegex().FindAllStringSubmatch(name, -1) {
		n := float64(max(1, parseDigits(operation[2])))
		if operation[1] == "*" {
			fn.scaleFactor /= n
		} else {
			fn.scaleFactor *= n
		}
	}
	return name, fn
}

// parseRatePeriod sets the rate period from words such as "per minute", "/5 min", "pro Stunde" and
// "rpm".
//
// It returns any text that may be a period but is not recognized, such as "per shift", or "5 min"
// without "per".
func (h *HeadingInfo) parseRatePeriod(words []headingWord) (unrecognized string) {
	for i, w := range words {
		if d, ok := parseRateAbbreviation(w); ok {
			h.RatePeriod = d
			return ""
		}
		strength := likelihoodOfMeaningPer(w.normalized)
		if strength == 0 || i+1 == len(words) {
			continue
		}
		n, unit := parsePeriodWords(words[i+1:])
		// Ignore units below a millisecond, because "us" in a heading is more likely a region than microseconds.
		if d, ok := parseTimeUnit(unit); ok && d >= time.Millisecond {
			h.RatePeriod = time.Duration(n) * d
			return ""
		}
		if unit == "m" {
			h.Err = errors.New("has the ambiguous unit /m; write /min for minutes")
			return ""
		}
		if strength > 1 && unrecognized == "" && !isOneOf(unit, labelWords) &&
			(w.normalized != "/" || (i > 0 && isRecordNoun(words[i-1].normalized))) {
			unrecognized = strings.TrimSpace(w.original + " " + unit)
		}
	}
	if unrecognized == "" && h.Quantity == IngressTraffic && !hasWord(words, aggregationWords) {
		return h.parseCountPeriod(words)
	}
	return unrecognized
}

// parseCountPeriod sets the rate period from adjectives such as "hourly" in "hourly messages". It
// returns a bare duration, such as "5 min" in "messages (5 min)", as unrecognized, because that may
// be an averaging window rather than a rate period.
func (h *HeadingInfo) parseCountPeriod(words []headingWord) (unrecognized string) {
	for i, w := range words {
		switch w.normalized {
		case "minutely", "minutlich", "minutliche":
			h.RatePeriod = time.Minute
		case "hourly", "stundlich", "stundliche":
			h.RatePeriod = time.Hour
		case "daily", "taglich", "tagliche":
			h.RatePeriod = day
		}
		if i > 0 && startsWithDigit(words[i-1].normalized) {
			if _, ok := parseTimeUnit(w.normalized); ok || w.normalized == "m" {
				unrecognized = words[i-1].original + " " + w.original
			}
		}
	}
	return unrecognized
}

// aggregationWords denote an aggregate such as a mean or a maximum. A duration in a heading with such a
// word is the aggregation window, not the period of a rate.
const aggregationWords = "rate rates avg average averages mean median max peak ewma mittel " +
	"mittelwert durchschnitt moyenne media promedio gemiddelde srednia"

// parsePeriodWords parses a period such as "5 min", "the minute" or "sec" into a count and a unit.
func parsePeriodWords(words []headingWord) (n int, unit string) {
	n = 1
	for _, w := range words {
		switch {
		case isOneOf(w.normalized, "the la le l el il der die de last einer"):
		case startsWithDigit(w.normalized):
			n = max(1, parseDigits(w.normalized))
		default:
			return n, w.normalized
		}
	}
	return n, ""
}

// likelihoodOfMeaningPer returns 2 for a word that means "per", 1 for a word that may mean it, and 0
// otherwise.
func likelihoodOfMeaningPer(normalized string) int {
	switch normalized {
	case "/", "per", "pro", "par", "por":
		return 2
	case "a", "an", "al", "all", "alla", "ao", "je", "na", "every", "each", "alle", "jede", "chaque", "cada", "ogni",
		"elke", "co", "za", "в", "за":
		return 1
	}
	return 0
}

// A wordContext holds the neighbors of a word in a heading.
type wordContext struct {
	previousWord, nextWord string
	inBrackets             bool // the word is alone in parentheses or square brackets
}

func wordContextAt(words []headingWord, i int) wordContext {
	var neighbors wordContext
	if i > 0 {
		neighbors.previousWord = words[i-1].normalized
	}
	if i+1 < len(words) {
		neighbors.nextWord = words[i+1].normalized
	}
	neighbors.inBrackets = (neighbors.previousWord == "(" || neighbors.previousWord == "[") &&
		(neighbors.nextWord == ")" || neighbors.nextWord == "]")
	return neighbors
}

// parseUnit sets the unit and its multiplier from the words of a heading.
func (h *HeadingInfo) parseUnit(words []headingWord) {
	for i, w := range words {
		neighbors := wordContextAt(words, i)
		bytes, isAmbiguous, ok := parseDataUnit(w.original)
		switch d, isTime := parseTimeUnit(w.normalized); {
		case ok && isMeantAsDataUnit(w, neighbors, h.RatePeriod > 0):
			h.Unit = Bytes
			h.UnitMultiplier = h.UnitMultiplier * bytes
			if isAmbiguous {
				prefix := strings.ToUpper(w.original[:1])
				h.Err = fmt.Errorf("has the unit %s, which could mean bits or bytes; write %sB/s or %sbit/s",
					w.original, prefix, prefix)
			}
		case isTime && h.Quantity == ConsumerLag && h.RatePeriod == 0 &&
			(neighbors.inBrackets || neighbors.nextWord == ""):
			h.Unit = Seconds
			h.UnitMultiplier = d.Seconds()
		default:
			h.UnitMultiplier *= multiplierOf(w, neighbors, h.RatePeriod > 0)
		}
	}
}

// multiplierOf returns the multiplier that a word denotes, as in "k msgs", "kmsgs", "(x1000)" and
// Grafana's "1.2B msg/s". It returns 1 for any other word.
func multiplierOf(w headingWord, neighbors wordContext, isRate bool) float64 {
	factor := valueOfMagnitudeWord(w.normalized)
	// A single letter is a prefix before a word for records, or at the start of a rate's unit, as in "(K c/s)".
	isPrefix := isRecordNoun(neighbors.nextWord) ||
		(isRate && (neighbors.previousWord == "(" || neighbors.previousWord == "["))
	switch {
	case factor > 0 &&
		likelihoodOfMeaningPer(neighbors.previousWord) == 0 && (len(w.normalized) > 1 || neighbors.inBrackets ||
		likelihoodOfMeaningPer(neighbors.nextWord) > 1 || isPrefix || neighbors.nextWord == "hz"):
		return factor
	case strings.HasPrefix(w.normalized, "k") && isRecordNoun(w.normalized[1:]):
		return 1e3
	case w.original == "B" && isPrefix:
		return 1e9
	case w.original == "T" && isPrefix:
		return 1e12
	case (w.normalized == "1000" || w.normalized == "000" || w.normalized == "1000000") &&
		(neighbors.inBrackets || slices.Contains([]string{"x", "×", "*", "in"}, neighbors.previousWord)):
		return float64(max(1000, parseDigits(w.normalized)))
	}
	return 1
}

// isMeantAsDataUnit reports whether a word that looks like a data unit is used as one. "GB" may be
// a country, "go" a verb, and "1 KB" a record size.
func isMeantAsDataUnit(w headingWord, neighbors wordContext, isRate bool) bool {
	isInUnitPosition := neighbors.inBrackets || likelihoodOfMeaningPer(neighbors.nextWord) > 1
	switch {
	case w.normalized == "bytes" && (neighbors.nextWord == "in" || neighbors.nextWord == "out"):
		// A number before Kafka's metric is a broker ID.
		return true
	case startsWithDigit(neighbors.previousWord):
		return false
	case len(w.original) > 3:
		// Accept long unit names, such as "bytes" or "kbit", in any position, because they have no other meaning.
		return true
	case len(w.original) == 1 || strings.HasSuffix(w.original, "o"):
		return isInUnitPosition
	}
	return isInUnitPosition || isRate
}

var counterNameRegex = regex.Lazy(`per_?sec.*count$|water[ _]?mark`)

// isCounterName reports whether a name denotes a value that only increases: a Prometheus counter, a
// log end offset, or the Count attribute that a Kafka meter has next to its rates (Yammer's
// MeterMBean).
func isCounterName(name string, words []headingWord) bool {
	normalized := strings.ToLower(strings.TrimRight(name, " )"))
	if strings.HasSuffix(normalized, "_total") ||
		counterNameRegex().MatchString(normalized) {
		return true
	}
	return hasWord(words, "counter zahler zahlerstand compteur contador contatore licznik cumulative kumuliert "+
		"cumule acumulado offset offsets")
}

// quantityNamedBy returns the quantity that the words of a heading name. If they name several, it
// returns the one with the highest priority.
func quantityNamedBy(words []headingWord) MeasuredQuantity {
	for _, quantity := range []MeasuredQuantity{
		ConsumerLag, OtherQuantity, EgressTraffic, ConsumerGroupSize, IngressTraffic,
	} {
		if hasWord(words, quantityWords[quantity]) {
			return quantity
		}
	}
	return UnknownQuantity
}

// quantityWords holds the heading words that name each quantity, in the languages that parseTimeUnit supports.
var quantityWords = [...]string{
	ConsumerLag: "lag lags backlog behind delay ruckstand verzug retard retraso atraso ritardo achterstand opoznienie",
	OtherQuantity: "% cpu memory heap disk latency error errors failed failures fehler erreurs errores " +
		"errori flag deploy deploys temperature percent commits polls rebalances",
	EgressTraffic: "out outgoing read reads consumed fetched sent delivered gelesen ausgehend ausgehende " +
		"lus sortant salida leidos uscita letti saida lidos uit gelezen wyjscie odczytane",
	ConsumerGroupSize: "member members consumers pods replicas instances mitglieder konsumenten " +
		"consommateurs membres miembros consumidores membri consumatori membros leden czlonkowie",
	IngressTraffic: "in incoming produced written ingested traffic throughput load rate rates eingehend " +
		"eingehende verkehr durchsatz last " +
		//nolint:misspell // these words are French
		"entrant entrants debit trafic entrantes trafico traffico verkeer ruch " +
		"message messages msg msgs record records rec recs event events evt evts request requests req reqs ops " +
		"rows nachricht nachrichten datensatze ereignisse " +
		"enregistrements evenements mensajes registros eventos messaggi eventi mensagens berichten " +
		"gebeurtenissen wiadomosci komunikaty rekordy zdarzenia",
}

func isRecordNoun(normalized string) bool {
	return valueOfMagnitudeWord(normalized) > 0 ||
		(normalized != "in" && isOneOf(normalized, quantityWords[IngressTraffic]))
}

// labelWords name something by which a metric can be broken down, such as a topic, partition or broker.
// In "messages per topic", such a word follows "per" but is not a time unit.
const labelWords = "topic topics partition partitions broker brokers node host server client " +
	"consumer producer member group cluster region instance thema knoten noeud nodo wezel in out"

// countWords denote a count, which may be a per-row total.
const countWords = "count counts number sum anzahl nombre numero aantal liczba"
