// Package verify compares predictions with measurements: simulated result Sets with many
// replications against a Set with a few repetitions on real Kafka.
//
// # Prediction intervals
//
// A row has one value per repetition: a count, gauge or ratio, or the p50, p99, max or mean of a
// distribution. Its 95 % prediction interval applies to one further repetition. If the model is
// correct, a repetition is exchangeable with the N replications, so it lies below the r-th smallest
// of them with probability at most r/(N+1), whatever the distribution. The interval runs from the
// r-th to the (N+1−r)-th value inclusive, with r = ⌊0.025 (N+1)⌋. Ties only increase the coverage.
// Fewer than 39 replications cannot guarantee 95 %, so such rows are not counted.
//
// Calibration uncertainty is represented by several predicted Sets, each simulated with its own
// draw of the hardware profile. Their samples are pooled. Samples from one draw are correlated, so
// the effective sample size is only N/(1 + (R−1) ρ), where R is the number of replications per draw
// and ρ is the intraclass correlation of the row's ranks, from the analysis of variance. The rank r
// is computed from the effective size. Each row records the coverage that its interval guarantees.
//
// # Which rows count
//
// Every metric that both sides observed has rows. A row counts towards the verdict if it meets
// three conditions:
//
//   - Users rely on its metric (its role is scenario.RoleDecidesVerdict).
//   - It does not duplicate an earlier row in every sample of both sides. Examples of duplicates
//     are a single topic's label and the total, or the p50 and max of partitions that fail over
//     together (within 1 %).
//   - Its outcome could have been different. If every replication predicted one value and every
//     repetition measured it, the row is certain, and counting it would let a model pass on trivial
//     predictions. A constant prediction that differs from the measurement does count.
//
// # The verdict
//
// A correct model fails at most once in 20 times. Of that 5 %, 3 % goes to the pooled coverage, 1 %
// to the coverage of individual scenarios (Holm), and 1 % to gross misses of single rows (Holm over
// all rows of all scenarios). Fewer than 2 repetitions give the verdict "no data".
//
// Coverage. The null hypothesis is that the intervals cover 95 % of the values. The values of one
// repetition are correlated and so are not independent trials: one late election shifts a dozen
// metrics. The simulation provides this correlation. The null distribution of the number of misses
// is resampled by treating randomly chosen replications of one Set as the repetitions, as many as
// were measured. Each value is ranked among all other replications, with ties broken at random, and
// is a miss if it falls in the outer 5 % of ranks. Thus each value misses with a probability of
// exactly 5 %, the values of a repetition are correlated as in the model, repetitions are
// correlated through their shared profile, and the finite number of replications is accounted for.
// P is the fraction of resamples with at least as many misses, relative to the number of values, as
// were measured.
//
// Gross misses. Each measured value is converted to the normal score of its rank among the
// replications, Φ⁻¹((below + (ties+1)/2)/(N+1)). The sum of the scores, divided by its standard
// deviation (which depends on ρ and N), gives a two-sided test. P is never below the smallest value
// that a rank test on so few values can produce, 2/C(N+n, n). With 400 replications, two
// repetitions beyond all of them give P = 2.5e-5.
//
// Negligible differences. A value outside its interval by at most 1 % of the nearest bound is not a
// miss in its row's verdict, and a row without a miss does not fail, however small its P: 15.04 s
// instead of 15.01 s changes no decision. For a ratio, the margin is 1 % of the bound or of its
// complement, whichever is smaller, so that 99.9 % remains distinct from 99.99 %. There is no
// margin at 0 and, in effect, none for counts below 100. The margin only removes failures, so
// correct models do not fail more often. Coverage, scores and goals ignore it.
//
// # Additional statistics
//
// The relative error is the difference of the medians as a fraction of the measured median. If the
// measured median is 0, time errors are relative to 50 ms and all other errors are absolute
// (docs/contract.md).
//
// The interval score of an interval [l, u] and a value y is u − l plus 40 times the distance by
// which y lies outside (Gneiting and Raftery, Strictly proper scoring rules, prediction, and
// estimation, JASA 102 (2007), section 6.2, with α = 5 %). The score has the unit of the metric, so
// it is divided by the score of a reference interval. A reference based only on the scenario (its
// timeouts and duration) would be so wide that any interval looks good: a useless interval of 20 s
// for a failover of 7 to 10 s would score a third of it. The reference is therefore what one could
// predict from the measurements without a simulator: the measured median ± 1.96 standard
// deviations, and at least ± the 10 % of the accuracy goal. Relative to this reference, an interval
// twice as wide as the measured spread scores 2, and so does an interval as wide as the spread that
// always misses by a fortieth of its width. A perfect forecast scores about 1.2.
package verify
