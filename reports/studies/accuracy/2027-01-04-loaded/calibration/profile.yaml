# Hardware profile calibrated by kafkasim 0.0.0-dev.gc113b11.dirty on 2027-01-04, from healthy runs only.
# AMD EPYC, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 15 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=busy-leader}, measured 16.8 ms and simulated 26.3 ms.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.082542 ms     # fitted, within a factor of 1.58
rtt_same_rack_p99: 0.1231 ms   # fitted, within a factor of 1.90, not determined by the data
rtt_cross_rack: 0.082542 ms    # fitted, within a factor of 1.58
rtt_cross_rack_p99: 0.1231 ms  # fitted, within a factor of 1.90, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 3.733804 ms        # fitted, within a factor of 1.96
cpu_per_request: 0.428599 ms   # fitted, within a factor of 1.08
cpu_idle: 0.049908175268630596 # measured 3 times, within a factor of 1.08
cpu_other: 0.014138511900384561 # measured once, within a factor of 1.80
wakeup: 0.094562 ms            # fitted, within a factor of 1.62
wakeup_p99: 5.174622 ms        # fitted, within a factor of 1.18
client_delay: 0.012052 ms      # fitted, within a factor of 1.98
client_delay_p99: 0.052846 ms  # fitted, within a factor of 1.83, not determined by the data
client_cpu: 1.248374 ms        # measured 8 times, within a factor of 1.40
java_client_cpu: 1.465559 ms   # measured 4 times, within a factor of 1.02
replica_delay: 0.105271 ms     # fitted, within a factor of 1.57
replica_delay_p99: 0.46035 ms  # fitted, within a factor of 1.81, not determined by the data
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 406.103488 ms        # measured 67 times, within a factor of 1.08
gc_every_p99: 879.248351 ms    # measured 67 times, within a factor of 1.19
gc_pause: 16.220144 ms         # measured 67 times, within a factor of 1.10
gc_pause_p99: 41.850873 ms     # measured 67 times, within a factor of 1.19
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 1.7513901120000002 s # measured 3 times, within a factor of 1.12
clean_load_p99: 2.194516407 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":428599.1487078757,"deviation":0.037083015425476554,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":3733804.366319174,"deviation":0.3425979579220236,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":94562.35496351963,"deviation":0.24617320129546835,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":1.7204072706125588,"deviation":0.0840344170887353,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":12051.990417204635,"deviation":0.34888341315152127,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.6353933041249022,"deviation":0.30922449858406303,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":105271.4806930659,"deviation":0.2297780800223719,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":0.6342338301642875,"deviation":0.3021414992382066,"source":"fitted","identified":false},
   {"name":"rtt","before":79999.99999999996,"after":82542.10933530389,"deviation":0.2325051352395189,"source":"fitted","identified":true},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.1718099316908168,"deviation":0.32766965046970425,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.049908175268630596,"deviation":0.03854922827386809,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":1248374.0000000007,"deviation":0.17334440891584657,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1465558.9999999993,"deviation":0.009684789827960892,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.014138511900384561,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":1751390112.0000021,"deviation":0.055977200388259346,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.09695535510077864,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":406103487.9999999,"deviation":0.04056613087654587,"source":"read","readings":67,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.3320480917050846,"deviation":0.08703882797784893,"source":"read","readings":67,"identified":true},
   {"name":"gc_pause","before":0,"after":16220144.000000015,"deviation":0.04977732480856299,"source":"read","readings":67,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.4074449659629817,"deviation":0.08703882797784893,"source":"read","readings":67,"identified":true}
  ],
  "covariance": [
   [0.001375150033046132,0.00249961346153315,0.0005001005534453705,-0.0005121504753905094,0.003966900301566266,0.0007173752737437463,0.0006723635216208492,-0.0031876083448536484,-0.0009994663466125265,0.002185706315208817,0,0,0,0,0,0,0,0,0,0],
   [0.00249961346153315,0.11737336077234065,0.013077483312644899,-0.010145867891708899,0.050488916969985115,-0.0013214443963038788,-0.011129735732057318,0.005992273905359008,-0.015990996039928575,-0.002970150006857191,0,0,0,0,0,0,0,0,0,0],
   [0.0005001005534453705,0.013077483312644899,0.06060124503605918,-0.01849112534638091,0.03649233815981107,0.014120614430957244,-0.025173750203683225,0.0019085771165039942,-0.002034873581882069,0.0013313162056971357,0,0,0,0,0,0,0,0,0,0],
   [-0.0005121504753905094,-0.010145867891708899,-0.01849112534638091,0.007061783255443527,-0.014014691220184953,-0.00710001062166226,0.008119042207027447,-0.0005964746325184717,0.00212134480651716,0.00410438565343125,0,0,0,0,0,0,0,0,0,0],
   [0.003966900301566266,0.050488916969985115,0.03649233815981107,-0.014014691220184953,0.1217196359722551,0.03538635778314741,-0.0009486425927320253,-0.017757102606665125,-0.008521980492695844,0.0027927314118303044,0,0,0,0,0,0,0,0,0,0],
   [0.0007173752737437463,-0.0013214443963038788,0.014120614430957244,-0.00710001062166226,0.03538635778314741,0.0956197905245652,0.0015598027987055497,0.00609267870088959,-0.005259829932055773,0.01494887325678362,0,0,0,0,0,0,0,0,0,0],
   [0.0006723635216208492,-0.011129735732057318,-0.025173750203683225,0.008119042207027447,-0.0009486425927320253,0.0015598027987055497,0.05279796605876755,-0.02174268175990922,0.003542618141455114,0.01358985841302014,0,0,0,0,0,0,0,0,0,0],
   [-0.0031876083448536484,0.005992273905359008,0.0019085771165039942,-0.0005964746325184717,-0.017757102606665125,0.00609267870088959,-0.02174268175990922,0.09128948556191122,0.011075783548451575,-0.005455238270328805,0,0,0,0,0,0,0,0,0,0],
   [-0.0009994663466125265,-0.015990996039928575,-0.002034873581882069,0.00212134480651716,-0.008521980492695844,-0.005259829932055773,0.003542618141455114,0.011075783548451575,0.054058637912746975,-0.000713060957812709,0,0,0,0,0,0,0,0,0,0],
   [0.002185706315208817,-0.002970150006857191,0.0013313162056971357,0.00410438565343125,0.0027927314118303044,0.01494887325678362,0.01358985841302014,-0.005455238270328805,-0.000713060957812709,0.10736739983893816,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.001486043000510791,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.030048284102384228,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.00009379515401177476,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.003133446963307342,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0016456109742930482,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.007575757575757577,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0024777820650971807,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.007575757575757577]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0023224315000000004,"before":0.0013893971250000005,"fitted":0.00228515745,"error":0.014218720729931219},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.003061266220963173,"before":0.00157817424629364,"fitted":0.003217803770537263,"error":0.04320075855549274},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.006008012100000002,"before":0.002031533099999999,"fitted":0.0052619945,"error":0.05703328575652099},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.012303400489999994,"before":0.004088545190000001,"fitted":0.018060082625,"error":0.2287685190509199},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.007290879000000001,"before":0.0026460150000000007,"fitted":0.005594505384615386,"error":0.021399768118538248},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.010583588103351955,"before":0.0029219871057513925,"fitted":0.007277819795749282,"error":0.04246741328874007},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.021050163,"before":0.0036346258800000007,"fitted":0.012360089400000007,"error":0.10184368088285936},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.04357095382,"before":0.006380584520000001,"fitted":0.030424432399999982,"error":0.4846844731361595},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.001720319,"before":0.0015044605000000002,"fitted":0.0025861113124999993,"error":0.008972439904683273},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.0026545685949820796,"before":0.0018162068465861195,"fitted":0.00387749211649295,"error":0.03329252541699496},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.0048693246,"before":0.0025704440250000006,"fitted":0.006900531024999998,"error":0.03446583896664323},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.01665990614,"before":0.005839421029999995,"fitted":0.024424611149999994,"error":0.13239364858320726},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.007020543500000002,"before":0.0028432090714285716,"fitted":0.006838783593749997,"error":0.009237173988986814},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.00992728812738853,"before":0.0032386806706750483,"fitted":0.010016776970079383,"error":0.028196722522998065},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.020656947000000005,"before":0.004253449629999998,"fitted":0.019654245499999997,"error":0.046774229190994394},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.04623171512,"before":0.01099071447,"fitted":0.051699383885,"error":0.23685041756495548},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.007933132599999998,"before":0.007676615804347825,"fitted":0.008838996588541665,"error":0.012301580886240653},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.007799307790200444,"before":0.007602181040673576,"fitted":0.009087597361941636,"error":0.011869720533587712},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.01211687744444445,"before":0.01188724369026548,"fitted":0.013303546944444442,"error":0.03913961794703007},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.016804740700000004,"before":0.012975762922222224,"fitted":0.026294681374999903,"error":0.12452949805442673},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.011604991843750004,"before":0.008936841115384613,"fitted":0.012320613883177565,"error":0.014254126348715214},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.012762150567567562,"before":0.008866476933879399,"fitted":0.01336987741366435,"error":0.012081642901272926},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.019064421499999998,"before":0.01307180443888889,"fitted":0.019887215854838713,"error":0.05843638424331518},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.05313331162499999,"before":0.01763540982499996,"fitted":0.04601348090500004,"error":0.23956648902162753},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.001669529,"before":0.0016136523749999997,"fitted":0.0022254926666666662,"error":0.009995407361874787},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.0023674982687074825,"before":0.001911595050838291,"fitted":0.0032005393946689603,"error":0.05507845744104969},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.0036995066000000015,"before":0.0027172856999999996,"fitted":0.005037533399999999,"error":0.047218182058245295},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.016517038019999992,"before":0.00651280333,"fitted":0.021282159899999993,"error":0.223058114208505},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.0051254605,"before":0.0028692477499999997,"fitted":0.005398527499999999,"error":0.021773531901064118},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.007028552776951671,"before":0.0036375457896803153,"fitted":0.007275843465048137,"error":0.07699741774590037},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.013274316699999997,"before":0.004803379025000002,"fitted":0.012651724699999999,"error":0.10681989222321424},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.03765829600999999,"before":0.020261764950000004,"fitted":0.034748497810000015,"error":0.5240532140778433},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.008696122692307691,"before":0.00728204080263158,"fitted":0.008424454778523487,"error":0.003748707537817925},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.010240687159700317,"before":0.007287375232261083,"fitted":0.01073806796015735,"error":0.010256343877625558},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.016213605600000004,"before":0.00875810254130435,"fitted":0.016673668280000005,"error":0.016532698660178292},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.03468689343999998,"before":0.013351976489999974,"fitted":0.04946132956000007,"error":0.07291316333185147},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.024805375499999997,"before":0.008677166214285714,"fitted":0.027453625272727277,"error":0.004678257719408465},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.038026568820252134,"before":0.00889325646139485,"fitted":0.03782948459348499,"error":0.016967135816603023},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.08600944629999997,"before":0.010572558142222226,"fitted":0.07943462520000003,"error":0.03591334667570345},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.16368533483499995,"before":0.020731657900000013,"fitted":0.14588663099666674,"error":0.2756941893343026},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.007254015249999997,"before":0.0026955092916666674,"fitted":0.00569519482142857,"error":0.013970504258538267},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.009625108967651194,"before":0.0030117240047092073,"fitted":0.007424781487193075,"error":0.03636349461416354},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.018129441500000003,"before":0.003699916150000001,"fitted":0.012238028325000008,"error":0.07638946247518119},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.037734317190000005,"before":0.008864726509999995,"fitted":0.03279355865000002,"error":0.4176907196231489},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.006662825999999999,"before":0.0029061733030303037,"fitted":0.006712888166666664,"error":0.008786587320593169},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.00923372892580101,"before":0.0033380591537822105,"fitted":0.009571313555680196,"error":0.03805110795227127},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.019145250000000003,"before":0.004476108600000001,"fitted":0.018251047333333336,"error":0.05697262218949016},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.03894673394000002,"before":0.01044709293999999,"fitted":0.046260550740000066,"error":0.36941301107188707},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.011662515794117645,"before":0.009141706051724137,"fitted":0.012562184885542166,"error":0.008496115662043007},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.012526465010093251,"before":0.009107293085905814,"fitted":0.01359770085138249,"error":0.011017633599118292},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.01847221440909091,"before":0.013253610755072469,"fitted":0.020038874155172415,"error":0.04445645751435832},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.04821483435000004,"before":0.017629073774999976,"fitted":0.044901334469999964,"error":0.23262119930352965},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.004960255249999998,"before":0.003088382999999999,"fitted":0.005601436653846155,"error":0.00811052959247108},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.006707546671403197,"before":0.003807971426486783,"fitted":0.007356200118345708,"error":0.06949414131689469},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.012540312900000005,"before":0.0049758201,"fitted":0.012225740700000001,"error":0.06864912441043643},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.030498487950000003,"before":0.019705363799999993,"fitted":0.032299416750000025,"error":0.5810597481444777},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.022380543500000002,"before":0.00912353792829457,"fitted":0.02338620867857143,"error":0.0038232101203191015},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.03130425313613614,"before":0.010060532168508562,"fitted":0.031162379547148514,"error":0.016157726346525986},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.06329139112500001,"before":0.013893518010344835,"fitted":0.06138247364444442,"error":0.024584814771221167},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.14419230717500003,"before":0.026487248049999957,"fitted":0.12886081479500014,"error":0.15809047850208338},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":0.8514234509429508,"before":0.3553476968285714,"fitted":0.7018189068357141,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 15 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=busy-leader}, measured 16.8 ms and simulated 26.3 ms",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2027-01-04","kafkasim":"0.0.0-dev.gc113b11.dirty","machine":{"processor":"AMD EPYC","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.009933774834437137},"kafka":"4.3.1","base":"container","seed":9247,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"45617af2e8138b397e08225ca85529c21993dbbd12244372565edf1ad8e01d72"}]}}
