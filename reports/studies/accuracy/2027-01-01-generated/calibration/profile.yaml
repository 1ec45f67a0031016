# Hardware profile calibrated by kafkasim 0.0.0-dev on 2027-01-01, from healthy runs only.
# Intel(R) Xeon(R) Processor @ 2.00GHz, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 21 of 61 values are more than 25 % off; the worst is the p50 of produce.latency{producer=large-all}, measured 13.1 ms and simulated 29.1 ms.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.053491 ms     # fitted, within a factor of 1.91, not determined by the data
rtt_same_rack_p99: 0.123739 ms # fitted, within a factor of 2.00, not determined by the data
rtt_cross_rack: 0.053491 ms    # fitted, within a factor of 1.91, not determined by the data
rtt_cross_rack_p99: 0.123739 ms # fitted, within a factor of 2.00, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 1.408898 ms        # fitted, within a factor of 2.74
cpu_per_request: 0.67197 ms    # fitted, within a factor of 1.35
cpu_idle: 0.06746853274810424  # measured 3 times, within a factor of 1.13
cpu_other: 0.03415880069373133 # measured once, within a factor of 1.80
wakeup: 0.351963 ms            # fitted, within a factor of 2.29
wakeup_p99: 7.963375 ms        # fitted, within a factor of 1.56
client_delay: 0.115447 ms      # fitted, within a factor of 2.71
client_delay_p99: 0.472762 ms  # fitted, within a factor of 2.02, not determined by the data
client_cpu: 1.83784 ms         # measured 8 times, within a factor of 1.38
java_client_cpu: 2.233417 ms   # measured 4 times, within a factor of 1.08
replica_delay: 5.457956 ms     # fitted, within a factor of 1.84
replica_delay_p99: 41.272181 ms # fitted, within a factor of 1.67, not determined by the data
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 649.586522 ms        # measured 62 times, within a factor of 1.05
gc_every_p99: 1.017264891 s    # measured 62 times, within a factor of 1.19
gc_pause: 33.090737 ms         # measured 62 times, within a factor of 1.10
gc_pause_p99: 80.901849 ms     # measured 62 times, within a factor of 1.19
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 3.239860947 s      # measured 3 times, within a factor of 1.07
clean_load_p99: 3.71953316 s   # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":671970.3991618206,"deviation":0.15437273812409605,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":1408897.8714681803,"deviation":0.5140090185044873,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":351963.44594991166,"deviation":0.4234324423259353,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":1.340763405848757,"deviation":0.22569912544690512,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":115447.17907048999,"deviation":0.508288189412294,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.6060055227998534,"deviation":0.3578444333447444,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":5457956.257135913,"deviation":0.3118358578148661,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":0.8696525396824287,"deviation":0.26152931193658335,"source":"fitted","identified":false},
   {"name":"rtt","before":79999.99999999996,"after":53491.12648805732,"deviation":0.33087447724189384,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.3605043133347492,"deviation":0.3533995324962829,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.06746853274810424,"deviation":0.06367766120301033,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":1837840.0000000014,"deviation":0.1653717261369262,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":2233416.999999999,"deviation":0.036911980784257996,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.03415880069373133,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":3239860946.9999957,"deviation":0.034265492302345185,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.05934957365417959,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":649586521.9999996,"deviation":0.02448654787619795,"source":"read","readings":62,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.1928072709100707,"deviation":0.09053574604251853,"source":"read","readings":62,"identified":true},
   {"name":"gc_pause","before":0,"after":33090736.999999955,"deviation":0.04880439077083346,"source":"read","readings":62,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.38428615723410214,"deviation":0.09053574604251853,"source":"read","readings":62,"identified":true}
  ],
  "covariance": [
   [0.02383094227593074,-0.013623453680435367,-0.021490075965533678,-0.005833872495475602,0.009652454774685994,-0.008178035835410411,-0.004459674187094342,-0.0022145700816402986,-0.009709394075378663,0.005736797511708138,0,0,0,0,0,0,0,0,0,0],
   [-0.013623453680435367,0.2642052711039464,0.003429016838866792,0.004191443860402213,-0.035077486982226576,0.012699546655114455,0.06424205795606804,-0.03329122702443712,0.008913965724184979,-0.0011750009595481376,0,0,0,0,0,0,0,0,0,0],
   [-0.021490075965533678,0.003429016838866792,0.1792950332141065,-0.05536191781407113,-0.04996966423040102,-0.00480130129185332,-0.0060897781984707786,0.004898753224787388,0.019848791432966067,0.00020797482778153303,0,0,0,0,0,0,0,0,0,0],
   [-0.005833872495475602,0.004191443860402213,-0.05536191781407113,0.05094009522749782,0.005943075811234993,0.013025478643086109,-0.001380681855168429,-0.011195412796827687,-0.014675899463939934,-0.00917151748924323,0,0,0,0,0,0,0,0,0,0],
   [0.009652454774685994,-0.035077486982226576,-0.04996966423040102,0.005943075811234993,0.25835688349602814,-0.048084890573194185,-0.020541783712608112,0.006008415742512514,-0.023381031165810008,-0.0155135704879564,0,0,0,0,0,0,0,0,0,0],
   [-0.008178035835410411,0.012699546655114455,-0.00480130129185332,0.013025478643086109,-0.048084890573194185,0.1280526384758212,-0.01022758998365171,0.007562772159908766,0.0013154162586563028,0.012759477974419444,0,0,0,0,0,0,0,0,0,0],
   [-0.004459674187094342,0.06424205795606804,-0.0060897781984707786,-0.001380681855168429,-0.020541783712608112,-0.01022758998365171,0.0972416022191334,-0.07071558111285196,0.01360166343499393,-0.002434095728570428,0,0,0,0,0,0,0,0,0,0],
   [-0.0022145700816402986,-0.03329122702443712,0.004898753224787388,-0.011195412796827687,0.006008415742512514,0.007562772159908766,-0.07071558111285196,0.06839758100202271,-0.002113162181548554,0.007545619360241249,0,0,0,0,0,0,0,0,0,0],
   [-0.009709394075378663,0.008913965724184979,0.019848791432966067,-0.014675899463939934,-0.023381031165810008,0.0013154162586563028,0.01360166343499393,-0.002113162181548554,0.10947791969009653,-0.029627482404850646,0,0,0,0,0,0,0,0,0,0],
   [0.005736797511708138,-0.0011750009595481376,0.00020797482778153303,-0.00917151748924323,-0.0155135704879564,0.012759477974419444,-0.002434095728570428,0.007545619360241249,-0.029627482404850646,0.12489122956859133,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.004054844536285367,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.027347807805506517,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.0013624943254174316,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0011741239627220772,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0005995910268933343,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00819672131147541,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0023818685585122144,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00819672131147541]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.004567039249999998,"before":0.0017965680000000006,"fitted":0.004488395849999999,"error":0.02031365669361012},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.007087987988130565,"before":0.002207849462309161,"fitted":0.0057891141815275314,"error":0.058206516225627204},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0158695421,"before":0.00307896235,"fitted":0.009475413166666667,"error":0.08306978153790534},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.03573415872999999,"before":0.007537295319999999,"fitted":0.024041880749999994,"error":0.339701940858633},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.018317311499999996,"before":0.0033254959444444445,"fitted":0.028764841750000002,"error":0.022798595857072185},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.029697452385224275,"before":0.003963682972972971,"fitted":0.03700864360312841,"error":0.04502388577830333},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.06739722230000002,"before":0.005077400699999998,"fitted":0.07088898006000001,"error":0.09754728204128636},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.16473653226999999,"before":0.020523908949999996,"fitted":0.13972799436999989,"error":0.41737097728720624},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.009093119500000002,"before":0.0022355959000000007,"fitted":0.005334251730769229,"error":0.02869842399549427},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.011813684853832444,"before":0.0030921487585156464,"fitted":0.007443429048309181,"error":0.04860608418730311},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.0233897975,"before":0.004882021425000001,"fitted":0.014051463716666674,"error":0.09769811375236813},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.048547757690000005,"before":0.016151018629999993,"fitted":0.035964845690000045,"error":0.33259392335513754},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.109576191,"before":0.003998924650000001,"fitted":0.1016856567,"error":0.025414540054795678},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.12401697325649352,"before":0.005102694169037655,"fitted":0.10604520647256602,"error":0.08192985614154337},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.2386558974,"before":0.007490218499999998,"fitted":0.18513657844,"error":0.1139137215575032},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.32384221100000005,"before":0.027928166250000004,"fitted":0.25198854080999994,"error":0.5105870864120462},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.013674086100000002,"before":0.008237790384615381,"fitted":0.011137388103960396,"error":0.011108144120515284},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.015663891602623974,"before":0.008172016440248562,"fitted":0.011751080168878299,"error":0.010857619964997437},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.025915118500000004,"before":0.012421478326562497,"fitted":0.01711698356666666,"error":0.041537749533509354},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.05570756606499997,"before":0.014131363584999999,"fitted":0.03847061453249996,"error":0.15532609386315016},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.07856455609999997,"before":0.009615094535294121,"fitted":0.07489195559154929,"error":0.01435898340589764},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.09173579061758336,"before":0.00995214651771067,"fitted":0.08148084265330449,"error":0.030465715679906163},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.17798147676363635,"before":0.013891900607865172,"fitted":0.14445470767843135,"error":0.05347810145924841},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.24796463008499992,"before":0.03434512380750003,"fitted":0.21307588566999994,"error":0.19917199253193804},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0034734069999999995,"before":0.0021286903500000003,"fitted":0.0044449788999999995,"error":0.01354077150052774},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.004860341295138887,"before":0.0028762586150859683,"fitted":0.0057821376298543715,"error":0.0744348668173666},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.0094765054,"before":0.004118117699999999,"fitted":0.009286450800000004,"error":0.07457302515298735},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.019144376199999997,"before":0.014384167990000002,"fitted":0.027543469800000008,"error":0.4106956594202437},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.013090815500000002,"before":0.0035607886666666655,"fitted":0.029130751499999993,"error":0.03304799342166993},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.019865560906574396,"before":0.004793742454545455,"fitted":0.03646714250431035,"error":0.13505440617961703},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.038738329050000006,"before":0.006670472400000002,"fitted":0.07077887900000002,"error":0.15424196435329454},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.11012931573,"before":0.030981487900000004,"fitted":0.12236881840000005,"error":0.7198798203573606},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.014001037944444442,"before":0.008758993532786885,"fitted":0.01069924796969697,"error":0.005437468520030483},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.015920580098839537,"before":0.010290364583007678,"fitted":0.015010343242097853,"error":0.02531825483943846},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.024708710374999998,"before":0.014739981800000005,"fitted":0.027043727636363635,"error":0.016520429711698596},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.05544476670999996,"before":0.037538365044999994,"fitted":0.07080684191999996,"error":0.05019332008153744},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.2251816955,"before":0.01078778806565656,"fitted":0.25223630102564104,"error":0.00602114453690632},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.21746377246454582,"before":0.013541987785408015,"fitted":0.2528350787939331,"error":0.05146367822833401},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.3192447881666666,"before":0.020783923062500004,"fitted":0.3368945912631579,"error":0.03506686803538066},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.38025210474999993,"before":0.05834495303666667,"fitted":0.4201574120000002,"error":0.20422782184906946},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.017301503000000003,"before":0.0033691645249999996,"fitted":0.027164671499999998,"error":0.020307569564721677},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.026199209564245807,"before":0.004006217710446365,"fitted":0.03347980874442848,"error":0.03387670239026491},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.0548405244,"before":0.005172896185714286,"fitted":0.06052904880000002,"error":0.07094615325922309},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.14619246508,"before":0.018494914350000006,"fitted":0.11945377723999993,"error":0.2478561822102592},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.054460415500000005,"before":0.00398638261904762,"fitted":0.04812862996153846,"error":0.007410956787759006},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.0840998746006797,"before":0.005194447359366312,"fitted":0.07149858729295452,"error":0.04929442328798344},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.20114309055,"before":0.007703756600000002,"fitted":0.1573864911545455,"error":0.04840591905293975},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.29489102825,"before":0.029690429400000006,"fitted":0.23971889129249999,"error":0.31617145619173065},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.050580683899999986,"before":0.009971971285211267,"fitted":0.04659809658396947,"error":0.010042365014701654},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.06846549962336808,"before":0.010347757140558633,"fitted":0.061024715075323206,"error":0.031545437953864254},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.14303231918750003,"before":0.014177757195833335,"fitted":0.11765690847647056,"error":0.050245328839073324},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.23473029048750008,"before":0.03663740875874997,"fitted":0.19627201841416658,"error":0.2513942747998805},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.013385727499999995,"before":0.003812465388888891,"fitted":0.026796031125,"error":0.019255989128142227},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.01905280263431542,"before":0.004997359402865801,"fitted":0.03303422607470785,"error":0.07626879646680508},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.03372482530000001,"before":0.00669482946,"fitted":0.06106644390000002,"error":0.09757238309197516},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.10675290088999999,"before":0.029275585849999997,"fitted":0.11038359543999998,"error":0.4944108494708972},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.0924931405,"before":0.01406705480188679,"fitted":0.11550467876923079,"error":0.011019712404334516},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.13849776407615505,"before":0.018477094288857035,"fitted":0.15390839177904067,"error":0.02646629895319016},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.2911779036666666,"before":0.033565259604347836,"fitted":0.30413606428571427,"error":0.030227509642042908},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.36800823200000005,"before":0.07462322109499991,"fitted":0.3967503997999998,"error":0.08291526181757697},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.2268898121114498,"before":0.40984982851428575,"fitted":0.8220407061428572,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 21 of 61 values are more than 25 % off; the worst is the p50 of produce.latency{producer=large-all}, measured 13.1 ms and simulated 29.1 ms",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2027-01-01","kafkasim":"0.0.0-dev","machine":{"processor":"Intel(R) Xeon(R) Processor @ 2.00GHz","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.015000000000000013},"kafka":"4.3.1","base":"container","seed":5348,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"358f4d7390e3fd977a50ac865f0356bb4ba80682f7c59fcccbb246d5d14db83d"}]}}
