package timeseries

import (
	"math"
	"slices"
	"strings"
	"time"
	"unicode"
)

// A headingWord is a token of a heading: a run of letters, a run of digits, or one of the symbols / ( ) [
// ] %.
type headingWord struct {
	normalized string // the word in lowercase and without accents
	original   string // the word as written in the heading
}

// isOneOf reports whether a word is in a list whose words are separated by spaces.
func isOneOf(word, list string) bool { return slices.Contains(strings.Fields(list), word) }

// hasWord reports whether a heading has one of the words in such a list.
func hasWord(words []headingWord, list string) bool {
	return slices.ContainsFunc(words, func(w headingWord) bool { return isOneOf(w.normalized, list) })
}

// splitWords splits a heading into words. BytesInPerSec, bytes_in_per_sec and bytesinpersec each
// yield four words. A unit such as kB or MiB is not split.
func splitWords(heading string) []headingWord {
	var words []headingWord
	runes := []rune(heading)
	for i := 0; i < len(runes); {
		end := i + 1
		switch r := runes[i]; {
		case unicode.IsLetter(r):
			for end < len(runes) && (unicode.IsLetter(runes[end]) || unicode.Is(unicode.Mn, runes[end])) {
				end++
			}
			words = append(words, splitCamelCase(string(runes[i:end]))...)
		case unicode.IsDigit(r):
			for end < len(runes) && unicode.IsDigit(runes[end]) {
				end++
			}
			fallthrough
		case strings.ContainsRune("/()[]%×*", r):
			words = append(words, headingWord{string(runes[i:end]), string(runes[i:end])})
		}
		i = end
	}
	return words
}

// splitCamelCase splits letters where an uppercase letter follows a lowercase one, and before a
// suffix such as "persec".
func splitCamelCase(letters string) []headingWord {
	if _, _, token := parseDataUnit(letters); token {
		return []headingWord{{foldCaseAndAccents(letters), letters}}
	}
	var words []headingWord
	start := 0
	runes := []rune(letters)
	for i := 1; i <= len(runes); i++ {
		if i < len(runes) && !(unicode.IsLower(runes[i-1]) && unicode.IsUpper(runes[i])) {
			continue
		}
		token := string(runes[start:i])
		start = i
		pieces := splitCompoundWord(foldCaseAndAccents(token))
		for _, piece := range pieces {
			if len(pieces) > 1 {
				token = piece
			}
			words = append(words, headingWord{piece, token})
		}
	}
	return words
}

// splitCompoundWord splits the run-together names of JMX exporters, such as messagesinpersec.
func splitCompoundWord(normalized string) []string {
	var tail []string
	for _, unit := range []string{"second", "sec", "minute", "min", "hour", "day"} {
		if before, ok := strings.CutSuffix(normalized, "per"+unit); ok && before != "" {
			normalized = before
			tail = []string{"per", unit}
			break
		}
	}
	for _, noun := range []string{"messages", "records", "bytes"} {
		if direction, ok := strings.CutPrefix(normalized, noun); ok && (direction == "in" || direction == "out") {
			return append([]string{noun, direction}, tail...)
		}
	}
	return append([]string{normalized}, tail...)
}

// foldCaseAndAccents returns text in lowercase without accents, so that word lists need each word
// only once, regardless of code page or keyboard.
func foldCaseAndAccents(text string) string {
	const accented, replacements = "àáâãäåąçćèéêëęìíîïłñńòóôõöøśùúûüýźż", "aaaaaaacceeeeeiiiilnnoooooosuuuuyzz"
	from := []rune(accented)
	return strings.Map(func(r rune) rune {
		r = unicode.ToLower(r)
		if i := slices.Index(from, r); i >= 0 {
			return rune(replacements[i])
		}
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return r
	}, text)
}

// parseTimeUnit returns the duration of a time unit in a heading. It supports English, German,
// French, Spanish, Portuguese, Italian, Dutch and Polish, and a few words of other languages.
func parseTimeUnit(normalized string) (time.Duration, bool) {
	switch normalized {
	case "ns", "nanosecond", "nanoseconds", "nanos":
		return time.Nanosecond, true
	case "us", "microsecond", "microseconds", "micros":
		return time.Microsecond, true
	case "ms", "msec", "msecs", "millis", "millisecond", "milliseconds", "millisekunde", "millisekunden",
		"milliseconde", "millisecondes", "milisegundo", "milisegundos", "milissegundos", "millisecondi",
		"milliseconden", "milisekundy":
		return time.Millisecond, true
	case "s", "sec", "secs", "second", "seconds", "sek", "sekunde", "sekunden", "seconde", "secondes", "seconden",
		"seg", "segs", "segundo", "segundos", "secondo", "secondi", "sekunda", "sekundy", "sekund", "sekundu",
		"секунду", "сек", "с", "秒":
		return time.Second, true
	case "min", "mins", "minute", "minutes", "minuten", "minuto", "minutos", "minuti", "minuut", "minuta", "minuty",
		"minut", "minutu", "минуту", "мин", "分", "分钟":
		return time.Minute, true
	case "h", "hr", "hrs", "hour", "hours", "std", "stunde", "stunden", "tagesstunde", "heure", "heures", "hora",
		"horas", "ora", "ore",
		"uur", "uren", "godz", "godzina", "godziny", "godzine", "godzin", "timme", "hodinu", "час", "ч", "時", "時間",
		"小时":
		return time.Hour, true
	case "d", "day", "days", "tag", "tage", "tagen", "jour", "jours", "dia", "dias", "giorno", "giorni", "dag", "dagen",
		"dzien", "dni", "doba", "dobe", "день", "сутки", "日", "天":
		return day, true
	case "week", "weeks", "woche", "wochen", "semaine", "semaines", "semana", "semanas", "settimana", "settimane",
		"weken", "tydzien", "tygodnie":
		return 7 * day, true
	}
	return 0, false
}

// parseRateAbbreviation returns the period of a one-word rate such as rpm or MBps. Grafana's "rpm"
// also means per minute.
func parseRateAbbreviation(w headingWord) (time.Duration, bool) {
	if _, _, ok := parseDataUnit(w.original); ok && strings.HasSuffix(w.original, "ps") {
		return time.Second, true
	}
	switch w.normalized {
	case "rps", "tps", "qps", "eps", "mps", "msgps", "recps", "reqps", "persec", "persecond", "hz":
		return time.Second, true
	case "rpm", "tpm", "qpm", "epm", "mpm", "msgpm", "recpm", "reqpm", "cpm", "opm":
		return time.Minute, true
	case "rph":
		return time.Hour, true
	}
	return 0, false
}

// valueOfMagnitudeWord returns the value of a word such as "thousand" or "k", or 0 for any other word.
func valueOfMagnitudeWord(normalized string) float64 {
	switch normalized {
	case "k", "tsd", "tausend", "thousand", "thousands", "milliers", "miles", "milhares", "migliaia", "duizend",
		"duizenden", "tys", "tysiecy", "tysiace":
		return 1e3
	case "m", "mio", "mln", "million", "millions", "millionen", "milioni", "millones", "milhoes", "miljoen", "miliony",
		"milionow":
		return 1e6
	case "g", "bn", "mrd", "billion", "billions", "milliarden", "milliards", "miliardi", "miljard":
		return 1e9
	}
	return 0
}

// parseDataUnit returns the size in bytes of a data unit such as MB, KiB, bytes, Mbit, Mbps or the
// French Mo (octets). isAmbiguous is true for a unit such as mb, which may mean bytes or bits.
func parseDataUnit(text string) (bytes float64, isAmbiguous, ok bool) {
	name, perSecond := strings.CutSuffix(text, "ps")
	factor := 1.0
	rest := name
	power := 1 + strings.IndexAny("kmgt", strings.ToLower(name[:min(1, len(name))]))
	if power > 0 && len(name) > 1 {
		base := 1000.0
		rest = name[1:]
		if strings.HasPrefix(rest, "i") {
			base = 1024
			rest = rest[1:]
		}
		factor = math.Pow(base, float64(power))
	}
	switch unit := strings.ToLower(rest); {
	case rest == "B" || isOneOf(unit, "byte bytes octet octets bajty bajtow"):
		return factor, false, true
	case unit == "bit" || unit == "bits" || (rest == "b" && perSecond):
		return factor / 8, false, true
	case rest == "b":
		return factor, true, true
	case rest == "o":
		return factor, false, factor > 1 && !perSecond
	}
	return 0, false, false
}
