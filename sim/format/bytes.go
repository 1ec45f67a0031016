package format

import (
	"fmt"
	"math"
)

// Bytes formats a size in a binary unit with up to four significant digits, as in "1.5 KiB".
func Bytes(bytes float64) string { return Quantity(bytes, "bytes") }

// RoundedBytes formats a size in a binary unit with three significant digits, as in "39.9 KiB".
func RoundedBytes(bytes float64) string {
	unit := math.Pow(1024, math.Floor(math.Log2(max(1, bytes))/10))
	return Bytes(RoundSignificant(bytes/unit, 3) * unit)
}

// DiskSize formats a size as disks are sold: in GB or TB, with three significant digits.
func DiskSize(bytes float64) string {
	if bytes < 0.9995e12 {
		return fmt.Sprintf("%.3g GB", bytes/1e9)
	}
	return Significant(bytes/1e12, 3) + " TB"
}

// ByteRate formats bytes per second in a decimal unit with the given significant digits, as in
// "1.2 GB/s".
func ByteRate(rate float64, digits int) string { return SignificantQuantity(rate, "bytes/s", digits) }

// RoundedRate formats records or events per second with three significant digits, as in "1,230/s".
func RoundedRate(rate float64) string { return Significant(rate, 3) + "/s" }

// withUnitPrefix divides value by base until it is less than base, and formats it with the matching
// unit from names, as in "1.5 KiB".
func withUnitPrefix(value, base float64, names []string) string {
	i := 0
	for i < len(names)-1 && math.Abs(value) >= base*(1-5e-5) {
		value /= base
		i++
	}
	return Number(value) + " " + names[i]
}
