# Self-managed Kafka on Azure virtual machines. aws.yaml explains the common keys.
provider: azure
title: Kafka on Azure
cloud: Azure
currency: USD
region: eastus
priced: 2026-06-18
zone_transfer: 0           # free since 2024-05; second-hand, from three articles
region_transfer: 0.02      # within North America; not checked against a price list
object_storage: 0.026      # zone-redundant hot Blob Storage in westus: infracost 95ba4f49a (2026-08)

unconfirmed: Azure's free cross-zone traffic and its disk prices are second-hand, and its network bandwidth is an upper limit that is not guaranteed.

# Premium SSD v2. Prices: copies of responses from Azure's price API. The limits are estimates; the
# throughput is what the 3,000 free IOPS allow.
volumes:
  - {name: PremiumV2_LRS, price: 0.08, throughput: 125 MB/s, most: 750 MB/s, price_per_mib: 0.042, largest: 64 TiB}

# - price_per_hour: Azure/karpenter-provider-azure 352646f5.
# - cores, memory, network, volumes, disk, disk_read: MicrosoftDocs/azure-compute-docs (2024-07).
# - speed and disk_write are estimates. D2s_v5 is scaled from D4s_v5 except for volumes, and E8s_v5 has the limits of D8s_v5.
machines:
  - {name: Standard_D2s_v5, cores: 2, speed: 1.3, page_cache: 4.5 GiB, network: 1562.5 MB/s, volumes: 85 MB/s, volumes_burst: 1200 MB/s, price_per_hour: 0.096}
  - {name: Standard_D4s_v5, cores: 4, speed: 1.3, page_cache: 10 GiB, network: 1562.5 MB/s, volumes: 145 MB/s, volumes_burst: 1200 MB/s, price_per_hour: 0.192}
  - {name: Standard_D8s_v5, cores: 8, speed: 1.3, page_cache: 18.5 GiB, network: 1562.5 MB/s, volumes: 290 MB/s, volumes_burst: 1200 MB/s, price_per_hour: 0.384}
  - {name: Standard_D16s_v5, cores: 16, speed: 1.3, page_cache: 49 GiB, network: 1562.5 MB/s, volumes: 600 MB/s, volumes_burst: 1200 MB/s, price_per_hour: 0.768}
  - {name: Standard_E8s_v5, cores: 8, speed: 1.3, page_cache: 49 GiB, network: 1562.5 MB/s, volumes: 290 MB/s, volumes_burst: 1200 MB/s, price_per_hour: 0.504}
  - {name: Standard_L8s_v3, cores: 8, speed: 1.3, page_cache: 49 GiB, network: 1562.5 MB/s, disk: 1.92 TB, disk_write: 1000 MB/s, disk_read: 2000 MB/s, price_per_hour: 0.696}
  - {name: Standard_L16s_v3, cores: 16, speed: 1.3, page_cache: 109.5 GiB, network: 1562.5 MB/s, disk: 3.84 TB, disk_write: 2000 MB/s, disk_read: 4000 MB/s, price_per_hour: 1.392}
