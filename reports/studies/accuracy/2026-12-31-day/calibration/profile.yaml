# Hardware profile calibrated by kafkasim 0.0.0-dev on 2026-12-31, from healthy runs only.
# AMD EPYC, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 17 of 61 values are more than 25 % off; the worst is the p50 of produce.latency{producer=steady-leader}, measured 1.93 ms and simulated 3.15 ms.
# Warning: the measurements do not determine wakeup_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.108228 ms     # fitted, within a factor of 1.96, not determined by the data
rtt_same_rack_p99: 0.217842 ms # fitted, within a factor of 1.78, not determined by the data
rtt_cross_rack: 0.108228 ms    # fitted, within a factor of 1.96, not determined by the data
rtt_cross_rack_p99: 0.217842 ms # fitted, within a factor of 1.78, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 11.54784 ms        # fitted, within a factor of 1.66
cpu_per_request: 0.683966 ms   # fitted, within a factor of 1.12
cpu_idle: 0.06440842408176213  # measured 3 times, within a factor of 1.03
cpu_other: 0.04370888408208263 # measured once, within a factor of 1.80
wakeup: 0.007822 ms            # fitted, within a factor of 2.15
wakeup_p99: 0.06164 ms         # fitted, within a factor of 1.76, not determined by the data
client_delay: 0.040972 ms      # fitted, within a factor of 2.25
client_delay_p99: 0.119363 ms  # fitted, within a factor of 1.95, not determined by the data
client_cpu: 1.328482 ms        # measured 9 times, within a factor of 1.31
java_client_cpu: 1.849039 ms   # measured 4 times, within a factor of 1.06
replica_delay: 0.190747 ms     # fitted, within a factor of 2.37
replica_delay_p99: 2.147735 ms # fitted, within a factor of 1.76, not determined by the data
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 520.912108 ms        # measured 61 times, within a factor of 1.09
gc_every_p99: 1.148594581 s    # measured 61 times, within a factor of 1.20
gc_pause: 17.981172 ms         # measured 61 times, within a factor of 1.12
gc_pause_p99: 52.598545 ms     # measured 61 times, within a factor of 1.20
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 2.552966106 s      # measured 3 times, within a factor of 1.05
clean_load_p99: 2.823518196 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":683966.3925347059,"deviation":0.056437003470924146,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":11547839.773354791,"deviation":0.25960261280257885,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":7821.50270004071,"deviation":0.3916081283684059,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":0.8873894228925426,"deviation":0.28774150748870403,"source":"fitted","identified":false},
   {"name":"client_delay","before":50000.00000000001,"after":40971.799817079016,"deviation":0.4142419092712263,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.4596395440461731,"deviation":0.3404840840708186,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":190746.60156768275,"deviation":0.4402470019602039,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.0407820611663248,"deviation":0.2873512165032322,"source":"fitted","identified":false},
   {"name":"rtt","before":79999.99999999996,"after":108228.35647378294,"deviation":0.34256872589769743,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.3006985300315845,"deviation":0.2944270840363754,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.06440842408176213,"deviation":0.017102626028866367,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":1328482.0000000012,"deviation":0.13903477154888874,"source":"read","readings":9,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1849039.0000000007,"deviation":0.030408894968658975,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.04370888408208263,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":2552966106.0000033,"deviation":0.02499851459933632,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.04329869736692269,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":520912108.00000066,"deviation":0.04351904197711665,"source":"read","readings":61,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.33989458346245705,"deviation":0.09128709291752768,"source":"read","readings":61,"identified":true},
   {"name":"gc_pause","before":0,"after":17981172.000000007,"deviation":0.0590754646079803,"source":"read","readings":61,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.4613941273724095,"deviation":0.09128709291752768,"source":"read","readings":61,"identified":true}
  ],
  "covariance": [
   [0.003185135360777104,-0.005555312813360051,0.0007268797644038245,-0.0029134067933762955,-0.0038705036898223654,-0.006476196106103215,-0.01101407735445441,-0.0025906708869235166,-0.0034892906235876723,-0.0003277513726790881,0,0,0,0,0,0,0,0,0,0],
   [-0.005555312813360051,0.06739351657392567,-0.03270744116502749,-0.00047998854541903,-0.01629696524137811,0.012118195000919485,-0.0043716547706689705,0.008276721041938922,0.010063253752361773,0.0022755442766679967,0,0,0,0,0,0,0,0,0,0],
   [0.0007268797644038245,-0.03270744116502749,0.15335692620420588,0.01754171454168312,0.026379661521254254,-0.012933021284172582,0.009512813550718811,-0.0010046757866692504,-0.022094737910381853,0.005222515714899048,0,0,0,0,0,0,0,0,0,0],
   [-0.0029134067933762955,-0.00047998854541903,0.01754171454168312,0.08279517513187191,0.03030216774410012,-0.012863808501198457,0.015203404684900338,-0.006969931902659984,-0.012188111382760129,0.00004008437913304961,0,0,0,0,0,0,0,0,0,0],
   [-0.0038705036898223654,-0.01629696524137811,0.026379661521254254,0.03030216774410012,0.17159635939667087,-0.020593112213103323,0.10924159042225925,-0.005112300988258317,0.02164839072599505,-0.004217693717618752,0,0,0,0,0,0,0,0,0,0],
   [-0.006476196106103215,0.012118195000919485,-0.012933021284172582,-0.012863808501198457,-0.020593112213103323,0.11592941150554427,0.03973818667484475,-0.009768618354885523,0.013238750541958654,0.000029581140522632376,0,0,0,0,0,0,0,0,0,0],
   [-0.01101407735445441,-0.0043716547706689705,0.009512813550718811,0.015203404684900338,0.10924159042225925,0.03973818667484475,0.19381742273494776,0.013524533165020615,-0.0019204595818394109,0.0034734544972795925,0,0,0,0,0,0,0,0,0,0],
   [-0.0025906708869235166,0.008276721041938922,-0.0010046757866692504,-0.006969931902659984,-0.005112300988258317,-0.009768618354885523,0.013524533165020615,0.08257072162588742,-0.0004992327736177322,-0.0042287540563453845,0,0,0,0,0,0,0,0,0,0],
   [-0.0034892906235876723,0.010063253752361773,-0.022094737910381853,-0.012188111382760129,0.02164839072599505,0.013238750541958654,-0.0019204595818394109,-0.0004992327736177322,0.11735333196317176,-0.00516202556481217,0,0,0,0,0,0,0,0,0,0],
   [-0.0003277513726790881,0.0022755442766679967,0.005222515714899048,0.00004008437913304961,-0.004217693717618752,0.000029581140522632376,0.0034734544972795925,-0.0042287540563453845,-0.00516202556481217,0.08668730781416287,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.00029249981708325733,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.019330667699651683,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.0009247008932149331,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0006249257321732311,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0018939070146060412,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.008333333333333331,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.003489910518648733,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.008333333333333331]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0015564789999999993,"before":0.0014836969999999998,"fitted":0.0019440065000000007,"error":0.01739779889983392},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.0022804672138728318,"before":0.0017183785090735435,"fitted":0.0027957472778748684,"error":0.06582063511397498},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0042008572,"before":0.002181256266666666,"fitted":0.0042344443500000025,"error":0.07927612104092474},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.011093278179999997,"before":0.00424443898,"fitted":0.011874795129999999,"error":0.3612355449950248},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.005726207499999999,"before":0.002782821700000001,"fitted":0.0050205252857142835,"error":0.00862328406669592},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.008142060274151434,"before":0.0032073596982591887,"fitted":0.0067925356800296955,"error":0.11020358352969019},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.016341400899999997,"before":0.003868262200000001,"fitted":0.010710766066666669,"error":0.08230441557315508},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.037639946070000006,"before":0.01725693919999999,"fitted":0.035917660129999994,"error":0.7855495389512469},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.0019312635000000003,"before":0.001641325,"fitted":0.0031539189999999994,"error":0.014837914210662639},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.0029818517644151572,"before":0.002006624593784379,"fitted":0.004532036355096884,"error":0.023965004770938172},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.006017842900000003,"before":0.0030257148499999993,"fitted":0.008718472466666663,"error":0.047857678718010416},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.01769013155,"before":0.0069520585599999974,"fitted":0.022250782199999965,"error":0.154358448213054},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.008167423499999996,"before":0.003076914600000001,"fitted":0.008629686499999997,"error":0.019430523584447384},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.012648895421686748,"before":0.0035814179782608707,"fitted":0.013809031840904292,"error":0.03487196326434323},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.026732133499999998,"before":0.004926121999999999,"fitted":0.030489531499999993,"error":0.07513076608116373},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.07318798317,"before":0.0138674174,"fitted":0.06938165181000001,"error":0.2905033406542184},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.008244662642857139,"before":0.007870397564516128,"fitted":0.008900269183486235,"error":0.005875968181163785},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.008236134666157538,"before":0.007711077270332525,"fitted":0.009031914459031813,"error":0.006616673881227392},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.0126185471125,"before":0.011979812777372263,"fitted":0.013179197098591555,"error":0.008258190723868944},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.020387266475000006,"before":0.013067955616666665,"fitted":0.024133631749999995,"error":0.01160620887131624},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.012893115266666672,"before":0.009042521397058825,"fitted":0.012159879981981977,"error":0.0052012073931803566},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.014676092268453431,"before":0.008983659745937077,"fitted":0.012924658108809724,"error":0.009028035853819035},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.026342194250000003,"before":0.013218551760360358,"fitted":0.017490246799999994,"error":0.029292063844839712},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.04567597007999995,"before":0.015725580746666683,"fitted":0.044462898975000054,"error":0.16496650478025132},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0018923509999999991,"before":0.0017494015000000004,"fitted":0.002485301513157894,"error":0.014158388377170627},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.002761037598039215,"before":0.0021532994879781414,"fitted":0.004023683520699957,"error":0.050193578545699856},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.004856217200000003,"before":0.0030610766666666657,"fitted":0.006892748100000002,"error":0.049828099315634374},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.015792208980000003,"before":0.006846053549999998,"fitted":0.022319594950000007,"error":0.17536173011132544},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.0063897589999999975,"before":0.003019336571428571,"fitted":0.006288724499999998,"error":0.026137380581960683},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.009598484419753089,"before":0.003846479393756844,"fitted":0.00872688734537152,"error":0.07281595029659424},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.016207052200000006,"before":0.0052614483999999994,"fitted":0.01628897269999999,"error":0.11574082886029913},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.06340738996,"before":0.022920559899999998,"fitted":0.03957194660999999,"error":0.5125203508156655},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.014447410300000003,"before":0.00748712772368421,"fitted":0.009620876947058824,"error":0.004088226977555759},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.01815116959796637,"before":0.0076133674546608795,"fitted":0.01554019656455722,"error":0.014336770739055935},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.03176202175,"before":0.009387600355263157,"fitted":0.026808436964285715,"error":0.018515591392621027},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.06637879252999997,"before":0.015144550225,"fitted":0.10622009324250004,"error":0.08385716509885882},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.194445311125,"before":0.009047930022875818,"fitted":0.16689648715957447,"error":0.004065696597148318},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.2187207543670486,"before":0.009514093729076507,"fitted":0.1789649630060232,"error":0.01675849567400887},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.40296775650000005,"before":0.011313254146874997,"fitted":0.31202126450000006,"error":0.025277966314393992},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.6198412350633334,"before":0.029544283349999964,"fitted":0.4738230321785715,"error":0.15716263270599565},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.005484543249999998,"before":0.0028344310000000014,"fitted":0.005286399343750001,"error":0.008980559433500918},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.007628242242798352,"before":0.003255084347669389,"fitted":0.00686943068442844,"error":0.09632137529988626},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.0147161087,"before":0.00392355745,"fitted":0.010417492416666663,"error":0.08112367791861291},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.035482500410000006,"before":0.01315241946,"fitted":0.03387555794999997,"error":0.7328108196125297},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.008036351499999999,"before":0.0031023578823529425,"fitted":0.008416596479166667,"error":0.015081008191969579},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.01160845324242424,"before":0.003659120785401858,"fitted":0.012691209279084488,"error":0.017967074319830113},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.023606066999999998,"before":0.005212405620000001,"fitted":0.025701908299999996,"error":0.039485078680524595},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.05926027251999998,"before":0.01254752164,"fitted":0.05932253124500002,"error":0.10337978857656221},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.012886600875000005,"before":0.009308806654605265,"fitted":0.012343738680412372,"error":0.0047583373645562746},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.014333226051888337,"before":0.009241091353999592,"fitted":0.01299782972317579,"error":0.008428603276707318},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.023705826833333336,"before":0.013387507435802467,"fitted":0.017402058702290085,"error":0.02755209727159724},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.04441811538333332,"before":0.01600012259499999,"fitted":0.04153671589999988,"error":0.15953430913033748},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.00642662375,"before":0.003322972454545456,"fitted":0.006453247124999999,"error":0.013457168570475193},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.009438430101587299,"before":0.004113847366794309,"fitted":0.008745064642887202,"error":0.06312227698020204},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.016646142999999995,"before":0.005425288400000003,"fitted":0.015235808319999995,"error":0.06937136214961918},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.05173411770000001,"before":0.0221144674,"fitted":0.03869769703999997,"error":0.3576076097502348},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.08655121049999999,"before":0.00969553761904762,"fitted":0.0789332315531915,"error":0.00935066893074046},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.1387581576362028,"before":0.01114704669647145,"fitted":0.11710916430870108,"error":0.022506538867851138},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.3163903309999999,"before":0.016118110200000004,"fitted":0.2598451981538462,"error":0.032742669276014096},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.5915226930599999,"before":0.03424780258999999,"fitted":0.4303705425000002,"error":0.11465301565687468},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":0.9880073698114984,"before":0.3992826158666667,"fitted":0.9678883385142857,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 17 of 61 values are more than 25 % off; the worst is the p50 of produce.latency{producer=steady-leader}, measured 1.93 ms and simulated 3.15 ms",
   "the measurements do not determine wakeup_spread, so its value comes mostly from the profile container",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2026-12-31","kafkasim":"0.0.0-dev","machine":{"processor":"AMD EPYC","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.0033388981636059967},"kafka":"4.3.1","base":"container","seed":1,"simulations":167,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"b4109ee04cb4ad6b122332c055ec1cce4727e1ad173168b3e1a66b9c9f1abf8d"}]}}
