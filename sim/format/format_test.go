package format

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

type textCase struct{ got, want string }

func checkTexts(t *testing.T, cases []textCase) {
	t.Helper()
	for i, c := range cases {
		if c.got != c.want {
			t.Errorf("row %d: got %q, want %q", i+1, c.got, c.want)
		}
	}
}

func TestRounding(t *testing.T) {
	t.Parallel()
	for i, c := range []struct{ got, want float64 }{
		{RoundSignificant(125, 2), 130},
		{RoundSignificant(-125, 2), -130},
		{RoundSignificant(0, 2), 0},
		{RoundSignificant(math.Inf(1), 2), math.Inf(1)},
		{RoundSignificantToEven(125, 2), 120},
		{RoundSignificantToEven(math.MaxFloat64, 2), math.MaxFloat64},
		{RoundUpSignificant(1201, 2), 1300},
		{float64(RoundUpToTwoDigits(1201)), 1300},
		{float64(RoundUpToTwoDigits(99)), 99},
		{RoundSeconds(1621.8), 27 * 60},
	} {
		if c.got != c.want {
			t.Errorf("row %d: got %v, want %v", i+1, c.got, c.want)
		}
	}
}

func TestNumbers(t *testing.T) {
	t.Parallel()
	checkTexts(t, []textCase{
		{Int(1234567), "1,234,567"},
		{Int(-100), "-100"},
		{Int(-1000), "-1,000"},
		{Number(1234.5678), "1,235"},
		{WholeNumber(2.5), "3"},
		{Significant(1234, 2), "1,200"},
		{SignificantQuantity(1234, "s", 2), "20 min"},
		{RoundedCount(2812), "2,800"},
		{RoundedCount(996_000), "1 million"},
		{RoundedCount(5.54e9), "5.5 billion"},
		{CoarseNumber(math.Inf(1)), "–"},
		{CoarseNumber(0), "0"},
		{CoarseNumber(0.004), "<0.01"},
		{CoarseNumber(0.054), "0.05"},
		{CoarseNumber(1), "1.0"},
		{CoarseNumber(9.96), "10"},
		{CoarseNumber(1234.4), "1,234"},
		{NumberRoundedDown(4272.46), "4,200"},
		{NumberRoundedDown(16.97), "16"},
		{NumberRoundedDown(3), "3"},
		{NumberRoundedDown(1.29), "1.2"},
		{ExactNumber(12345), "12,345"},
		{ExactNumber(12345.678), "12345.678"},
		{PValue(0.0456), "0.046"},
		{PValue(0.0009), "<0.001"},
		{PValue(math.NaN()), ""},
		{Money(1199.5, "USD"), "$1,200"},
		{Money(1199.5, "EUR"), "1,200 EUR"},
	})
}

func TestPercentages(t *testing.T) {
	t.Parallel()
	checkTexts(t, []textCase{
		{WholePercent(0.004), "0 %"},
		{WholePercent(12.346), "1,235 %"},
		{WholePercent(math.NaN()), "–"},
		{CoarsePercent(0.004), "0.40 %"},
		{CoarsePercent(math.NaN()), "–"},
		{RelativeChange(-0.123), "-12 %"},
		{RelativeChange(0), "+0 %"},
		{RelativeChange(24), "×25"},
		{Share(0.01234), "1.23 %"},
		{Share(7.1e-8), "1 in 14 million"},
		{Probability(0.123), "12 %"},
		{Probability(2e-5), "1 in 50,000"},
		{Probability(0.9995), "> 99.9 %"},
		{Probability(1), "100 %"},
	})
}

func TestSizesAndRates(t *testing.T) {
	t.Parallel()
	checkTexts(t, []textCase{
		{Bytes(40900), "39.94 KiB"},
		{RoundedBytes(40900), "39.9 KiB"},
		{RoundedBytes(0), "0 B"},
		{DiskSize(999e9), "999 GB"},
		{DiskSize(999.6e9), "1 TB"},
		{DiskSize(1.512e15), "1,510 TB"},
		{ByteRate(1234e6, 2), "1.2 GB/s"},
		{RoundedRate(1234), "1,230/s"},
	})
}

func TestDurations(t *testing.T) {
	t.Parallel()
	checkTexts(t, []textCase{
		{Duration(12346 * time.Microsecond), "12.35 ms"},
		{RoundedDuration(12346 * time.Microsecond), "12 ms"},
		{RoundedSeconds(0), "0 s"},
		{RoundedSeconds(0.9996), "1 s"},
		{RoundedSeconds(1.65), "1.7 s"},
		{RoundedSeconds(64.6), "65 s"},
		{RoundedSeconds(188.1), "188 s"},
		{RoundedSeconds(299.7), "5 min"},
		{RoundedSeconds(1621.8), "27 min"},
		{RoundedSeconds(8172), "2.3 h"},
		{RoundedDuration(365 * day), "365 days"},
		{RoundedSeconds(1234 * 365 * day.Seconds()), "1,234 years"},
		{DurationInTwoUnits(10440 * time.Millisecond), "10.4 s"},
		{DurationInTwoUnits(359700 * time.Millisecond), "6 min"},
		{DurationInTwoUnits(140 * time.Minute), "2 h 20 min"},
		{DurationInSeconds(8250*time.Millisecond, 3), "8.250 s"},
	})
}

func TestTimes(t *testing.T) {
	t.Parallel()
	const early, secondDay = 349200 * time.Millisecond, 1506 * time.Minute
	checkTexts(t, []textCase{
		{TimeInRun(early, 8*time.Minute), "349 s"},
		{TimeInRun(early, 30*time.Minute), "5 min 49 s"},
		{TimeInRun(440*time.Minute, day), "07:20"},
		{TimeInRun(secondDay, 2*day), "01:06 on day 2"},
		{TimeOfDay(early), "00:06"},
		{TimeOfDay(day - time.Second), "24:00"},
		{TimeOfDay(secondDay), "day 2, 01:06"},
		{Timestamp(early), "00:05:49"},
		{Timestamp(secondDay), "day 2, 01:06:00"},
		{Date(secondDay), "1970-01-02"},
		{UTCOffset(0), "UTC+00:00"},
		{UTCOffset(-210 * time.Minute), "UTC-03:30"},
	})
}

func TestValuesInFiles(t *testing.T) {
	t.Parallel()
	checkTexts(t, []textCase{
		{Decimal(1.25e-7), "0.000000125"},
		{DecimalToSixPlaces(1.0 / 3), "0.333333"},
		{DecimalToSixPlaces(1000), "1000"},
		{RoundedDecimal(12345), "12300"},
		{ExactDuration(0), "0 s"},
		{ExactDuration(90*time.Second + 1), "1 min 30 s 1 ns"},
		{ExactDecimalDuration(90 * time.Second), "90 s"},
		{ExactDecimalDuration(250 * time.Microsecond), "0.25 ms"},
		{ExactBytes(1536), "1,536 B"},
		{ExactBytes(2 * unit.MB), "2 MB"},
		{ExactBinaryBytes(2 * unit.MB), "2000000 B"},
		{ExactBinaryBytes(1536 * unit.MiB), "1536 MiB"},
		{ExactByteRate(93.75e6), "93.75 MB/s"},
		{DecimalRate(1234.4), "1234/s"},
		{DecimalRate(12.34), "12.3/s"},
		{DecimalRate(0.001), "0.001/s"},
	})
}

func TestWords(t *testing.T) {
	t.Parallel()
	items := strings.Fields("a b c d e")
	checkTexts(t, []textCase{
		{Count(0, "run"), "0 runs"},
		{Count(1, "run"), "1 run"},
		{Count(int64(1000), "run"), "1,000 runs"},
		{CountIsOrAre(1, "row"), "1 row is"},
		{CountIsOrAre(2, "row"), "2 rows are"},
		{Times(1), "once"},
		{Times(3), "3 times"},
		{List(nil), ""},
		{List(items[:1]), "a"},
		{List(items[:3]), "a, b and c"},
		{Alternatives(items[:3]), "a, b or c"},
		{List(Abbreviate(items, 5, 2)), "a, b, c, d and e"},
		{List(Abbreviate(items, 4, 2)), "a, b and 3 more"},
		{CommaList(items, 5, 2), "a, b, c, d, e"}, // Abbreviate did not change the items.
		{CommaList(slices.Repeat(items, 201), 5, 2), "a, b and 1,003 more"},
		{Names("topic", nil), ""},
		{Names("topic", items[:1]), "topic a"},
		{Names("topic", items[:4]), "topics a, b, c and d"},
		{Names("topic", items), "topics a, b, c, d and e"},
		{Names("topic", []string{"a", "b", "c", "orders", "refunds"}), "topics a, b, c and 2 others"},
		{Capitalize("élan"), "Élan"},
		{Capitalize(""), ""},
		{Sentence("it fails"), "It fails."},
		{Sentence("it fails."), "It fails."},
		{Sentence(""), ""},
	})
}
