<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="kafkasim check" tests="4" failures="1" errors="0" skipped="1" time="1.500">
  <testsuite name="kafkasim check" tests="4" failures="1" errors="0" skipped="1" time="1.500">
    <testcase classname="kafka/orders.yaml" name="orders" file="kafka/orders.yaml" time="0.000">
      <system-out>better: produce.stall 30 s → 8.7 s</system-out>
    </testcase>
    <testcase classname="kafka/payments.yaml" name="payments" file="kafka/payments.yaml" time="1.500">
      <failure message="app → payments: 1 copy when a record is acknowledged (acks=1); before: 2 copies" type="worse">app → payments: 1 copy when a record is acknowledged (acks=1); before: 2 copies&#xA;records.lost.acked == 0 does not hold: it is 12.3 (exceeded in 32 of 32 runs)&#xA;known: max(produce.stall) &lt; 1 s does not hold: it is 8.7 s</failure>
    </testcase>
    <testcase classname="kafka/clicks.yaml" name="clicks" file="kafka/clicks.yaml" time="0.000"></testcase>
    <testcase classname="kafka/views.yaml" name="views" file="kafka/views.yaml" time="0.000">
      <skipped message="P(records.lost.acked &gt; 0) &lt;= 1e-06: inconclusive">P(records.lost.acked &gt; 0) &lt;= 1e-06: inconclusive (about 3,700,000 runs would settle it)</skipped>
    </testcase>
  </testsuite>
</testsuites>
