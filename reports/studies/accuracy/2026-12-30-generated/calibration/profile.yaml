# Hardware profile calibrated by kafkasim 0.0.0-dev.gf6f6b5a on 2026-12-30, from healthy runs only.
# AMD EPYC, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 5 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=large-leader}, measured 14.2 ms and simulated 7 ms.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.058098 ms     # fitted, within a factor of 1.67, not determined by the data
rtt_same_rack_p99: 0.128786 ms # fitted, within a factor of 1.44
rtt_cross_rack: 0.058098 ms    # fitted, within a factor of 1.67, not determined by the data
rtt_cross_rack_p99: 0.128786 ms # fitted, within a factor of 1.44
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 3.458104 ms        # fitted, within a factor of 1.53
cpu_per_request: 0.521081 ms   # fitted, within a factor of 1.05
cpu_idle: 0.05324447017408295  # measured 3 times, within a factor of 1.07
cpu_other: 0.03795496831888723 # measured once, within a factor of 1.80
wakeup: 0.037039 ms            # fitted, within a factor of 1.49
wakeup_p99: 0.983807 ms        # fitted, within a factor of 1.31
client_delay: 0.029324 ms      # fitted, within a factor of 1.53
client_delay_p99: 0.07199 ms   # fitted, within a factor of 1.63, not determined by the data
client_cpu: 0.643408 ms        # measured 8 times, within a factor of 1.31
java_client_cpu: 1.427222 ms   # measured 4 times, within a factor of 1.04
replica_delay: 0.66276 ms      # fitted, within a factor of 1.39
replica_delay_p99: 2.465265 ms # fitted, within a factor of 1.58
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 532.740116 ms        # measured 53 times, within a factor of 1.12
gc_every_p99: 1.396712777 s    # measured 53 times, within a factor of 1.21
gc_pause: 14.700956 ms         # measured 53 times, within a factor of 1.10
gc_pause_p99: 33.575307 ms     # measured 53 times, within a factor of 1.21
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 1.958103252 s      # measured 3 times, within a factor of 1.08
clean_load_p99: 2.287455194 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":521081.2148460836,"deviation":0.02606549461913706,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":3458104.0464176782,"deviation":0.21758228323130022,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":37038.86531565725,"deviation":0.20330262888535625,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":1.4097023035356693,"deviation":0.1363721017600312,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":29323.52336092781,"deviation":0.21614745605754518,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.3860662358438567,"deviation":0.2501576235439904,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":662759.9179912282,"deviation":0.1689339841958243,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":0.5646797331034491,"deviation":0.23381544701731552,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":58098.417645465015,"deviation":0.26126605122364144,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.34217609897698875,"deviation":0.18742612361393265,"source":"fitted","identified":true},
   {"name":"cpu_idle","before":0.05,"after":0.05324447017408295,"deviation":0.03614545989181193,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":643407.9999999995,"deviation":0.13811157841451863,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1427221.999999999,"deviation":0.021959126422150116,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.03795496831888723,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":1958103251.9999976,"deviation":0.0385827862690446,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.06682734610274366,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":532740115.99999994,"deviation":0.05691067198532292,"source":"read","readings":53,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.4143159460381512,"deviation":0.09805806756909202,"source":"read","readings":53,"identified":true},
   {"name":"gc_pause","before":0,"after":14700955.999999976,"deviation":0.04876446891882396,"source":"read","readings":53,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.3550106884734293,"deviation":0.09805806756909202,"source":"read","readings":53,"identified":true}
  ],
  "covariance": [
   [0.000679410009740263,-0.0011138060695717032,-0.0006640152161779304,-0.0014123816587737717,0.001237726948015343,0.0004100116665103743,-0.0005716091036425471,0.0030152487169977852,-0.000530777107480003,-0.0009732589420373632,0,0,0,0,0,0,0,0,0,0],
   [-0.0011138060695717032,0.047342049976145745,0.026201444476169004,-0.010657152681939045,0.0026733252520517352,0.0035541867655594387,-0.005203653464539455,0.0037295742751697223,-0.008112335109335695,0.0005931368842101665,0,0,0,0,0,0,0,0,0,0],
   [-0.0006640152161779304,0.026201444476169004,0.04133195891169689,-0.014002881707697592,0.005190914879438826,-0.009013066139352455,0.0003532838051359873,-0.004901138143081453,-0.013186683283087927,0.0036499457089985265,0,0,0,0,0,0,0,0,0,0],
   [-0.0014123816587737717,-0.010657152681939045,-0.014002881707697592,0.018597350138448307,-0.00905264341956954,-0.001248199921287986,-0.00789143103992246,-0.01573631208460365,0.0066074480680744846,0.004322525022749522,0,0,0,0,0,0,0,0,0,0],
   [0.001237726948015343,0.0026733252520517352,0.005190914879438826,-0.00905264341956954,0.04671972276014843,0.01681832232639389,0.0017597973382006806,0.006102393280820783,-0.0015123338877301782,-0.030655902388229038,0,0,0,0,0,0,0,0,0,0],
   [0.0004100116665103743,0.0035541867655594387,-0.009013066139352455,-0.001248199921287986,0.01681832232639389,0.06257883661717682,-0.00009063575773384479,0.00392414910610278,0.014652551795686593,-0.02735531139348612,0,0,0,0,0,0,0,0,0,0],
   [-0.0005716091036425471,-0.005203653464539455,0.0003532838051359873,-0.00789143103992246,0.0017597973382006806,-0.00009063575773384479,0.028538691016275014,-0.004506669839830083,-0.00762981896398755,-0.006367378846065521,0,0,0,0,0,0,0,0,0,0],
   [0.0030152487169977852,0.0037295742751697223,-0.004901138143081453,-0.01573631208460365,0.006102393280820783,0.00392414910610278,-0.004506669839830083,0.054669663263907084,0.004179439973774811,0.0013778039296405073,0,0,0,0,0,0,0,0,0,0],
   [-0.000530777107480003,-0.008112335109335695,-0.013186683283087927,0.0066074480680744846,-0.0015123338877301782,0.014652551795686593,-0.00762981896398755,0.004179439973774811,0.06825994952199443,0.006059446419563042,0,0,0,0,0,0,0,0,0,0],
   [-0.0009732589420373632,0.0005931368842101665,0.0036499457089985265,0.004322525022749522,-0.030655902388229038,-0.02735531139348612,-0.006367378846065521,0.0013778039296405073,0.006059446419563042,0.035128551812945163,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.0013064942707905847,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.019074808092149727,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.00048220323322397134,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0014886313962827766,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0032388245858210193,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.009615384615384616,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.002377973428934948,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.009615384615384616]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0014008309999999993,"before":0.0009964794375000002,"fitted":0.00143121025,"error":0.014497167740042696},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.0016163014971590905,"before":0.0010670014836879434,"fitted":0.0017749394844511054,"error":0.02585059925960104},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0025346044000000008,"before":0.0013397332500000002,"fitted":0.0024721400249999993,"error":0.045188601095820416},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.005643959840000002,"before":0.0019493878749999994,"fitted":0.005821398730000002,"error":0.14085576614782055},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.004192255249999999,"before":0.002122703119047618,"fitted":0.004340641977272728,"error":0.011950435406875397},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.005068307735042736,"before":0.002268360025127966,"fitted":0.00496807319907242,"error":0.02313543806263928},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.007928216699999999,"before":0.0027963388499999994,"fitted":0.00671498155,"error":0.0691338328332982},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.016105143829999998,"before":0.004268195329999996,"fitted":0.01756168094999998,"error":0.39994248573342},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.001355775,"before":0.0010380791249999998,"fitted":0.0017159954999999996,"error":0.008086477868173871},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.0019968034379310336,"before":0.0011507491984711208,"fitted":0.0022014321103172936,"error":0.02265017115032166},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.003678207,"before":0.0014744679999999996,"fitted":0.0032239610500000007,"error":0.024897734549387603},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.008735948199999998,"before":0.0026433938799999986,"fitted":0.011147837235000003,"error":0.07665849035851716},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.005193727000000002,"before":0.0021697868666666668,"fitted":0.004985047315789471,"error":0.012213793475164207},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.00690572747231834,"before":0.0023770364718579246,"fitted":0.006383422260434059,"error":0.029308892434430765},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.011966873400000003,"before":0.0029736949999999997,"fitted":0.010350754960000002,"error":0.0749422256589834},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.0320615217,"before":0.0055771132,"fitted":0.0255642828,"error":0.45983561111806665},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.007772842249999999,"before":0.007289618769230767,"fitted":0.007855415195652173,"error":0.013888381276061765},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.0075519376440489425,"before":0.00717679061066152,"fitted":0.007755294979351198,"error":0.012137675974565726},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.011739135750000003,"before":0.011440302280000005,"fitted":0.012014972384242423,"error":0.01270318033087282},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.014091878350000002,"before":0.012282169923157893,"fitted":0.013832028040000008,"error":0.011619121574435414},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.01106083785,"before":0.00841131085,"fitted":0.010716640607142855,"error":0.011383200672349443},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.011138570279111514,"before":0.008346892937066567,"fitted":0.010758388244661705,"error":0.01904635259285928},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.01581765901666667,"before":0.012563322032608692,"fitted":0.015067130585393253,"error":0.05233088745665565},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.027094548050000025,"before":0.014541891483333312,"fitted":0.02289949507857143,"error":0.2405757274097093},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0014049270000000005,"before":0.0011436615000000002,"fitted":0.001449983,"error":0.017351997493970924},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.0018162509574468078,"before":0.0013046911583686437,"fitted":0.0018274386584938701,"error":0.04390662777063466},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.0026853368000000002,"before":0.0018071550000000008,"fitted":0.002685882866666666,"error":0.054865450258934696},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.014161674060000004,"before":0.0034334309199999975,"fitted":0.006998589279999998,"error":0.17347960274669008},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.004159487249999999,"before":0.0024371195,"fitted":0.004435594909090909,"error":0.021035799452149607},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.004996290555891239,"before":0.002770955816042782,"fitted":0.005088051182242992,"error":0.03630232174446765},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.007485848700000002,"before":0.0036003835000000014,"fitted":0.007212236599999997,"error":0.09858802363451499},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.01800208314999999,"before":0.007574322900000003,"fitted":0.017528258100000006,"error":0.46205034547267754},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.007607090899999998,"before":0.006526348724489795,"fitted":0.007636798679245282,"error":0.00163334269023717},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.008412562099613899,"before":0.006221403909523172,"fitted":0.008840131615960848,"error":0.009518589274476151},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.011821055250000002,"before":0.007146849536363639,"fitted":0.012657314364705886,"error":0.00875997769763198},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.027069644749999996,"before":0.008396472080000005,"fitted":0.032555662599999896,"error":0.04698169571008216},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.01569314041666667,"before":0.0076853425326086945,"fitted":0.015847423375,"error":0.0007151015530260138},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.021714646229609582,"before":0.007574003209039549,"fitted":0.019947297207463504,"error":0.00943636912126898},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.038446694075,"before":0.008747188525316453,"fitted":0.03595239394500001,"error":0.01279781509703892},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.13005750259000004,"before":0.015156837849999981,"fitted":0.06748372949000006,"error":0.2290361006278491},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.0041820155000000005,"before":0.002173477146341463,"fitted":0.0044438446923076936,"error":0.007739668471197738},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.004995007310099575,"before":0.002319424690666041,"fitted":0.005027363410635966,"error":0.022724914421878146},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.007469464700000001,"before":0.0028104020666666666,"fitted":0.006569163849999999,"error":0.04252798521072322},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.016448551990000004,"before":0.004172676759999999,"fitted":0.017057709799999977,"error":0.2336830747743387},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.0052101110000000025,"before":0.0022063783333333333,"fitted":0.005012365291666669,"error":0.004965848202652505},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.0068046872089810055,"before":0.002434562667686319,"fitted":0.006218994760653334,"error":0.01652683945392857},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.011770265400000004,"before":0.003036584676923076,"fitted":0.009570713524999996,"error":0.04157260621107337},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.03240230870000001,"before":0.006292766639999997,"fitted":0.02357624757499999,"error":0.3480335114266714},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.01099962113636364,"before":0.00862719365976331,"fitted":0.010963224119289345,"error":0.009017003498603852},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.011122212439231458,"before":0.008537310772146263,"fitted":0.010989472442237141,"error":0.013244463580985154},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.0156790779125,"before":0.012690474166909087,"fitted":0.015191328217948717,"error":0.0391101942781916},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.02620303959999999,"before":0.014370478665555561,"fitted":0.022924960107142803,"error":0.16963587700888969},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.0041902074999999985,"before":0.0025882986818181824,"fitted":0.004583533945945944,"error":0.013178940959454575},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.005031874905383361,"before":0.002897701452634381,"fitted":0.005184437084519186,"error":0.02815732647910585},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.007417036100000001,"before":0.0035946488000000005,"fitted":0.006950092599999994,"error":0.07288107934725051},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.01971781545,"before":0.007428832860000004,"fitted":0.01646985154,"error":0.4030408621725894},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.015407103812500005,"before":0.007810258123161765,"fitted":0.015423275456896557,"error":0.0011933040502679923},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.019832893703109904,"before":0.007800902864863064,"fitted":0.018730505193714928,"error":0.008942647326435332},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.0334272921,"before":0.00915066539307692,"fitted":0.03193845186842106,"error":0.013357546431804318},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.07618297794499997,"before":0.015884068803333328,"fitted":0.06099326259166673,"error":0.14952102663000075},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":0.9257164872336394,"before":0.3639562318095238,"fitted":0.8324989716357142,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 5 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=large-leader}, measured 14.2 ms and simulated 7 ms",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2026-12-30","kafkasim":"0.0.0-dev.gf6f6b5a","machine":{"processor":"AMD EPYC","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.008347245409014992},"kafka":"4.3.1","base":"container","seed":20261230,"simulations":167,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"d9b0723e34a40ced921c9a75d862f4fe9432557b8908c0f845c552568395b167"}]}}
