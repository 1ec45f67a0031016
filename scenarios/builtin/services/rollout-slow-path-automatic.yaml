# Question: How do users move safely to a new path?
#
# The services and the fault are the same as in rollout-slow-path. Here the validator's alarm
# triggers the rollback after 10 s, without waiting for an operator.
#
# What happens: 5 % of the users time out for about 12 s, and the later steps never start.
#
# Look at rollout.users_affected and requests.failed.
scenario: rollout-slow-path-automatic
description: The new path slows down during the rollout, and an automatic rollback limits the outage to seconds.
duration: 20 min
replications: 6

services:
  old-api: {instances: 4, threads: 8, time: 10 ms}
  new-api: {instances: 4, threads: 200, time: 5 ms}

requests:
  - name: devices
    to: old-api
    rate: 200/s
    timeout: 500 ms
    rollout:
      to: new-api
      users: 6000
      steps: [{at: 0 s, share: 1 %}, {at: 4 min, share: 5 %}, {at: 8 min, share: 25 %}, {at: 16 min, share: 100 %}]
      shadow: 100 %
      validator: {sample: 10 %, mismatches: 20}
      rollback_after: 10 s

faults:
  - {at: 6 min, kind: service_slow, target: new-api, factor: 200}

objectives:
  - requests.availability >= 99.9 %

expect:
  # The first timeout comes after 0.5 s, and 19 mismatches per second follow: 20 take about 1 s.
  - max(rollout.detection_time) < 4 s
  # At most 14 s x 10/s, plus five standard deviations of 12.
  - max(requests.failed) < 200
