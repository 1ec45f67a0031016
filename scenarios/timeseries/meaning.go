package timeseries

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// A Subject is what numbers are about.
type Subject uint8

// The subjects that headings name.
const (
	Unnamed Subject = iota // the heading does not say
	In                     // what producers write
	Out                    // what consumers read, and what else leaves a broker
	Lag                    // what consumers have yet to read
	Members                // of a consumer group
	Other                  // none of these: a processor, an error, a deploy
)

// A Unit is what is counted.
type Unit uint8

// The units.
const (
	Records Unit = iota // and all that is counted one by one
	Bytes
	Seconds
)

// A Meaning is what a heading says of the numbers below it. It is the one place that knows:
// all that read tables ask it.
type Meaning struct {
	Of     Subject
	Unit   Unit
	Factor float64       // how many units a 1 stands for: 1000 below "k/s"
	Per    time.Duration // the time in which they come, as in "messages/min"; 0 where the heading has none
	Count  bool          // it is a number of something, as in "count", which may be that of a row
	// Running says that the number has grown since a process began, as with a "…_total".
	Running bool
	// Note says how numbers are read where that is not plain, and Doubt that they may mean
	// something else: "" for none.
	Note, Doubt string
	// Err says what has to be written where numbers cannot be taken without a guess.
	Err error
}

// perSecond is how many records, bytes or seconds a 1 stands for; each second, if it is a rate.
func (m Meaning) perSecond() float64 {
	if m.Per == 0 {
		return m.Factor
	}
	return m.Factor / m.Per.Seconds()
}

// Meant is what a heading means.
func Meant(heading string) Meaning {
	name, made := outsideOfLabels(heading)
	words := wordsOf(name)
	m := Meaning{Of: subject(words), Factor: 1}
	if unclear := m.readPer(words); unclear != "" {
		m.Doubt = fmt.Sprintf("%q has the time %q, which is not understood, and is taken as records a second; write it as in records/min", heading, unclear)
	}
	m.readUnit(words)
	switch {
	case made.every > 0:
		m.Per, m.Factor = made.every, m.Factor*made.factor
	case isRunning(name, words):
		m.Running, m.Per, m.Doubt = true, 0, ""
	}
	m.Count = m.Per == 0 && !m.Running && m.Unit == Records && slices.ContainsFunc(words, func(w word) bool { return counts(w.plain) })
	if m.Of == Unnamed && m.Per > 0 {
		m.Of = In
	}
	return m
}

// A function is what PromQL has made of a counter: its growth in a time, times a number.
type function struct {
	every  time.Duration // 0 without one
	factor float64
}

// outsideOfLabels is a series' name without its labels, and what a function makes of it.
func outsideOfLabels(heading string) (name string, made function) {
	if !strings.ContainsAny(heading, "{(") {
		return heading, made
	}
	name = regexp.MustCompile(`\{[^{}]*\}`).ReplaceAllString(heading, " ")
	span := regexp.MustCompile(`\[(\d+)([smhd])[^\]]*\]`)
	window := span.FindStringSubmatch(name)
	name = span.ReplaceAllString(name, " ")
	switch call := regexp.MustCompile(`\b(i?rate|deriv|increase)\(`).FindStringSubmatch(name); {
	case call == nil:
		return name, made
	case call[1] != "increase":
		made.every = time.Second
	case window != nil:
		unit, _ := timeUnit(strings.Replace(window[2], "m", "min", 1))
		made.every = time.Duration(number(window[1])) * unit
	}
	made.factor = 1
	for _, by := range regexp.MustCompile(`([*/]) *(\d+)`).FindAllStringSubmatch(name, -1) { // * 60 is a minute's
		if n := float64(max(1, number(by[2]))); by[1] == "*" {
			made.factor /= n
		} else {
			made.factor *= n
		}
	}
	return name, made
}

// readPer finds the time of a rate, as in "per minute", "/5 min", "pro Stunde" and "rpm".
//
// It returns what may be one: "per shift", which nobody knows, or "5 min" without a "per".
func (m *Meaning) readPer(words []word) (unclear string) {
	for i, w := range words {
		if d, is := rateWord(w); is {
			m.Per = d
			return ""
		}
		strength := perWord(w.plain)
		if strength == 0 || i+1 == len(words) {
			continue
		}
		n, unit := spanOf(words[i+1:])
		if d, is := timeUnit(unit); is && d >= time.Millisecond { // "us" is a region
			m.Per = time.Duration(n) * d
			return ""
		}
		if unit == "m" {
			m.Err = errors.New("has /m; write /min for minutes")
			return ""
		}
		if strength > 1 && unclear == "" && !isWhole(unit) && (w.plain != "/" || i > 0 && isCounted(words[i-1].plain)) {
			unclear = strings.TrimSpace(w.is + " " + unit)
		}
	}
	if unclear == "" && m.Of == In && !slices.ContainsFunc(words, func(w word) bool { return averages(w.plain) }) {
		return m.readSpan(words)
	}
	return unclear
}

// readSpan finds the time that records were counted in, as in "hourly messages". That of
// "messages (5 min)" may be another's, as of a mean, and is returned.
func (m *Meaning) readSpan(words []word) (unclear string) {
	for i, w := range words {
		switch w.plain {
		case "minutely", "minutlich", "minutliche":
			m.Per = time.Minute
		case "hourly", "stundlich", "stundliche":
			m.Per = time.Hour
		case "daily", "taglich", "tagliche":
			m.Per = day
		}
		if i > 0 && isDigit(words[i-1].plain[0]) {
			if _, is := timeUnit(w.plain); is || w.plain == "m" {
				unclear = words[i-1].is + " " + w.is
			}
		}
	}
	return unclear
}

// averages says whether a word stands for a mean, whose time is no unit.
func averages(plain string) bool {
	return slices.Contains(strings.Fields("rate rates avg average averages mean median max peak ewma mittel mittelwert durchschnitt moyenne media promedio gemiddelde srednia"), plain)
}

// spanOf reads "5 min", "the minute" and "sec".
func spanOf(words []word) (n int, unit string) {
	n = 1
	for _, w := range words {
		switch {
		case slices.Contains([]string{"the", "la", "le", "l", "el", "il", "der", "die", "de", "last", "einer"}, w.plain):
		case isDigit(w.plain[0]):
			n = max(1, number(w.plain))
		default:
			return n, w.plain
		}
	}
	return n, ""
}

// perWord is 2 for a word that stands before what a rate is of, 1 for one that may.
func perWord(plain string) int {
	switch plain {
	case "/", "per", "pro", "par", "por":
		return 2
	case "a", "an", "al", "all", "alla", "ao", "je", "na", "every", "each", "alle", "jede", "chaque", "cada", "ogni", "elke", "co", "za", "в", "за":
		return 1
	}
	return 0
}

// A spot is what stands beside a word.
type spot struct {
	before, next string
	alone        bool // in brackets
}

func spotOf(words []word, i int) spot {
	var s spot
	if i > 0 {
		s.before = words[i-1].plain
	}
	if i+1 < len(words) {
		s.next = words[i+1].plain
	}
	s.alone = (s.before == "(" || s.before == "[") && (s.next == ")" || s.next == "]")
	return s
}

// readUnit finds what is counted, and by how many.
func (m *Meaning) readUnit(words []word) {
	for i, w := range words {
		s := spotOf(words, i)
		bytes, unsure, is := dataUnit(w.is)
		switch d, isTime := timeUnit(w.plain); {
		case is && isData(w, s, m.Per > 0):
			m.Unit, m.Factor = Bytes, m.Factor*bytes
			if unsure {
				large := strings.ToUpper(w.is[:1])
				m.Err = fmt.Errorf("has the unit %s, which may be of bits or of bytes; write %sB/s or %sbit/s", w.is, large, large)
			}
		case isTime && m.Of == Lag && m.Per == 0 && (s.alone || s.next == ""):
			m.Unit, m.Factor = Seconds, d.Seconds()
		default:
			m.Factor *= many(w, s)
		}
	}
}

// many is how many of what is counted a word stands for, as in "k msgs", "kmsgs", "(x1000)",
// and "1.2B msg/s" of Grafana; 1 where it does not.
func many(w word, s spot) float64 {
	factor := scale(w.plain)
	switch {
	case factor > 0 && perWord(s.before) == 0 && (len(w.plain) > 1 || s.alone || perWord(s.next) > 1 || isCounted(s.next) || s.next == "hz"):
		return factor
	case strings.HasPrefix(w.plain, "k") && isCounted(w.plain[1:]):
		return 1e3
	case w.is == "B" && isCounted(s.next):
		return 1e9
	case w.is == "T" && isCounted(s.next):
		return 1e12
	case (w.plain == "1000" || w.plain == "000" || w.plain == "1000000") && (s.alone || slices.Contains([]string{"x", "×", "*", "in"}, s.before)):
		return float64(max(1000, number(w.plain)))
	}
	return 1
}

// isData says whether a unit of data is meant as one: GB may be a country, go a verb, and 1 KB the
// size of a record.
func isData(w word, s spot, rate bool) bool {
	beside := s.alone || perWord(s.next) > 1
	switch {
	case s.before != "" && isDigit(s.before[0]):
		return false
	case len(w.is) > 3: // bytes, kbit
		return true
	case len(w.is) == 1 || strings.HasSuffix(w.is, "o"):
		return beside
	}
	return beside || rate
}

// isRunning says whether a number is named as one that only grows: a counter of Prometheus, the
// end of a log, or the Count that a meter of Kafka has beside its rates (Yammer's MeterMBean).
func isRunning(name string, words []word) bool {
	plain := strings.ToLower(strings.TrimRight(name, " )"))
	if strings.HasSuffix(plain, "_total") || regexp.MustCompile(`per_?sec.*count$|water[ _]?mark`).MatchString(plain) {
		return true
	}
	return slices.ContainsFunc(words, func(w word) bool {
		switch w.plain {
		case "counter", "zahler", "zahlerstand", "compteur", "contador", "contatore", "licznik", "cumulative", "kumuliert", "cumule", "acumulado", "offset", "offsets":
			return true
		}
		return false
	})
}

// subject is what the words of a heading are about: the first that one of them names.
func subject(words []word) Subject {
	for _, s := range []Subject{Lag, Other, Out, Members, In} {
		if slices.ContainsFunc(words, func(w word) bool { return slices.Contains(named(s), w.plain) }) {
			return s
		}
	}
	return Unnamed
}

// named are the words of a subject, in the languages of timeUnit.
func named(s Subject) []string {
	switch s {
	case Lag:
		return strings.Fields("lag lags backlog behind delay ruckstand verzug retard retraso atraso ritardo achterstand opoznienie")
	case Other:
		return strings.Fields("% cpu memory heap disk latency error errors failed failures fehler erreurs errores errori flag deploy deploys temperature percent commits polls rebalances")
	case Out:
		return strings.Fields("out outgoing read reads consumed fetched sent delivered gelesen ausgehend ausgehende lus sortant salida leidos uscita letti saida lidos uit gelezen wyjscie odczytane")
	case Members:
		return strings.Fields("member members consumers pods replicas instances mitglieder konsumenten consommateurs membres miembros consumidores membri consumatori membros leden czlonkowie")
	case In:
		return strings.Fields("in incoming produced written ingested traffic throughput load rate rates eingehend eingehende verkehr durchsatz last " +
			"entrant entrants debit trafic entrantes trafico traffico verkeer ruch " + //nolint:misspell // French

			"message messages msg msgs record records rec recs event events evt evts request requests req reqs ops rows nachricht nachrichten datensatze ereignisse " +
			"enregistrements evenements mensajes registros eventos messaggi eventi mensagens berichten gebeurtenissen wiadomosci komunikaty rekordy zdarzenia")
	case Unnamed:
	}
	return nil
}

// isCounted says whether a word is one for records.
func isCounted(plain string) bool {
	return scale(plain) > 0 || plain != "in" && slices.Contains(named(In), plain)
}

// isWhole says whether a rate is of each of some things, and of no time: messages per topic.
func isWhole(plain string) bool {
	return slices.Contains(strings.Fields("topic topics partition partitions broker brokers node host server client consumer producer member group cluster region instance "+
		"thema knoten noeud nodo wezel in out"), plain)
}

// counts says whether a word stands for a number of something, which may be that of a row.
func counts(plain string) bool {
	return slices.Contains(strings.Fields("count counts number sum anzahl nombre numero aantal liczba"), plain)
}
