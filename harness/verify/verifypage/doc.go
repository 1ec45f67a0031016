// Package verifypage builds the reports and charts of `kafkasim verify`, which compare predictions with
// measurements on real Kafka.
package verifypage
