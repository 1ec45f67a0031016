package format

import (
	"math"
	"testing"
)

func TestQuantity(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		value      float64
		unit, want string
	}{
		{0, "s", "0 s"},
		{25e-9, "s", "25 ns"},
		{0.0123456, "s", "12.35 ms"},
		{0.00099999, "s", "1 ms"},
		{0.99997, "s", "1 s"},
		{8.6, "s", "8.6 s"},
		{-0.25, "s", "-250 ms"},
		{299, "s", "299 s"},
		{300, "s", "5 min"},
		{7200, "s", "2 h"},
		{31536000, "s", "365 days"},
		{1536, "bytes", "1.5 KiB"},
		{1048575.99, "bytes", "1 MiB"},
		{93.75e6, "bytes/s", "93.75 MB/s"},
		{40000, "records", "40,000"},
		{39999.6, "records", "40,000"},
		{999.96, "records", "1,000"},
		{12.3456, "records", "12.35"},
		{0.00001234, "records", "1.2e-05"},
		{1e15, "records", "1.000e+15"},
		{-1234567, "records", "-1,234,567"},
		{2.4586, "nines", "2.459"},
		{12600, "member-seconds", "12,600 member-s"},
		{3, "", "3"},
		{1, "ratio", "100 %"},
		{0.123456, "ratio", "12.35 %"},
		{0.99, "ratio", "99 %"},
		{0.9999875, "ratio", "99.9988 %"},
		{0.99999999999, "ratio", "99.9999999990 %"},
		{0, "ratio", "0 %"},
		{1e-9, "ratio", "1e-09"},
		{1.26e-6, "ratio", "1.3e-06"},
		{1e-5, "ratio", "0.001 %"},
		{math.NaN(), "s", "–"},
		{math.Inf(1), "nines", "∞"},
		{math.Inf(-1), "nines", "-∞"},
		{1 - 2e-16, "ratio", "100 %"}, // a sum that misses 1 by a rounding error
	} {
		if got := Quantity(c.value, c.unit); got != c.want {
			t.Errorf("Quantity(%v, %q) = %q, want %q", c.value, c.unit, got, c.want)
		}
	}
}

func TestQuantitiesAreRoundedInTheUnitThatIsShown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		value                      float64
		unit, rounded, approximate string
	}{
		{2030, "s", "34 min", "34 min"},
		{0.008022, "s", "8 ms", "8 ms"},
		{5.2, "records", "5.2", "5"},
		{0.33, "records", "0.33", "0.33"},
		{1667633, "records", "1,667,633", "1.7 million"},
		{1000400, "records", "1,000,400", "1 million"},
		{0.9996, "ratio", "99.960 %", "99.960 %"},
		{0.12345, "ratio", "12.4 %", "12 %"},
		{40858, "bytes", "39.9 KiB", "40 KiB"},
		{7200, "member-seconds", "2 h", "2 h"},
		{6.8749, "nines", "6.87", "6.9"}, // not rounded to 6.875 first
		{math.Inf(1), "records", "∞", "∞"},
		{math.NaN(), "records", "–", "–"},
	} {
		if got := RoundedQuantity(c.value, c.unit); got != c.rounded {
			t.Errorf("RoundedQuantity(%v, %q) = %q, want %q", c.value, c.unit, got, c.rounded)
		}
		if got := ApproximateQuantity(c.value, c.unit); got != c.approximate {
			t.Errorf("ApproximateQuantity(%v, %q) = %q, want %q", c.value, c.unit, got, c.approximate)
		}
	}
}

func TestIntervals(t *testing.T) {
	t.Parallel()
	nan := math.NaN()
	checkTexts(t, []textCase{
		{Interval(0.001, 0.25, "s"), "1 … 250 ms"},
		{Interval(0.001, 2, "s"), "1 ms … 2 s"},
		{Interval(nan, 0.25, "s"), "≤ 250 ms"},
		{Interval(0.001, nan, "s"), "≥ 1 ms"},
		{Interval(nan, nan, "s"), ""},
		{RoundedInterval(1.2345, 6.789, "nines"), "1.23 … 6.79"},
		{RoundedInterval(90, 600, "s"), "1.5 … 10 min"},
		{RoundedInterval(nan, 0.25, "s"), "≤ 250 ms"},
		{Range(0, 0, "records"), "0"},
		{Range(8.5, 9.5, "s"), "8.5 … 9.5 s"},
		{Range(10.0101, 10.0141, "s"), "10.01 s ± 2 ms"},
		{Range(12, 12, "s"), "12 s"},
	})
}

func TestDistinctQuantitiesHaveOnlyTheDigitsThatTellThemApart(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		a, b       float64
		unit, want string
	}{
		{36_305_720, 1200, "records", "36 million, 1,200"},
		{1_000_400, 1_000_000, "records", "1,000,400, 1,000,000"},
		{8.996, 9, "nines", "8.996, 9"},
		{10.6, 12, "nines", "10.6, 12"},
		{60.2, 60, "s", "60.2 s, 60 s"},
		{5350.2, 5350.2, "s", "89 min, 89 min"},
	} {
		if a, b := DistinctQuantities(c.a, c.b, c.unit); a+", "+b != c.want {
			t.Errorf("got %q and %q, want %s", a, b, c.want)
		}
	}
}
