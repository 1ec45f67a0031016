# A machine as kafkasim 0.1.0 calibrated it on 2026-12-25, from healthy runs only.
# Intel(R) Xeon(R) Processor @ 2.00GHz, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# What was not found is as in container. Factors are 95 % intervals to both sides.
# Warning: the measurement of calibration was disturbed, the load generator of producer busy-leader was late by up to 41ms (99th percentile 14.1ms) for reasons of its own (and 6 more); leave the machine to it and calibrate again.
# Warning: the fit is poor: 124 of 183 figures are more than 25 % off, most of all the p50 of produce.latency{producer=usual-all}, measured 24.5 ms and simulated 112 ms.
# Warning: cpu_per_mb is not identified by the measurements: it is mostly what container has it to be.
# Warning: wakeup is not identified by the measurements: it is mostly what container has it to be.
# Warning: wakeup_spread is not identified by the measurements: it is mostly what container has it to be.
# Warning: client_delay is not identified by the measurements: it is mostly what container has it to be.
# Warning: client_delay_spread is not identified by the measurements: it is mostly what container has it to be.
# Warning: replica_delay is not identified by the measurements: it is mostly what container has it to be.
# Warning: rtt is not identified by the measurements: it is mostly what container has it to be.
# Warning: rtt_spread is not identified by the measurements: it is mostly what container has it to be.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.109309 ms     # fitted, within a factor of 2.33, not identified
rtt_same_rack_p99: 0.27746 ms  # fitted, within a factor of 2.22, not identified
rtt_cross_rack: 0.109309 ms    # fitted, within a factor of 2.33, not identified
rtt_cross_rack_p99: 0.27746 ms # fitted, within a factor of 2.22, not identified
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 16.214958 ms       # fitted, within a factor of 3.55, not identified
cpu_per_request: 0.737981 ms   # fitted, within a factor of 1.30
cpu_idle: 0.06229074789376799  # read 9 times, within a factor of 1.19
cpu_other: 0.0368983804981369  # read 3 times, within a factor of 1.40
wakeup: 0.015753 ms            # fitted, within a factor of 4.35, not identified
wakeup_p99: 0.896055 ms        # fitted, within a factor of 2.21, not identified
client_delay: 0.042134 ms      # fitted, within a factor of 4.13, not identified
client_delay_p99: 0.220235 ms  # fitted, within a factor of 2.30, not identified
client_cpu: 0.804103 ms        # read 27 times, within a factor of 1.17
java_client_cpu: 1.996488 ms   # read 12 times, within a factor of 1.07
replica_delay: 0.521666 ms     # fitted, within a factor of 3.03, not identified
replica_delay_p99: 21.235068 ms # fitted, within a factor of 1.49
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 538.006829 ms        # read 202 times, within a factor of 1.04
gc_every_p99: 991.662973 ms    # read 202 times, within a factor of 1.10
gc_pause: 22.343149 ms         # read 202 times, within a factor of 1.07
gc_pause_p99: 69.577777 ms     # read 202 times, within a factor of 1.10
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 3.153307496 s      # read 9 times, within a factor of 1.10
clean_load_p99: 4.432822987 s  # read 9 times, within a factor of 1.63
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":737980.7066832129,"deviation":0.13219288488347222,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":16214958.319790788,"deviation":0.6458767718962923,"source":"fitted","identified":false},
   {"name":"wakeup","before":50000.00000000001,"after":15753.043250390037,"deviation":0.7501832669186047,"source":"fitted","identified":false},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":1.7370447905542348,"deviation":0.4046096511673788,"source":"fitted","identified":false},
   {"name":"client_delay","before":50000.00000000001,"after":42134.35254145086,"deviation":0.723312104511237,"source":"fitted","identified":false},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.7109176563724133,"deviation":0.42562948047313165,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":521665.75220190553,"deviation":0.5652550905320488,"source":"fitted","identified":false},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.5932190288798218,"deviation":0.20190211733821242,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":109309.48885167719,"deviation":0.43220253049597923,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.40041211613784305,"deviation":0.40744051601951115,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.06229074789376799,"deviation":0.08962584286738,"source":"read","readings":9,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":804103,"deviation":0.07943792113487858,"source":"read","readings":27,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1996487.9999999993,"deviation":0.036047461525579944,"source":"read","readings":12,"identified":true},
   {"name":"cpu_other","before":0,"after":0.0368983804981369,"deviation":0.17320508075688773,"source":"read","readings":3,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":3153307495.999998,"deviation":0.048801059567177445,"source":"read","readings":9,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.14640317869691374,"deviation":0.25,"source":"read","readings":9,"identified":true},
   {"name":"gc_every","before":0,"after":538006828.999999,"deviation":0.01849501456048222,"source":"read","readings":202,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.2628635459179355,"deviation":0.049875466805381644,"source":"read","readings":202,"identified":true},
   {"name":"gc_pause","before":0,"after":22343149,"deviation":0.034355755269479656,"source":"read","readings":202,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.48828702337369273,"deviation":0.049875466805381644,"source":"read","readings":202,"identified":true}
  ],
  "covariance": [
   [0.017474958813814938,0.014047661301147568,-0.007915500836063736,-0.014443524249686144,-0.004866978504141901,-0.003322706381800069,-0.011135345418553445,-0.00400428138709629,0.002390809337444434,0.008547423948624606,0,0,0,0,0,0,0,0,0,0],
   [0.014047661301147568,0.4171568044751753,-0.08550098882772356,0.006311603913147816,-0.11561203960357157,0.009612957629290934,-0.052457900332714164,0.023317004984010264,0.0033262215521155675,-0.02066188670147064,0,0,0,0,0,0,0,0,0,0],
   [-0.007915500836063736,-0.08550098882772356,0.5627749339646705,-0.013692693765253963,0.09511448915742443,-0.016864894345569502,-0.01872334655689279,-0.01922042626691013,-0.022801156985004643,-0.01972064104779209,0,0,0,0,0,0,0,0,0,0],
   [-0.014443524249686144,0.006311603913147816,-0.013692693765253963,0.16370896981778793,0.005869411925705184,0.004718737574589866,-0.0356295747378243,0.009870656822618847,-0.005503664418332954,-0.003891870484718326,0,0,0,0,0,0,0,0,0,0],
   [-0.004866978504141901,-0.11561203960357157,0.09511448915742443,0.005869411925705184,0.5231804005324746,-0.037426275137212105,-0.051664494272606276,0.006362086680243975,-0.02407566008163513,0.07367559647726003,0,0,0,0,0,0,0,0,0,0],
   [-0.003322706381800069,0.009612957629290934,-0.016864894345569502,0.004718737574589866,-0.037426275137212105,0.18116045464782796,0.04144863779823251,-0.014743845398736848,-0.004414970691386747,0.00724823608967872,0,0,0,0,0,0,0,0,0,0],
   [-0.011135345418553445,-0.052457900332714164,-0.01872334655689279,-0.0356295747378243,-0.051664494272606276,0.04144863779823251,0.31951331737239475,-0.07799699236944538,-0.028300238252722605,0.008260607223119838,0,0,0,0,0,0,0,0,0,0],
   [-0.00400428138709629,0.023317004984010264,-0.01922042626691013,0.009870656822618847,0.006362086680243975,-0.014743845398736848,-0.07799699236944538,0.0407644649856533,0.005537765999391423,0.0025115764819243023,0,0,0,0,0,0,0,0,0,0],
   [0.002390809337444434,0.0033262215521155675,-0.022801156985004643,-0.005503664418332954,-0.02407566008163513,-0.004414970691386747,-0.028300238252722605,0.005537765999391423,0.18679902736712783,0.005217513830276957,0,0,0,0,0,0,0,0,0,0],
   [0.008547423948624606,-0.02066188670147064,-0.01972064104779209,-0.003891870484718326,0.07367559647726003,0.00724823608967872,0.008260607223119838,0.0025115764819243023,0.005217513830276957,0.16600777409424552,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.00803279170968829,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.006310383314231188,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.0012994194824381662,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.03,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.002381543414879201,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0625,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00034206556359244936,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0024875621890547263,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0011803179201363792,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0024875621890547263]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0012410869999999997,"before":0.0011188545789473684,"fitted":0.0019148795,"error":0.012480768755414134},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.001623519791907514,"before":0.001312792456064948,"fitted":0.0026083087874868923,"error":0.08224846879749623},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0022970363999999994,"before":0.0015436449999999997,"fitted":0.0037206423799999995,"error":0.10628879136523812},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.008102542819999997,"before":0.003113451459999999,"fitted":0.011950325064999994,"error":0.9051771883027933},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.0042721272499999996,"before":0.0022864302105263168,"fitted":0.006823935500000001,"error":0.014991509899690432},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.005528976279373368,"before":0.0027915667983558984,"fitted":0.010839158811804006,"error":0.10585577390703034},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.008575384900000002,"before":0.003056025549999999,"fitted":0.019221708499999997,"error":0.11939760771896112},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.024062852949999998,"before":0.01784676319999999,"fitted":0.07236747257999998,"error":0.9509241446924102},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.0019343357499999997,"before":0.0011781728,"fitted":0.002565820421052631,"error":0.013188944761665846},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.0029122640560131784,"before":0.0013629037455995595,"fitted":0.0037908202898062353,"error":0.06133407079462007},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.005509938900000004,"before":0.0017636004999999995,"fitted":0.0063913983,"error":0.045862020959824466},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.018542099549999996,"before":0.0035605702400000002,"fitted":0.02356150219999997,"error":0.15947636482888078},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.007354776700000001,"before":0.0023644836333333325,"fitted":0.011229865958333328,"error":0.017306798457787667},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.010126533707401035,"before":0.0027955204182065208,"fitted":0.01913981379590112,"error":0.05772167391932179},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.0220135415,"before":0.0034148928571428564,"fitted":0.04334550969999997,"error":0.09608879939653592},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.035152199489999994,"before":0.014653849399999997,"fitted":0.11420827581000004,"error":0.533493088972389},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.007931903874999998,"before":0.007433084038461538,"fitted":0.00878519257009346,"error":0.00755719232017657},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.007846133090333844,"before":0.00731628549217908,"fitted":0.00903559294337483,"error":0.014399348479880794},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.012108212393333337,"before":0.011567900420138891,"fitted":0.013136186192307697,"error":0.028803541672317173},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.018519489975,"before":0.01245310599772727,"fitted":0.028999679499999993,"error":0.10978204308151412},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.011899465000000005,"before":0.008598413819444446,"fitted":0.0153120718045977,"error":0.005189197569692688},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.012875329440465728,"before":0.00860974412442224,"fitted":0.020307968604860536,"error":0.014844673691049878},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.019940420000000004,"before":0.01276492036910569,"fitted":0.03655270312500001,"error":0.036656722080278356},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.039680736539999976,"before":0.018865192100000042,"fitted":0.11533025185000018,"error":0.25894471266977476},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0016588790000000007,"before":0.0012727381818181814,"fitted":0.002443117482142857,"error":0.019235093469397842},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.002373236323529412,"before":0.0017642769841530054,"fitted":0.0037876126363636377,"error":0.10733697051577479},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.0040361977,"before":0.0020807670000000003,"fitted":0.0065757180500000045,"error":0.11769406954258771},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.01113915298,"before":0.011327896900000004,"fitted":0.021350644975000003,"error":0.7201365580850024},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.005529599500000001,"before":0.002577748666666666,"fitted":0.008949759874999998,"error":0.026221046212001227},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.006979558052469134,"before":0.0033165282283680163,"fitted":0.01364080854836031,"error":0.04609211904358534},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.011029708200000004,"before":0.004073062200000001,"fitted":0.027155933500000003,"error":0.08665732636682437},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.027771534599999995,"before":0.0237069919,"fitted":0.07273316306499998,"error":0.28639178438308316},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.00901611505,"before":0.0067350576596385565,"fitted":0.008836085949541285,"error":0.0027537333357403595},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.010007567238951895,"before":0.006609766178349483,"fitted":0.012691310423055793,"error":0.020762490603692205},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.013652786550000006,"before":0.007529750693181818,"fitted":0.02231869384375001,"error":0.023289278480290193},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.034397224529999985,"before":0.010131046225000006,"fitted":0.06796232971000003,"error":0.1969655104555295},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.024526847750000007,"before":0.007961700778145698,"fitted":0.11157868024999999,"error":0.002199646239065321},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.033151042572105896,"before":0.008354590473933015,"fitted":0.11685202192742297,"error":0.0265781693690509},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.06389104595,"before":0.009276978158181817,"fitted":0.20722211992068967,"error":0.022831195772705645},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.12941787067000005,"before":0.032755547349999976,"fitted":0.30170677175000005,"error":0.2369760605837731},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.004206591250000002,"before":0.002344839294117648,"fitted":0.006975760300000002,"error":0.006865940069435788},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.005388982142661179,"before":0.0028161948606439213,"fitted":0.010773240908550849,"error":0.10102602221744279},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.008706456900000001,"before":0.003126768685714287,"fitted":0.018767871624999998,"error":0.06925489607007357},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.022525377849999997,"before":0.018571591300000013,"fitted":0.06729891767499997,"error":0.6985555628467385},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.007720140599999999,"before":0.002408289480769232,"fitted":0.010746732750000005,"error":0.010907106606133908},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.01006125095286195,"before":0.0028463965284308366,"fitted":0.01714142577734416,"error":0.06253507752954299},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.020847001500000004,"before":0.00348716988,"fitted":0.0358977072111111,"error":0.078673596614725},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.03606052851999999,"before":0.014117764280000007,"fitted":0.09950855108500006,"error":0.5674772446815195},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.011853823250000001,"before":0.008794991107361962,"fitted":0.015258788500000002,"error":0.004057856751646506},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.012667991713628902,"before":0.008791721187280206,"fitted":0.019641256187548365,"error":0.011821862958964771},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.01902837725,"before":0.012870926689534884,"fitted":0.03333796390909091,"error":0.0310235898080935},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.038607257049999975,"before":0.018340685649999997,"fitted":0.10504110009999924,"error":0.2371850914131743},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.005570558999999999,"before":0.0027558395937500014,"fitted":0.008901972666666664,"error":0.006912085359285108},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.007056875088888891,"before":0.003510547073851202,"fitted":0.013571201227693603,"error":0.04290252131281521},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.011091967500000004,"before":0.0041508857,"fitted":0.025775308500000007,"error":0.0427107182581556},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.029406002499999997,"before":0.024080547399999996,"fitted":0.07745830863999988,"error":0.26391535394988486},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.023592958999999997,"before":0.008126880516949153,"fitted":0.05243519370731708,"error":0.0027182122534465717},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.02930065181073113,"before":0.00870836986416089,"fitted":0.07907855262607828,"error":0.031423270520748905},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.05165110606666665,"before":0.010220510757894739,"fitted":0.17413446559459458,"error":0.027057504828752982},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.11380195315999997,"before":0.03212312559999999,"fitted":0.27191905816666684,"error":0.2693345843871133},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.0228811140737748,"before":0.39747993635238094,"fitted":1.0701142668785715,"error":0.02},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0019415029999999998,"before":0.0011188545789473684,"fitted":0.0019148795,"error":0.012480768755414134},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.0029477602687861273,"before":0.001312792456064948,"fitted":0.0026083087874868923,"error":0.08224846879749623},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.005609881200000002,"before":0.0015436449999999997,"fitted":0.0037206423799999995,"error":0.10628879136523812},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.017402428900000003,"before":0.003113451459999999,"fitted":0.011950325064999994,"error":0.9051771883027933},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.007155711249999999,"before":0.0022864302105263168,"fitted":0.006823935500000001,"error":0.014991509899690432},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.010219773514360316,"before":0.0027915667983558984,"fitted":0.010839158811804006,"error":0.10585577390703034},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.0208863225,"before":0.003056025549999999,"fitted":0.019221708499999997,"error":0.11939760771896112},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.04655284207000001,"before":0.01784676319999999,"fitted":0.07236747257999998,"error":0.9509241446924102},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.006328319750000001,"before":0.0011781728,"fitted":0.002565820421052631,"error":0.013188944761665846},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.009849090077429984,"before":0.0013629037455995595,"fitted":0.0037908202898062353,"error":0.06133407079462007},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.020729036500000003,"before":0.0017636004999999995,"fitted":0.0063913983,"error":0.045862020959824466},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.05740036002999999,"before":0.0035605702400000002,"fitted":0.02356150219999997,"error":0.15947636482888078},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.05419827149999999,"before":0.0023644836333333325,"fitted":0.011229865958333328,"error":0.017306798457787667},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.08473469600860585,"before":0.0027955204182065208,"fitted":0.01913981379590112,"error":0.05772167391932179},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.20232273829999997,"before":0.0034148928571428564,"fitted":0.04334550969999997,"error":0.09608879939653592},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.4122895972499999,"before":0.014653849399999997,"fitted":0.11420827581000004,"error":0.533493088972389},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.020429026833333336,"before":0.007433084038461538,"fitted":0.00878519257009346,"error":0.00755719232017657},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.0392753566417194,"before":0.00731628549217908,"fitted":0.00903559294337483,"error":0.014399348479880794},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.08933430534999998,"before":0.011567900420138891,"fitted":0.013136186192307697,"error":0.028803541672317173},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.234401300395,"before":0.01245310599772727,"fitted":0.028999679499999993,"error":0.10978204308151412},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.14064025575,"before":0.008598413819444446,"fitted":0.0153120718045977,"error":0.005189197569692688},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.209507115232645,"before":0.00860974412442224,"fitted":0.020307968604860536,"error":0.014844673691049878},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.4754243580000001,"before":0.01276492036910569,"fitted":0.03655270312500001,"error":0.036656722080278356},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.8582384842399995,"before":0.018865192100000042,"fitted":0.11533025185000018,"error":0.25894471266977476},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.019005439,"before":0.0012727381818181814,"fitted":0.002443117482142857,"error":0.019235093469397842},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.036785058009803924,"before":0.0017642769841530054,"fitted":0.0037876126363636377,"error":0.10733697051577479},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.0950009852,"before":0.0020807670000000003,"fitted":0.0065757180500000045,"error":0.11769406954258771},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.18976079778,"before":0.011327896900000004,"fitted":0.021350644975000003,"error":0.7201365580850024},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.152567807,"before":0.002577748666666666,"fitted":0.008949759874999998,"error":0.026221046212001227},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.17698630892283948,"before":0.0033165282283680163,"fitted":0.01364080854836031,"error":0.04609211904358534},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.350853529,"before":0.004073062200000001,"fitted":0.027155933500000003,"error":0.08665732636682437},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.504113397,"before":0.0237069919,"fitted":0.07273316306499998,"error":0.28639178438308316},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.0213756585,"before":0.0067350576596385565,"fitted":0.008836085949541285,"error":0.0027537333357403595},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.040953795390692216,"before":0.006609766178349483,"fitted":0.012691310423055793,"error":0.020762490603692205},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.09313976290000005,"before":0.007529750693181818,"fitted":0.02231869384375001,"error":0.023289278480290193},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.2602722914099999,"before":0.010131046225000006,"fitted":0.06796232971000003,"error":0.1969655104555295},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.3693234466428571,"before":0.007961700778145698,"fitted":0.11157868024999999,"error":0.002199646239065321},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.43568610724930856,"before":0.008354590473933015,"fitted":0.11685202192742297,"error":0.0265781693690509},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.8072986614500001,"before":0.009276978158181817,"fitted":0.20722211992068967,"error":0.022831195772705645},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":1.069222460595,"before":0.032755547349999976,"fitted":0.30170677175000005,"error":0.2369760605837731},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.00681983975,"before":0.002344839294117648,"fitted":0.006975760300000002,"error":0.006865940069435788},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.009690727190672155,"before":0.0028161948606439213,"fitted":0.010773240908550849,"error":0.10102602221744279},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.0181600255,"before":0.003126768685714287,"fitted":0.018767871624999998,"error":0.06925489607007357},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.041905028409999996,"before":0.018571591300000013,"fitted":0.06729891767499997,"error":0.6985555628467385},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.03407871899999999,"before":0.002408289480769232,"fitted":0.010746732750000005,"error":0.010907106606133908},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.060401342832491586,"before":0.0028463965284308366,"fitted":0.01714142577734416,"error":0.06253507752954299},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.14895022070000005,"before":0.00348716988,"fitted":0.0358977072111111,"error":0.078673596614725},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.3482530609999998,"before":0.014117764280000007,"fitted":0.09950855108500006,"error":0.5674772446815195},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.09690316734375,"before":0.008794991107361962,"fitted":0.015258788500000002,"error":0.004057856751646506},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.15545545328648058,"before":0.008791721187280206,"fitted":0.019641256187548365,"error":0.011821862958964771},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.35587504316666674,"before":0.012870926689534884,"fitted":0.03333796390909091,"error":0.0310235898080935},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.8423473145374998,"before":0.018340685649999997,"fitted":0.10504110009999924,"error":0.2371850914131743},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.10852761500000001,"before":0.0027558395937500014,"fitted":0.008901972666666664,"error":0.006912085359285108},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.13389422775079365,"before":0.003510547073851202,"fitted":0.013571201227693603,"error":0.04290252131281521},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.266338303,"before":0.0041508857,"fitted":0.025775308500000007,"error":0.0427107182581556},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.48832184250000005,"before":0.024080547399999996,"fitted":0.07745830863999988,"error":0.26391535394988486},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.21792904466666665,"before":0.008126880516949153,"fitted":0.05243519370731708,"error":0.0027182122534465717},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.2761580546711871,"before":0.00870836986416089,"fitted":0.07907855262607828,"error":0.031423270520748905},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.6423576572999999,"before":0.010220510757894739,"fitted":0.17413446559459458,"error":0.027057504828752982},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":1.00885594106,"before":0.03212312559999999,"fitted":0.27191905816666684,"error":0.2693345843871133},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.1616548263532407,"before":0.39747993635238094,"fitted":1.0701142668785715,"error":0.02},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0019128310000000003,"before":0.0011188545789473684,"fitted":0.0019148795,"error":0.012480768755414134},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.0027866487138728325,"before":0.001312792456064948,"fitted":0.0026083087874868923,"error":0.08224846879749623},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.005790105200000001,"before":0.0015436449999999997,"fitted":0.0037206423799999995,"error":0.10628879136523812},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.01243676618,"before":0.003113451459999999,"fitted":0.011950325064999994,"error":0.9051771883027933},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.008069119499999998,"before":0.0022864302105263168,"fitted":0.006823935500000001,"error":0.014991509899690432},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.010152327318537858,"before":0.0027915667983558984,"fitted":0.010839158811804006,"error":0.10585577390703034},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.019435792500000004,"before":0.003056025549999999,"fitted":0.019221708499999997,"error":0.11939760771896112},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.03475636207,"before":0.01784676319999999,"fitted":0.07236747257999998,"error":0.9509241446924102},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.0029777915000000006,"before":0.0011781728,"fitted":0.002565820421052631,"error":0.013188944761665846},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.00424143799011532,"before":0.0013629037455995595,"fitted":0.0037908202898062353,"error":0.06133407079462007},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.008660582100000005,"before":0.0017636004999999995,"fitted":0.0063913983,"error":0.045862020959824466},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.023195155549999992,"before":0.0035605702400000002,"fitted":0.02356150219999997,"error":0.15947636482888078},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.013287423500000003,"before":0.0023644836333333325,"fitted":0.011229865958333328,"error":0.017306798457787667},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.019995005237521513,"before":0.0027955204182065208,"fitted":0.01913981379590112,"error":0.05772167391932179},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.0400949239,"before":0.0034148928571428564,"fitted":0.04334550969999997,"error":0.09608879939653592},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.11617959916999998,"before":0.014653849399999997,"fitted":0.11420827581000004,"error":0.533493088972389},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.010998704576923075,"before":0.007433084038461538,"fitted":0.00878519257009346,"error":0.00755719232017657},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.011993828128300243,"before":0.00731628549217908,"fitted":0.00903559294337483,"error":0.014399348479880794},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.0185688060625,"before":0.011567900420138891,"fitted":0.013136186192307697,"error":0.028803541672317173},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.04969857007000002,"before":0.01245310599772727,"fitted":0.028999679499999993,"error":0.10978204308151412},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.03199249049999999,"before":0.008598413819444446,"fitted":0.0153120718045977,"error":0.005189197569692688},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.04349239006700351,"before":0.00860974412442224,"fitted":0.020307968604860536,"error":0.014844673691049878},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.08986296240000001,"before":0.01276492036910569,"fitted":0.03655270312500001,"error":0.036656722080278356},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.15977152437999986,"before":0.018865192100000042,"fitted":0.11533025185000018,"error":0.25894471266977476},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0022773750000000003,"before":0.0012727381818181814,"fitted":0.002443117482142857,"error":0.019235093469397842},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.0037009168790849683,"before":0.0017642769841530054,"fitted":0.0037876126363636377,"error":0.10733697051577479},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.007297433199999997,"before":0.0020807670000000003,"fitted":0.0065757180500000045,"error":0.11769406954258771},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.020770978900000004,"before":0.011327896900000004,"fitted":0.021350644975000003,"error":0.7201365580850024},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.008978430999999997,"before":0.002577748666666666,"fitted":0.008949759874999998,"error":0.026221046212001227},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.012825508746913577,"before":0.0033165282283680163,"fitted":0.01364080854836031,"error":0.04609211904358534},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.024943001000000003,"before":0.004073062200000001,"fitted":0.027155933500000003,"error":0.08665732636682437},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.05855772596000001,"before":0.0237069919,"fitted":0.07273316306499998,"error":0.28639178438308316},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.011581439562499997,"before":0.0067350576596385565,"fitted":0.008836085949541285,"error":0.0027537333357403595},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.013215672145874068,"before":0.006609766178349483,"fitted":0.012691310423055793,"error":0.020762490603692205},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.02075634275,"before":0.007529750693181818,"fitted":0.02231869384375001,"error":0.023289278480290193},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.04068868052999997,"before":0.010131046225000006,"fitted":0.06796232971000003,"error":0.1969655104555295},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.0924057595,"before":0.007961700778145698,"fitted":0.11157868024999999,"error":0.002199646239065321},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.09773969160015804,"before":0.008354590473933015,"fitted":0.11685202192742297,"error":0.0265781693690509},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.18021089207500002,"before":0.009276978158181817,"fitted":0.20722211992068967,"error":0.022831195772705645},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.230605454515,"before":0.032755547349999976,"fitted":0.30170677175000005,"error":0.2369760605837731},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.007268351374999999,"before":0.002344839294117648,"fitted":0.006975760300000002,"error":0.006865940069435788},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.00963374041426612,"before":0.0028161948606439213,"fitted":0.010773240908550849,"error":0.10102602221744279},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.018356633500000004,"before":0.003126768685714287,"fitted":0.018767871624999998,"error":0.06925489607007357},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.03495821241000001,"before":0.018571591300000013,"fitted":0.06729891767499997,"error":0.6985555628467385},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.012713982999999996,"before":0.002408289480769232,"fitted":0.010746732750000005,"error":0.010907106606133908},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.017640727061447814,"before":0.0028463965284308366,"fitted":0.01714142577734416,"error":0.06253507752954299},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.0353370106,"before":0.00348716988,"fitted":0.0358977072111111,"error":0.078673596614725},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.09020899316,"before":0.014117764280000007,"fitted":0.09950855108500006,"error":0.5674772446815195},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.026286079906249996,"before":0.008794991107361962,"fitted":0.015258788500000002,"error":0.004057856751646506},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.035293863367706624,"before":0.008791721187280206,"fitted":0.019641256187548365,"error":0.011821862958964771},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.06896259649999999,"before":0.012870926689534884,"fitted":0.03333796390909091,"error":0.0310235898080935},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.14686879730999997,"before":0.018340685649999997,"fitted":0.10504110009999924,"error":0.2371850914131743},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.008421374999999997,"before":0.0027558395937500014,"fitted":0.008901972666666664,"error":0.006912085359285108},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.011842850171428575,"before":0.003510547073851202,"fitted":0.013571201227693603,"error":0.04290252131281521},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.023396350999999996,"before":0.0041508857,"fitted":0.025775308500000007,"error":0.0427107182581556},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.0556662777,"before":0.024080547399999996,"fitted":0.07745830863999988,"error":0.26391535394988486},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.04691185945454546,"before":0.008126880516949153,"fitted":0.05243519370731708,"error":0.0027182122534465717},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.06792484287460691,"before":0.00870836986416089,"fitted":0.07907855262607828,"error":0.031423270520748905},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.1498415096,"before":0.010220510757894739,"fitted":0.17413446559459458,"error":0.027057504828752982},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.22112632755500003,"before":0.03212312559999999,"fitted":0.27191905816666684,"error":0.2693345843871133},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.1979934786301993,"before":0.39747993635238094,"fitted":1.0701142668785715,"error":0.02}
  ],
  "warnings": [
   "the measurement of calibration was disturbed, the load generator of producer busy-leader was late by up to 41ms (99th percentile 14.1ms) for reasons of its own (and 6 more); leave the machine to it and calibrate again",
   "the fit is poor: 124 of 183 figures are more than 25 % off, most of all the p50 of produce.latency{producer=usual-all}, measured 24.5 ms and simulated 112 ms",
   "cpu_per_mb is not identified by the measurements: it is mostly what container has it to be",
   "wakeup is not identified by the measurements: it is mostly what container has it to be",
   "wakeup_spread is not identified by the measurements: it is mostly what container has it to be",
   "client_delay is not identified by the measurements: it is mostly what container has it to be",
   "client_delay_spread is not identified by the measurements: it is mostly what container has it to be",
   "replica_delay is not identified by the measurements: it is mostly what container has it to be",
   "rtt is not identified by the measurements: it is mostly what container has it to be",
   "rtt_spread is not identified by the measurements: it is mostly what container has it to be"
  ],
  "life_spread": 0.3430297301656922,
  "provenance": {"date":"2026-12-25","kafkasim":"0.1.0","machine":{"processor":"Intel(R) Xeon(R) Processor @ 2.00GHz","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.0050000000000000044},"kafka":"4.3.1","base":"container","seed":1,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"ca7f2c560dd4eddd0f201ba3a4a0d43147a2f4b4bb0325efc32bdeae237fd6ae"},{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"17144f82297ca2b9fd0025ca78b38f028f07ee1010b4edd1623c5f06396841a5","warnings":["repetition 1 was disturbed: the load generator of producer busy-leader was late by up to 41ms (99th percentile 14.1ms) for reasons of its own","repetition 1 was disturbed: the load generator of producer busy-all was late by up to 65ms (99th percentile 16.6ms) for reasons of its own","repetition 1 was disturbed: the load generator of producer large-leader was late by up to 97ms (99th percentile 78.8ms) for reasons of its own","repetition 1 was disturbed: the load generator of producer large-all was late by up to 190ms (99th percentile 146.4ms) for reasons of its own","repetition 1 was disturbed: the load generator of producer usual-leader was late by up to 75ms (99th percentile 47.3ms) for reasons of its own","repetition 1 was disturbed: the load generator of producer usual-all was late by up to 83ms (99th percentile 42.1ms) for reasons of its own","repetition 1 was disturbed: others had 0.31 processors of the machine"]},{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"23faa83675dc7d5bcf8fbb6e218edeef360a24897ecb69154dc614501c897db3"}]}}
