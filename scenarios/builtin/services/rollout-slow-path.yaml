# Question: How do users move safely to a new path?
#
# The new API becomes 200 times slower while it serves 5 % of the users, so their requests time out.
#
# What happens: the shadow requests time out too, and the validator notices within seconds. But an
# operator needs 5 min to roll back, and the next step moves a quarter of the users in the meantime.
#
# Look at rollout.users_affected for each step. rollout-slow-path-automatic meets the objective.
#
# A new path that returns errors is noticed in the same way. To see it, replace the fault with
# {at: 6 min, kind: service_errors, target: new-api, share: 20 %}.
scenario: rollout-slow-path
description: The new path slows down during the rollout, and its users time out until an operator rolls back.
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
      rollback_after: 5 min

faults:
  - {at: 6 min, kind: service_slow, target: new-api, factor: 200}

objectives:
  - requests.availability >= 99.9 %

expect:
  # The first timeout comes after 0.5 s, and 19 mismatches per second follow: 20 take about 1 s.
  - max(rollout.detection_time) < 4 s
  # 2 min x 10/s and 3 min x 50/s are 10,200 requests, with a standard deviation of about 100.
  - requests.failed > 9500
  - requests.failed < 11000
