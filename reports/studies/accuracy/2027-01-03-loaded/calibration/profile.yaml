# Hardware profile calibrated by kafkasim 0.0.0-dev on 2027-01-03, from healthy runs only.
# Intel(R) Xeon(R) Processor @ 2.00GHz, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 19 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-leader}, measured 79.9 ms and simulated 208 ms.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.05124 ms      # fitted, within a factor of 1.68, not determined by the data
rtt_same_rack_p99: 0.124656 ms # fitted, within a factor of 1.82, not determined by the data
rtt_cross_rack: 0.05124 ms     # fitted, within a factor of 1.68, not determined by the data
rtt_cross_rack_p99: 0.124656 ms # fitted, within a factor of 1.82, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 18.86649 ms        # fitted, within a factor of 1.70
cpu_per_request: 1.031134 ms   # fitted, within a factor of 1.10
cpu_idle: 0.06722368736479632  # measured 3 times, within a factor of 1.19
cpu_other: 0.048972930905534735 # measured once, within a factor of 1.80
wakeup: 0.049607 ms            # fitted, within a factor of 1.70
wakeup_p99: 0.252008 ms        # fitted, within a factor of 1.55
client_delay: 0.068404 ms      # fitted, within a factor of 1.89
client_delay_p99: 0.840993 ms  # fitted, within a factor of 1.74, not determined by the data
client_cpu: 1.836802 ms        # measured 8 times, within a factor of 1.35
java_client_cpu: 1.857714 ms   # measured 4 times, within a factor of 1.02
replica_delay: 1.461231 ms     # fitted, within a factor of 1.68
replica_delay_p99: 15.259902 ms # fitted, within a factor of 1.49
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 693.893789 ms        # measured 57 times, within a factor of 1.04
gc_every_p99: 1.019018238 s    # measured 57 times, within a factor of 1.20
gc_pause: 32.56074 ms          # measured 57 times, within a factor of 1.12
gc_pause_p99: 90.694298 ms     # measured 57 times, within a factor of 1.20
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 3.256484015 s      # measured 3 times, within a factor of 1.14
clean_load_p99: 4.263496636 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":1031133.582084771,"deviation":0.047851600591248766,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":18866490.434402343,"deviation":0.27221315601292156,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":49606.51678726977,"deviation":0.2700883810715184,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":0.6986609410176697,"deviation":0.22404991266161217,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":68403.53534758293,"deviation":0.3241608242821788,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":1.0785798335689638,"deviation":0.281908324488332,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":1461230.9899965883,"deviation":0.2645964922540319,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.008425860081688,"deviation":0.20185768739428842,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":51240.03589949991,"deviation":0.2632943608305346,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.382161390831033,"deviation":0.30655801730452104,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.06722368736479632,"deviation":0.08952271941330252,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":1836802.0000000002,"deviation":0.154991719274956,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1857713.9999999993,"deviation":0.010827747514606249,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.048972930905534735,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":3256484014.999999,"deviation":0.06686968327396192,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.11582168893791198,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":693893788.999999,"deviation":0.02187918809981707,"source":"read","readings":57,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.16518424792860392,"deviation":0.0944911182523068,"source":"read","readings":57,"identified":true},
   {"name":"gc_pause","before":0,"after":32560739.999999996,"deviation":0.05832463998883726,"source":"read","readings":57,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.44034137449253624,"deviation":0.0944911182523068,"source":"read","readings":57,"identified":true}
  ],
  "covariance": [
   [0.002289775679144399,-0.0013103382076246053,-0.0017703888479330859,0.004424032268033237,-0.0015039574754042557,0.003494427637521417,-0.004132143942547902,-0.0023083460286972,0.0006718909324965628,0.007012829300441595,0,0,0,0,0,0,0,0,0,0],
   [-0.0013103382076246053,0.07410000230651519,0.020754906704679246,0.005005878049425679,-0.03127741013263713,0.0005040853342684875,-0.012497763857757147,-0.02629806605682186,-0.03214845690439088,-0.018659730809830462,0,0,0,0,0,0,0,0,0,0],
   [-0.0017703888479330859,0.020754906704679246,0.07294773358983372,-0.0058950340202700464,-0.031206570154055875,-0.00008969891776179975,-0.005971414306557552,-0.019506374005177372,-0.0017299265822542634,-0.0014675046505572718,0,0,0,0,0,0,0,0,0,0],
   [0.004424032268033237,0.005005878049425679,-0.0058950340202700464,0.05019836336367604,-0.00936864595622379,0.019049098808139136,-0.008109008103072454,0.0005244742108774904,-0.00038629054499596314,0.015509731675155196,0,0,0,0,0,0,0,0,0,0],
   [-0.0015039574754042557,-0.03127741013263713,-0.031206570154055875,-0.00936864595622379,0.10508023999930159,0.006099637749509498,0.009071545113263177,0.012107100027931148,0.0081832284953758,0.005897566946828547,0,0,0,0,0,0,0,0,0,0],
   [0.003494427637521417,0.0005040853342684875,-0.00008969891776179975,0.019049098808139136,0.006099637749509498,0.07947230341581868,0.020490850461348353,-0.02572542775993521,0.006035216632500897,0.007119916088718188,0,0,0,0,0,0,0,0,0,0],
   [-0.004132143942547902,-0.012497763857757147,-0.005971414306557552,-0.008109008103072454,0.009071545113263177,0.020490850461348353,0.07001130371313799,-0.014527369963412518,0.002042005118091677,-0.010666678905423143,0,0,0,0,0,0,0,0,0,0],
   [-0.0023083460286972,-0.02629806605682186,-0.019506374005177372,0.0005244742108774904,0.012107100027931148,-0.02572542775993521,-0.014527369963412518,0.04074652596017027,0.006725701772040776,-0.0036319699378463215,0,0,0,0,0,0,0,0,0,0],
   [0.0006718909324965628,-0.03214845690439088,-0.0017299265822542634,-0.00038629054499596314,0.0081832284953758,0.006035216632500897,0.002042005118091677,0.006725701772040776,0.06932392044515975,-0.011984453520744228,0,0,0,0,0,0,0,0,0,0],
   [0.007012829300441595,-0.018659730809830462,-0.0014675046505572718,0.015509731675155196,0.005897566946828547,0.007119916088718188,-0.010666678905423143,-0.0036319699378463215,-0.011984453520744228,0.09397781797367902,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.008014317291152892,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.024022433043806767,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.00011724011624006179,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.004471554541159983,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00047869887190717683,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.008928571428571426,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0034017636298274744,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.008928571428571426]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.003358719,"before":0.0018034684999999994,"fitted":0.004061410777777778,"error":0.01711702593304471},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.0048354427369942206,"before":0.002226271254285715,"fitted":0.005731274362401718,"error":0.058672303836880255},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0093192188,"before":0.003055615,"fitted":0.009707192080000005,"error":0.06607465818463895},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.025201212900000002,"before":0.006946815000000002,"fitted":0.03263823870000001,"error":0.25505952209773236},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.010952703749999997,"before":0.003274341699999999,"fitted":0.013505877166666671,"error":0.025813394878116555},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.01607377620241691,"before":0.0037935834806763274,"fitted":0.019912848598796037,"error":0.06574368874491103},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.03079536550000001,"before":0.005017599750000001,"fitted":0.037303090599999984,"error":0.1192792600936124},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.08065908666999999,"before":0.013870694100000006,"fitted":0.10613686183999997,"error":0.5511689553295104},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.0081510395,"before":0.0022568955000000007,"fitted":0.006922239499999998,"error":0.02345681650219387},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.01084866617125382,"before":0.0030384745725458477,"fitted":0.011095482723728104,"error":0.03444086015564422},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.020434124,"before":0.0049763661999999995,"fitted":0.022505062000000034,"error":0.055391593592690185},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.055110532659999996,"before":0.012172000820000002,"fitted":0.06488588283999999,"error":0.1308032844291036},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.0976486395,"before":0.004062548416666666,"fitted":0.0918523445,"error":0.03772626687230567},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.10845291969320067,"before":0.005241110658349326,"fitted":0.09789727845271544,"error":0.11820738028900614},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.20072365995000002,"before":0.007521894300000001,"fitted":0.18182832047000005,"error":0.1412940863700663},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.34914434975,"before":0.031885229549999984,"fitted":0.28432662512500023,"error":0.5291808731228339},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.01484226465,"before":0.008339455,"fitted":0.013562461921296289,"error":0.00583938313772428},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.01569787192536342,"before":0.008425986958376458,"fitted":0.01589039022847104,"error":0.02295614802906627},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.0237330430625,"before":0.012467411840366968,"fitted":0.02626002244230769,"error":0.05035986073642655},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.040888564804999986,"before":0.014695792159999985,"fitted":0.06298035764200005,"error":0.43431224045022154},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.094371839,"before":0.009585647715384614,"fitted":0.05420228387755102,"error":0.009948821978177811},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.0988168213083031,"before":0.010109605024498392,"fitted":0.06433455632513646,"error":0.03296014268857187},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.15929966508000004,"before":0.01393733709324325,"fitted":0.12420720889032257,"error":0.055392340699878785},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.25635585952,"before":0.039083704134999925,"fitted":0.21075853212999984,"error":0.30840951973425784},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.004489215000000001,"before":0.002134561566666666,"fitted":0.005697535250000001,"error":0.009904704461169743},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.006811034289473685,"before":0.00287527444474687,"fitted":0.008429969918716137,"error":0.06680995146599196},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.013618380200000004,"before":0.0042975229000000005,"fitted":0.01593726256666667,"error":0.061367441124285015},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.03669491615999999,"before":0.011161763209999996,"fitted":0.04744850090333333,"error":0.38021960623929896},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.017022975250000006,"before":0.003562836416666667,"fitted":0.019947519625,"error":0.03911836042058989},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.02279885565818182,"before":0.00479758102983362,"fitted":0.03062020598027696,"error":0.08072452002387721},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.0471203835,"before":0.00670679005,"fitted":0.06497238970000002,"error":0.13139455605277414},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.08106803174999999,"before":0.03123249094999999,"fitted":0.15213264879000007,"error":0.441340822434328},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.019043668750000003,"before":0.00878392444871795,"fitted":0.012385860202702706,"error":0.00977045691723137},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.022340795679095596,"before":0.010249361021196921,"fitted":0.024907610234603958,"error":0.02432339457002799},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.03726595381666667,"before":0.014607505500000001,"fitted":0.05164564477500008,"error":0.02311723639392655},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.07989886896999998,"before":0.03784376247500005,"fitted":0.20838875088999995,"error":0.05469617470501224},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.369098751,"before":0.01076390648837209,"fitted":0.37878219225,"error":0.006578957135713739},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.3613470445704917,"before":0.013180272904905511,"fitted":0.40143489771820756,"error":0.029846234953883184},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.490733567,"before":0.01933218278571429,"fitted":0.6101562259451612,"error":0.020201560515304903},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.5842665465999998,"before":0.05667422169000004,"fitted":0.8615205265549993,"error":0.06203157108869836},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.01111654375,"before":0.003355988666666666,"fitted":0.01334021677777778,"error":0.011760153069648139},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.015782189045790256,"before":0.003974109563069542,"fitted":0.01885059891266453,"error":0.058216990192965966},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.029533797749999997,"before":0.005050952857142859,"fitted":0.03482395725714287,"error":0.0755052221406066},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.07870349289000002,"before":0.01909063650000001,"fitted":0.08540127153999993,"error":0.4847758814650296},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.0472514555,"before":0.004015445166666668,"fitted":0.04683093304166667,"error":0.021141070414945336},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.07282305939777249,"before":0.005303357343439838,"fitted":0.06805111353894407,"error":0.08420871273257916},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.16601579454999998,"before":0.008010409749999997,"fitted":0.15049687035,"error":0.09767381631273803},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.26236944341,"before":0.031159090749999986,"fitted":0.2478746274833334,"error":0.4512625995678165},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.05392156405555555,"before":0.009998615717391308,"fitted":0.043099728703821664,"error":0.00893301430993694},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.07090603404824221,"before":0.010480745615078998,"fitted":0.05264494682168282,"error":0.029753380108177976},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.13501398988125,"before":0.014188845536809819,"fitted":0.09773747685000002,"error":0.055195182107436555},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.23688904620999993,"before":0.0406880251749999,"fitted":0.1810341994273331,"error":0.3410392082865241},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.016957439250000005,"before":0.0038330358999999997,"fitted":0.0184614905,"error":0.014820066180048124},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.022136351563039725,"before":0.005059066182402234,"fitted":0.027069908107904647,"error":0.07216246980675563},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.04536401910000001,"before":0.007006889999999997,"fitted":0.053962341700000006,"error":0.08670746757974408},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.07529037803000004,"before":0.031601458999999985,"fitted":0.13242990574000005,"error":0.5072976626928908},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.1465384955,"before":0.013937206138297875,"fitted":0.19987023622222222,"error":0.024786521327745368},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.22014964736464426,"before":0.01832972230980353,"fitted":0.24890677617696375,"error":0.031588366596636816},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.44738368787500005,"before":0.0327846358076923,"fitted":0.5269443920000001,"error":0.03457976606824634},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.5645428324450003,"before":0.07688880097249995,"fitted":0.7856051223199993,"error":0.048242357429807585},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.2228140325108339,"before":0.4070555428285714,"fitted":1.1692439742142855,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 19 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-leader}, measured 79.9 ms and simulated 208 ms",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2027-01-03","kafkasim":"0.0.0-dev","machine":{"processor":"Intel(R) Xeon(R) Processor @ 2.00GHz","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.00666666666666671},"kafka":"4.3.1","base":"container","seed":4098,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"abbc21af03e7de74e35f7e72999f4f5e07de1dedb0ce5d67afbd8867938767a6"}]}}
