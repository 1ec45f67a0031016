package timeseries

import (
	"math"
	"slices"
	"strings"
	"time"
	"unicode"
)

// A word of a heading: letters, digits, or one of the signs / ( ) [ ] %.
type word struct {
	plain string // in small letters without accents
	is    string // as written
}

// wordsOf cuts a heading into words: BytesInPerSec, bytes_in_per_sec and bytesinpersec are
// four. A unit such as kB or MiB stays whole.
func wordsOf(heading string) []word {
	var all []word
	runes := []rune(heading)
	for i := 0; i < len(runes); {
		end := i + 1
		switch r := runes[i]; {
		case unicode.IsLetter(r):
			for end < len(runes) && (unicode.IsLetter(runes[end]) || unicode.Is(unicode.Mn, runes[end])) {
				end++
			}
			all = append(all, cutHumps(string(runes[i:end]))...)
		case unicode.IsDigit(r):
			for end < len(runes) && unicode.IsDigit(runes[end]) {
				end++
			}
			fallthrough
		case strings.ContainsRune("/()[]%×*", r):
			all = append(all, word{string(runes[i:end]), string(runes[i:end])})
		}
		i = end
	}
	return all
}

// cutHumps cuts letters where a large one follows a small one, and before "per" and a time.
func cutHumps(letters string) []word {
	if _, _, is := dataUnit(letters); is {
		return []word{{unaccented(letters), letters}}
	}
	var all []word
	start := 0
	runes := []rune(letters)
	for i := 1; i <= len(runes); i++ {
		if i < len(runes) && !(unicode.IsLower(runes[i-1]) && unicode.IsUpper(runes[i])) {
			continue
		}
		is := string(runes[start:i])
		start = i
		pieces := cutGlued(unaccented(is))
		for _, piece := range pieces {
			if len(pieces) > 1 {
				is = piece
			}
			all = append(all, word{piece, is})
		}
	}
	return all
}

// cutGlued takes apart what the names of JMX exporters have in one: messagesinpersec.
func cutGlued(plain string) []string {
	var tail []string
	for _, unit := range []string{"second", "sec", "minute", "min", "hour", "day"} {
		if before, is := strings.CutSuffix(plain, "per"+unit); is && before != "" {
			plain, tail = before, []string{"per", unit}
			break
		}
	}
	for _, noun := range []string{"messages", "records", "bytes"} {
		if way, is := strings.CutPrefix(plain, noun); is && (way == "in" || way == "out") {
			return append([]string{noun, way}, tail...)
		}
	}
	return append([]string{plain}, tail...)
}

// unaccented is text in small letters without accents, so that a vocabulary needs each
// word once, whatever code page or keyboard it came from.
func unaccented(text string) string {
	const with, without = "àáâãäåąçćèéêëęìíîïłñńòóôõöøśùúûüýźż", "aaaaaaacceeeeeiiiilnnoooooosuuuuyzz"
	from := []rune(with)
	return strings.Map(func(r rune) rune {
		r = unicode.ToLower(r)
		if i := slices.Index(from, r); i >= 0 {
			return rune(without[i])
		}
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return r
	}, text)
}

// timeUnit is a unit of time as headings have it, in the languages of spreadsheets:
// English, German, French, Spanish, Portuguese, Italian, Dutch and Polish, and the words of some
// others.
func timeUnit(plain string) (time.Duration, bool) {
	switch plain {
	case "ns", "nanosecond", "nanoseconds", "nanos":
		return time.Nanosecond, true
	case "us", "microsecond", "microseconds", "micros":
		return time.Microsecond, true
	case "ms", "msec", "msecs", "millis", "millisecond", "milliseconds", "millisekunde", "millisekunden",
		"milliseconde", "millisecondes", "milisegundo", "milisegundos", "milissegundos", "millisecondi", "milliseconden", "milisekundy":
		return time.Millisecond, true
	case "s", "sec", "secs", "second", "seconds", "sek", "sekunde", "sekunden", "seconde", "secondes", "seconden",
		"seg", "segs", "segundo", "segundos", "secondo", "secondi", "sekunda", "sekundy", "sekund", "sekundu", "секунду", "сек", "с", "秒":
		return time.Second, true
	case "min", "mins", "minute", "minutes", "minuten", "minuto", "minutos", "minuti", "minuut", "minuta", "minuty", "minut", "minutu", "минуту", "мин", "分", "分钟":
		return time.Minute, true
	case "h", "hr", "hrs", "hour", "hours", "std", "stunde", "stunden", "tagesstunde", "heure", "heures", "hora", "horas", "ora", "ore",
		"uur", "uren", "godz", "godzina", "godziny", "godzine", "godzin", "timme", "hodinu", "час", "ч", "時", "時間", "小时":
		return time.Hour, true
	case "d", "day", "days", "tag", "tage", "tagen", "jour", "jours", "dia", "dias", "giorno", "giorni", "dag", "dagen", "dzien", "dni", "doba", "dobe", "день", "сутки", "日", "天":
		return day, true
	case "week", "weeks", "woche", "wochen", "semaine", "semaines", "semana", "semanas", "settimana", "settimane", "weken", "tydzien", "tygodnie":
		return 7 * day, true
	}
	return 0, false
}

// rateWord is the time of a rate in one word: rpm, MBps. Of those that Grafana has, its "rpm" is
// /min too.
func rateWord(w word) (time.Duration, bool) {
	if _, _, is := dataUnit(w.is); is && strings.HasSuffix(w.is, "ps") {
		return time.Second, true
	}
	switch w.plain {
	case "rps", "tps", "qps", "eps", "mps", "msgps", "recps", "reqps", "persec", "persecond", "hz":
		return time.Second, true
	case "rpm", "tpm", "qpm", "epm", "mpm", "msgpm", "recpm", "reqpm", "cpm", "opm":
		return time.Minute, true
	case "rph":
		return time.Hour, true
	}
	return 0, false
}

// scale is how many a word for many stands for: thousand.
func scale(plain string) float64 {
	switch plain {
	case "k", "tsd", "tausend", "thousand", "thousands", "milliers", "miles", "milhares", "migliaia", "duizend", "duizenden", "tys", "tysiecy", "tysiace":
		return 1e3
	case "m", "mio", "mln", "million", "millions", "millionen", "milioni", "millones", "milhoes", "miljoen", "miliony", "milionow":
		return 1e6
	case "g", "bn", "mrd", "billion", "billions", "milliarden", "milliards", "miliardi", "miljard":
		return 1e9
	}
	return 0
}

// dataUnit is how many bytes a unit of data has: MB, KiB, bytes, Mbit, Mbps, and French
// octets (Mo). unsure is one that may be of bytes or of bits: mb.
func dataUnit(is string) (bytes float64, unsure, known bool) {
	name, perSecond := strings.CutSuffix(is, "ps")
	factor, rest := 1.0, name
	if power := 1 + strings.IndexAny("kmgt", strings.ToLower(name[:min(1, len(name))])); power > 0 && len(name) > 1 {
		base := 1000.0
		if rest = name[1:]; strings.HasPrefix(rest, "i") {
			base, rest = 1024, rest[1:]
		}
		factor = math.Pow(base, float64(power))
	}
	switch unit := strings.ToLower(rest); {
	case rest == "B" || unit == "byte" || unit == "bytes" || unit == "octet" || unit == "octets" || unit == "bajty" || unit == "bajtow":
		return factor, false, true
	case unit == "bit" || unit == "bits" || rest == "b" && perSecond:
		return factor / 8, false, true
	case rest == "b":
		return factor, true, true
	case rest == "o":
		return factor, false, factor > 1 && !perSecond
	}
	return 0, false, false
}
