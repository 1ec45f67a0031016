package host

import (
	"fmt"
	"math"
)

// A TokenBucket is a rate limit with burst credit, as used by cloud networks and volumes. Credit
// accrues continuously at BaseRate and can be spent at up to PeakRate. Unused credit accumulates up
// to Capacity, and spending above BaseRate draws it down. Amounts are bytes or operations, and
// rates are per second. The zero value is not usable; call NewTokenBucket.
//
// Source: Amazon EBS user guide, "I/O credits and burst performance" (gp2). EC2 documents the same
// rule for instance networks, without giving the bucket size.
type TokenBucket struct {
	BaseRate, PeakRate float64 // sustained and burst rates per second; 0 < BaseRate ≤ PeakRate
	Capacity           float64 // maximum burst credit; 0 for a bucket that cannot burst
	credit             float64 // current credit, from 0 to Capacity
}

// NewTokenBucket returns a full bucket. It panics unless 0 < base ≤ peak and capacity ≥ 0.
func NewTokenBucket(base, peak, capacity float64) TokenBucket {
	if !(base > 0) || !(peak >= base) || !(capacity >= 0) || math.IsInf(peak, 1) {
		panic(fmt.Sprintf("host: bucket of base %g, peak %g, capacity %g; they must be positive and in order",
			base, peak, capacity))
	}
	if peak == base {
		capacity = 0
	}
	return TokenBucket{BaseRate: base, PeakRate: peak, Capacity: capacity, credit: capacity}
}

// BurstSeconds returns how many seconds the current credit lasts at PeakRate.
func (b *TokenBucket) BurstSeconds() float64 {
	if b.PeakRate <= b.BaseRate {
		return 0
	}
	return b.credit / (b.PeakRate - b.BaseRate)
}

// SecondsToSpend returns how many seconds it takes to spend amount at full speed: at PeakRate while
// credit lasts, then at BaseRate.
func (b *TokenBucket) SecondsToSpend(amount float64) float64 {
	if amount <= b.credit { // The credit alone covers the amount, which saves the division in BurstSeconds.
		return amount / b.PeakRate
	}
	burst := b.BurstSeconds()
	atPeak := burst * b.PeakRate
	if amount <= atPeak {
		return amount / b.PeakRate
	}
	return burst + (amount-atPeak)/b.BaseRate
}

// MaxAmountIn returns the most that can be spent in the given number of seconds. It is the inverse
// of SecondsToSpend.
func (b *TokenBucket) MaxAmountIn(seconds float64) float64 {
	burst := b.BurstSeconds()
	if seconds <= burst {
		return float64(seconds * b.PeakRate)
	}
	return float64(burst*b.PeakRate) + float64((seconds-burst)*b.BaseRate)
}

// Advance updates the credit for a period of seconds in which amount was spent. amount must not
// exceed MaxAmountIn(seconds).
func (b *TokenBucket) Advance(seconds, amount float64) {
	// Comparisons are much faster here than min and max, which must handle NaN and -0.
	b.credit = b.credit + float64(seconds*b.BaseRate) - amount
	switch {
	case b.credit >= b.Capacity:
		b.credit = b.Capacity
	case b.credit <= 0:
		b.credit = 0
	}
}
