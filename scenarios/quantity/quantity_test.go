package quantity

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/sim/format"
)

func TestDecodeDuration(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	good := map[string]time.Duration{
		"0":                 0,
		"0 s":               0,
		"1 ns":              1,
		"1 us":              time.Microsecond,
		"1 µs":              time.Microsecond,
		"1 μs":              time.Microsecond,
		"500 ms":            500 * time.Millisecond,
		"500ms":             500 * time.Millisecond,
		"0.5 ms":            500 * time.Microsecond,
		".5 s":              500 * time.Millisecond,
		"2 min":             2 * time.Minute,
		"1.5 h":             90 * time.Minute,
		"24 h":              24 * time.Hour,
		"10 d":              240 * time.Hour,
		"1 h 30 min":        90 * time.Minute,
		"1h30min":           90 * time.Minute,
		"10m":               10 * time.Minute,
		"1 d 1 h 1 min 1 s": 25*time.Hour + 61*time.Second,
		"36500 d":           MaxDuration,
		"1w 1d":             192 * time.Hour,
		" 5 s ":             5 * time.Second,
	}
	for text, want := range good {
		if got, err := DecodeDuration(text); err != nil || got != want {
			t.Errorf("ParseDuration(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
	checkRejected(t, messages, DecodeDuration,
		"60", "", "soon", "-1 s", "5 M", "10 sec", "2 hours", "1 min 2 h", "1 s 1 s", "1 s 5", "40000 d",
		"0.1 ns", "12:30", "1..5 s", "1 m in", "1e3 s", "00", "9999999999999999999999 d")
}

func TestDecodeBytesDistinguishesDecimalAndBinaryUnits(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	good := map[string]int64{
		"0": 0, "1 B": 1, "1 KB": 1000, "1 KiB": 1024, "1.5 KiB": 1536, "64 MiB": 64 << 20, "64MB": 64_000_000,
		"1 GB": 1e9, "1 GiB": 1 << 30, "1 TB": 1e12, "1 TiB": 1 << 40, "1024 TiB": MaxSizeBytes,
	}
	for text, want := range good {
		if got, err := DecodeBytes(text); err != nil || got != want {
			t.Errorf("parseBytes(%q) = %d, %v; want %d", text, got, err, want)
		}
	}
	checkRejected(t, messages, DecodeBytes,
		"1024", "1 kb", "1 K", "1 M", "1 mb", "1.5 B", "2000 TiB", "1 KB/s", "-1 B")
}

func TestDecodeRatesAndRatios(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for text, want := range map[string]float64{
		"0": 0, "2000/s": 2000, "1M/s": 1e6, "500k/s": 5e5, "120/min": 2, "3600/h": 1, "86400/d": 1, "1.5k/s": 1500,
		"1 M / s": 1e6, "1G/s": 1e9,
	} {
		if got, err := DecodeRate(text); err != nil || got != want {
			t.Errorf("parseRate(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
	for text, want := range map[string]float64{"40 MB/s": 40e6, "1 KiB/s": 1024, "0": 0, "1.5 GB / s": 1.5e9} {
		if got, err := DecodeByteRate(text); err != nil || got != want {
			t.Errorf("parseByteRate(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
	for text, want := range map[string]float64{"5 %": 0.05, "5%": 0.05, "0.05": 0.05, "1e-6": 1e-6, "100 %": 1} {
		if got, err := DecodeRatio(text); err != nil || got != want {
			t.Errorf("parseRatio(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
	checkRejected(t, messages, DecodeRate,
		"2000", "2G/s", "2000 rps", "2000/sec", "1m/s", "fast", "1 MB/s", "600k")
	checkRejected(t, messages, DecodeByteRate,
		"5 Mb/s", "10 Gbps", "40 MBps", "5 mb/s", "200MB")
	for _, text := range []string{"NaN", "inf", "0x10", "1_000", "", "%", "five %"} {
		if got, err := DecodeRatio(text); err == nil {
			t.Errorf("parseRatio(%q) = %v; want an error", text, got)
		}
	}
}

// Error messages print durations, so a formatted duration must parse back to the same value.
func TestFormattedQuantitiesRoundTrip(t *testing.T) {
	t.Parallel()
	for _, d := range []time.Duration{0, 1, 1500, 90 * time.Second, 25 * time.Hour, MaxDuration, 1234567890123456789} {
		if got, err := DecodeDuration(format.ExactDuration(d)); err != nil || got != d {
			t.Errorf("%d ns is spelled %q, which is read as %d, %v", d, format.ExactDuration(d), got, err)
		}
	}
}

func FuzzDuration(f *testing.F) {
	for _, text := range []string{"1 h 30 min", "500ms", "0", "1.5 d", "1 min 2 h", "µ", "9999999999 d"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d, err := DecodeDuration(text)
		if err != nil {
			return
		}
		if d < 0 || d > MaxDuration {
			t.Errorf("%q is %d ns", text, d)
		}
		if again, err := DecodeDuration(format.ExactDuration(d)); err != nil || again != d {
			t.Errorf("%q is %v, spelled %q, read back as %v, %v", text, d, format.ExactDuration(d), again, err)
		}
	})
}

// checkRejected checks that decode rejects each text, and compares the error with its golden message.
func checkRejected[T any](t *testing.T, messages *golden.Messages, decode func(string) (T, error), texts ...string) {
	t.Helper()
	for _, text := range texts {
		if got, err := decode(text); err == nil {
			t.Errorf("%q is decoded as %v, want an error", text, got)
		} else {
			messages.Check(t, text, err.Error())
		}
	}
}
