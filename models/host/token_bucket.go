package host

import (
	"fmt"
	"math"
)

// A TokenBucket is a rate limit with burst credit, as used by cloud networks and volumes. Credit
// accrues continuously at Base and can be spent at up to Peak. Unused credit accumulates up to
// Capacity, and spending above Base draws it down. Amounts are bytes or operations, and rates are
// per second. The zero value is not usable; call NewTokenBucket.
//
// Source: Amazon EBS user guide, "I/O credits and burst performance" (gp2). EC2 documents the same
// rule for instance networks, without giving the bucket size.
type TokenBucket struct {
	Base, Peak float64 // sustained and burst rate per second; 0 < Base ≤ Peak
	Capacity   float64 // maximum credit; 0 exactly when Peak = Base
	credit     float64 // current credit, from 0 to Capacity
}

// NewTokenBucket returns a full bucket. It panics unless 0 < base ≤ peak and capacity ≥ 0.
func NewTokenBucket(base, peak, capacity float64) TokenBucket {
	if !(base > 0) || !(peak >= base) || !(capacity >= 0) || math.IsInf(peak, 1) {
		panic(fmt.Sprintf("host: bucket of base %g, peak %g, capacity %g; they must be positive and in order", base, peak, capacity))
	}
	if peak == base {
		capacity = 0
	}
	return TokenBucket{Base: base, Peak: peak, Capacity: capacity, credit: capacity}
}

// BurstSeconds returns how many seconds the current credit lasts at the Peak rate.
func (b *TokenBucket) BurstSeconds() float64 {
	if b.Peak <= b.Base {
		return 0
	}
	return b.credit / (b.Peak - b.Base)
}

// SecondsToSpend returns how many seconds it takes to spend amount at full speed: at Peak while credit
// lasts, then at Base.
func (b *TokenBucket) SecondsToSpend(amount float64) float64 {
	burst := b.BurstSeconds()
	atPeak := burst * b.Peak
	if amount <= atPeak {
		return amount / b.Peak
	}
	return burst + (amount-atPeak)/b.Base
}

// MaxAmountIn returns the most that can be spent in the given number of seconds. It is the inverse
// of SecondsToSpend.
func (b *TokenBucket) MaxAmountIn(seconds float64) float64 {
	burst := b.BurstSeconds()
	if seconds <= burst {
		return float64(seconds * b.Peak)
	}
	return float64(burst*b.Peak) + float64((seconds-burst)*b.Base)
}

// Advance updates the credit for a period of seconds in which amount was spent. amount must not
// exceed MaxAmountIn(seconds).
func (b *TokenBucket) Advance(seconds, amount float64) {
	b.credit = min(b.Capacity, max(0, b.credit+float64(seconds*b.Base)-amount))
}
