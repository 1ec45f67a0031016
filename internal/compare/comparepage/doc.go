// Package comparepage builds the reports and charts of `kafkasim compare`: two results, the variants of a scenario,
// tenants, and a measured day.
package comparepage
