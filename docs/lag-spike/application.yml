spring:
  kafka:
    consumer:
      group-id: fulfilment
      max-poll-records: 200
    listener:
      concurrency: 3
