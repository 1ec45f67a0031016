package metadatalog

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// A Collection is a broker's collector of garbage having stopped all its threads to
// empty the young generation or the whole heap; the short pauses of a concurrent cycle are
// none.
type Collection struct {
	At   time.Time // its end
	Took time.Duration
}

// The lines that are read, each after the time with which it was printed. Java's collector says what a
// pause took (-Xlog:gc).
const (
	stampPattern    = `^\[?(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)[.,](\d{1,9})Z?\]?.*`
	pausePattern    = `GC\(\d+\) Pause (?:Young|Full) .* (\d+)\.(\d{3})ms`
	timestampLayout = "2006-01-02 15:04:05"
)

// Followings finds in what a broker has printed each time that it began to fetch
// partitions from their leaders, in order; the first of a life ends the loading of its
// logs.
func Followings(log []byte) (found []time.Time) {
	line := regexp.MustCompile(stampPattern + `.*Started fetchers as part of become-follower`)
	for _, m := range matches(log, line, "Started fetchers") {
		found = append(found, stamp(m))
	}
	return found
}

// Collections finds in what a broker has printed every pause of its collector, in order.
func Collections(log []byte) (found []Collection) {
	line := regexp.MustCompile(stampPattern + pausePattern)
	for _, m := range matches(log, line, "Pause") {
		took := time.Duration(number(m[4]))*time.Millisecond + time.Duration(number(m[5]))*time.Microsecond
		found = append(found, Collection{At: stamp(m), Took: took})
	}
	return found
}

// matches are the lines that match, of those that have a phrase.
func matches(log []byte, line *regexp.Regexp, phrase string) (found [][][]byte) {
	for text := range bytes.Lines(log) {
		if bytes.Contains(text, []byte(phrase)) {
			if m := line.FindSubmatch(text); m != nil {
				found = append(found, slices.Clone(m))
			}
		}
	}
	return found
}

// stamp is the time of a matched line.
func stamp(m [][]byte) time.Time {
	at, err := time.Parse(timestampLayout, string(m[1])+" "+string(m[2]))
	if err != nil {
		return time.Time{} // 24:61, say, which no clock prints
	}
	fraction := string(m[3]) + "000000000"
	return at.Add(time.Duration(number([]byte(fraction[:9]))))
}

// number is a matched number; one that no field of Kafka's can hold is 0.
func number(digits []byte) int64 {
	n, err := strconv.ParseInt(string(digits), 10, 64)
	if err != nil {
		return 0
	}
	return n
}
