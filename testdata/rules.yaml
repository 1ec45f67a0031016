groups:
  - name: kafka
    rules:
      - alert: UnderReplicated
        expr: sum(kafka_server_replicamanager_underreplicatedpartitions) > 0
