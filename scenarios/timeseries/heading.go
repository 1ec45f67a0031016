package timeseries

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// A Subject is the quantity that a column measures.
type Subject uint8

// The subjects that a heading can name.
const (
	UnknownSubject Subject = iota // the heading names no subject
	Ingress                       // data that producers write
	Egress                        // data that consumers read, and other traffic leaving a broker
	Lag                           // records that consumers have yet to read
	Members                       // size of a consumer group
	OtherSubject                  // anything else, such as CPU usage, errors or deployments
)

// A Unit is the base unit of a column's values.
type Unit uint8

// Values of Unit.
const (
	Records Unit = iota // also used for any other countable item
	Bytes
	Seconds
)

// A HeadingInfo describes how to interpret the numbers under a column heading. All code that reads
// tables relies on it, so that headings are interpreted in one place.
type HeadingInfo struct {
	Subject    Subject
	Unit       Unit
	Factor     float64       // multiplier to base units, such as 1000 for "k/s"
	RatePeriod time.Duration // time base of a rate, such as a minute for "messages/min"; 0 if none
	IsCount    bool          // the heading is a word such as "count", so values may be per-row totals
	// IsCumulative is true for a counter that grows from the start of a process, such as "…_total".
	IsCumulative bool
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
		return h.Factor
	}
	return h.Factor / h.RatePeriod.Seconds()
}

// ParseHeading infers the subject, unit and rate period of a column from its heading.
func ParseHeading(heading string) HeadingInfo {
	name, fn := parseSeriesName(heading)
	words := splitWords(name)
	h := HeadingInfo{Subject: subjectOf(words), Factor: 1}
	if unrecognized := h.parseRatePeriod(words); unrecognized != "" {
		h.Warning = fmt.Sprintf("%q has the time %q, which is not understood, and is taken as records a second; write it as in records/min", heading, unrecognized)
	}
	h.parseUnit(words)
	switch {
	case fn.period > 0:
		h.RatePeriod, h.Factor = fn.period, h.Factor*fn.factor
	case isCounterName(name, words):
		h.IsCumulative, h.RatePeriod, h.Warning = true, 0, ""
	}
	h.IsCount = h.RatePeriod == 0 && !h.IsCumulative && h.Unit == Records && slices.ContainsFunc(words, func(w word) bool { return isCountWord(w.normalized) })
	if h.Subject == UnknownSubject && h.RatePeriod > 0 {
		h.Subject = Ingress
	}
	return h
}

// A rateFunction describes a PromQL function applied to a counter: the increase over a period,
// scaled by a factor.
type rateFunction struct {
	period time.Duration // 0 if no function is applied
	factor float64
}

// parseSeriesName returns a series name without its labels, and the rate function applied to it, if
// any.
func parseSeriesName(heading string) (name string, fn rateFunction) {
	if !strings.ContainsAny(heading, "{(") {
		return heading, fn
	}
	name = regexp.MustCompile(`\{[^{}]*\}`).ReplaceAllString(heading, " ")
	rangePattern := regexp.MustCompile(`\[(\d+)([smhd])[^\]]*\]`)
	window := rangePattern.FindStringSubmatch(name)
	name = rangePattern.ReplaceAllString(name, " ")
	switch call := regexp.MustCompile(`\b(i?rate|deriv|increase)\(`).FindStringSubmatch(name); {
	case call == nil:
		return name, fn
	case call[1] != "increase":
		fn.period = time.Second
	case window != nil:
		unit, _ := parseTimeUnit(strings.Replace(window[2], "m", "min", 1))
		fn.period = time.Duration(parseDigits(window[1])) * unit
	}
	fn.factor = 1
	for _, operation := range regexp.MustCompile(`([*/]) *(\d+)`).FindAllStringSubmatch(name, -1) { // "* 60" turns a per-second rate into a per-minute rate
		if n := float64(max(1, parseDigits(operation[2]))); operation[1] == "*" {
			fn.factor /= n
		} else {
			fn.factor *= n
		}
	}
	return name, fn
}

// parseRatePeriod sets the rate period from words such as "per minute", "/5 min", "pro Stunde" and
// "rpm".
//
// It returns any text that may be a period but is not recognized, such as "per shift", or "5 min"
// without "per".
func (h *HeadingInfo) parseRatePeriod(words []word) (unrecognized string) {
	for i, w := range words {
		if d, ok := parseRateAbbreviation(w); ok {
			h.RatePeriod = d
			return ""
		}
		strength := perWordStrength(w.normalized)
		if strength == 0 || i+1 == len(words) {
			continue
		}
		n, unit := parsePeriodWords(words[i+1:])
		if d, ok := parseTimeUnit(unit); ok && d >= time.Millisecond { // "us" is a region, not microseconds
			h.RatePeriod = time.Duration(n) * d
			return ""
		}
		if unit == "m" {
			h.Err = errors.New("has /m; write /min for minutes")
			return ""
		}
		if strength > 1 && unrecognized == "" && !isEntityNoun(unit) && (w.normalized != "/" || i > 0 && isRecordNoun(words[i-1].normalized)) {
			unrecognized = strings.TrimSpace(w.original + " " + unit)
		}
	}
	if unrecognized == "" && h.Subject == Ingress && !slices.ContainsFunc(words, func(w word) bool { return isAverageWord(w.normalized) }) {
		return h.parseCountPeriod(words)
	}
	return unrecognized
}

// parseCountPeriod sets the period over which records were counted from words such as "hourly
// messages". The period in "messages (5 min)" may be an averaging window instead, so it is returned
// as unrecognized.
func (h *HeadingInfo) parseCountPeriod(words []word) (unrecognized string) {
	for i, w := range words {
		switch w.normalized {
		case "minutely", "minutlich", "minutliche":
			h.RatePeriod = time.Minute
		case "hourly", "stundlich", "stundliche":
			h.RatePeriod = time.Hour
		case "daily", "taglich", "tagliche":
			h.RatePeriod = day
		}
		if i > 0 && isDigit(words[i-1].normalized[0]) {
			if _, ok := parseTimeUnit(w.normalized); ok || w.normalized == "m" {
				unrecognized = words[i-1].original + " " + w.original
			}
		}
	}
	return unrecognized
}

// isAverageWord reports whether a word denotes an aggregate such as a mean, whose time window is
// not a rate period.
func isAverageWord(normalized string) bool {
	return slices.Contains(strings.Fields("rate rates avg average averages mean median max peak ewma mittel mittelwert durchschnitt moyenne media promedio gemiddelde srednia"), normalized)
}

// parsePeriodWords parses a period such as "5 min", "the minute" or "sec" into a count and a unit.
func parsePeriodWords(words []word) (n int, unit string) {
	n = 1
	for _, w := range words {
		switch {
		case slices.Contains([]string{"the", "la", "le", "l", "el", "il", "der", "die", "de", "last", "einer"}, w.normalized):
		case isDigit(w.normalized[0]):
			n = max(1, parseDigits(w.normalized))
		default:
			return n, w.normalized
		}
	}
	return n, ""
}

// perWordStrength returns 2 for a word that means "per", 1 for a word that may mean it, and 0
// otherwise.
func perWordStrength(normalized string) int {
	switch normalized {
	case "/", "per", "pro", "par", "por":
		return 2
	case "a", "an", "al", "all", "alla", "ao", "je", "na", "every", "each", "alle", "jede", "chaque", "cada", "ogni", "elke", "co", "za", "в", "за":
		return 1
	}
	return 0
}

// A wordContext holds the neighbors of a word in a heading.
type wordContext struct {
	previous, next string
	inBrackets     bool // the word is alone in parentheses or square brackets
}

func contextOf(words []word, i int) wordContext {
	var s wordContext
	if i > 0 {
		s.previous = words[i-1].normalized
	}
	if i+1 < len(words) {
		s.next = words[i+1].normalized
	}
	s.inBrackets = (s.previous == "(" || s.previous == "[") && (s.next == ")" || s.next == "]")
	return s
}

// parseUnit sets the unit and its multiplier from the words of a heading.
func (h *HeadingInfo) parseUnit(words []word) {
	for i, w := range words {
		s := contextOf(words, i)
		bytes, isAmbiguous, ok := parseDataUnit(w.original)
		switch d, isTime := parseTimeUnit(w.normalized); {
		case ok && isMeantAsDataUnit(w, s, h.RatePeriod > 0):
			h.Unit, h.Factor = Bytes, h.Factor*bytes
			if isAmbiguous {
				prefix := strings.ToUpper(w.original[:1])
				h.Err = fmt.Errorf("has the unit %s, which may be of bits or of bytes; write %sB/s or %sbit/s", w.original, prefix, prefix)
			}
		case isTime && h.Subject == Lag && h.RatePeriod == 0 && (s.inBrackets || s.next == ""):
			h.Unit, h.Factor = Seconds, d.Seconds()
		default:
			h.Factor *= multiplierOf(w, s)
		}
	}
}

// multiplierOf returns the multiplier that a word denotes, as in "k msgs", "kmsgs", "(x1000)" and
// Grafana's "1.2B msg/s". It returns 1 for any other word.
func multiplierOf(w word, s wordContext) float64 {
	factor := magnitudeOf(w.normalized)
	switch {
	case factor > 0 && perWordStrength(s.previous) == 0 && (len(w.normalized) > 1 || s.inBrackets || perWordStrength(s.next) > 1 || isRecordNoun(s.next) || s.next == "hz"):
		return factor
	case strings.HasPrefix(w.normalized, "k") && isRecordNoun(w.normalized[1:]):
		return 1e3
	case w.original == "B" && isRecordNoun(s.next):
		return 1e9
	case w.original == "T" && isRecordNoun(s.next):
		return 1e12
	case (w.normalized == "1000" || w.normalized == "000" || w.normalized == "1000000") && (s.inBrackets || slices.Contains([]string{"x", "×", "*", "in"}, s.previous)):
		return float64(max(1000, parseDigits(w.normalized)))
	}
	return 1
}

// isMeantAsDataUnit reports whether a word that looks like a data unit is used as one. "GB" may be
// a country, "go" a verb, and "1 KB" a record size.
func isMeantAsDataUnit(w word, s wordContext, isRate bool) bool {
	isInUnitPosition := s.inBrackets || perWordStrength(s.next) > 1
	switch {
	case s.previous != "" && isDigit(s.previous[0]):
		return false
	case len(w.original) > 3: // long names such as bytes or kbit are unambiguous
		return true
	case len(w.original) == 1 || strings.HasSuffix(w.original, "o"):
		return isInUnitPosition
	}
	return isInUnitPosition || isRate
}

// isCounterName reports whether a name denotes a value that only increases: a Prometheus counter, a
// log end offset, or the Count attribute that a Kafka meter has next to its rates (Yammer's
// MeterMBean).
func isCounterName(name string, words []word) bool {
	normalized := strings.ToLower(strings.TrimRight(name, " )"))
	if strings.HasSuffix(normalized, "_total") || regexp.MustCompile(`per_?sec.*count$|water[ _]?mark`).MatchString(normalized) {
		return true
	}
	return slices.ContainsFunc(words, func(w word) bool {
		switch w.normalized {
		case "counter", "zahler", "zahlerstand", "compteur", "contador", "contatore", "licznik", "cumulative", "kumuliert", "cumule", "acumulado", "offset", "offsets":
			return true
		}
		return false
	})
}

// subjectOf returns the first subject, in order of priority, that any word of a heading names.
func subjectOf(words []word) Subject {
	for _, s := range []Subject{Lag, OtherSubject, Egress, Members, Ingress} {
		if slices.ContainsFunc(words, func(w word) bool { return slices.Contains(subjectKeywords(s), w.normalized) }) {
			return s
		}
	}
	return UnknownSubject
}

// subjectKeywords returns the words that name a subject, in the languages that parseTimeUnit
// supports.
func subjectKeywords(s Subject) []string {
	switch s {
	case Lag:
		return strings.Fields("lag lags backlog behind delay ruckstand verzug retard retraso atraso ritardo achterstand opoznienie")
	case OtherSubject:
		return strings.Fields("% cpu memory heap disk latency error errors failed failures fehler erreurs errores errori flag deploy deploys temperature percent commits polls rebalances")
	case Egress:
		return strings.Fields("out outgoing read reads consumed fetched sent delivered gelesen ausgehend ausgehende lus sortant salida leidos uscita letti saida lidos uit gelezen wyjscie odczytane")
	case Members:
		return strings.Fields("member members consumers pods replicas instances mitglieder konsumenten consommateurs membres miembros consumidores membri consumatori membros leden czlonkowie")
	case Ingress:
		return strings.Fields("in incoming produced written ingested traffic throughput load rate rates eingehend eingehende verkehr durchsatz last " +
			"entrant entrants debit trafic entrantes trafico traffico verkeer ruch " + //nolint:misspell // French

			"message messages msg msgs record records rec recs event events evt evts request requests req reqs ops rows nachricht nachrichten datensatze ereignisse " +
			"enregistrements evenements mensajes registros eventos messaggi eventi mensagens berichten gebeurtenissen wiadomosci komunikaty rekordy zdarzenia")
	case UnknownSubject:
	}
	return nil
}

// isRecordNoun reports whether a word denotes records.
func isRecordNoun(normalized string) bool {
	return magnitudeOf(normalized) > 0 || normalized != "in" && slices.Contains(subjectKeywords(Ingress), normalized)
}

// isEntityNoun reports whether a word names an entity rather than a time unit, as "topic" does in
// "messages per topic".
func isEntityNoun(normalized string) bool {
	return slices.Contains(strings.Fields("topic topics partition partitions broker brokers node host server client consumer producer member group cluster region instance "+
		"thema knoten noeud nodo wezel in out"), normalized)
}

// isCountWord reports whether a word denotes a count, which may be a per-row total.
func isCountWord(normalized string) bool {
	return slices.Contains(strings.Fields("count counts number sum anzahl nombre numero aantal liczba"), normalized)
}
